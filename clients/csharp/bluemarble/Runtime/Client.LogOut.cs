// Logs a player out for good.
//
// The device forgets its key before the world is asked. So the next person at this computer gets nothing, even if the
// world never answers.
using System;
using System.Threading;
using System.Threading.Tasks;

namespace BlueMarble
{
    /// <summary>Why a log-out is rejected.</summary>
    public enum LogOutRefusal
    {
        /// <summary>The log-out wasn't rejected.</summary>
        None,
        /// <summary>See <see cref="Outcome.Reason"/>.</summary>
        Other,
        /// <summary>The player is a guest, and would lose their account. Nothing has changed.</summary>
        LastProof,
        /// <summary>The world still has nodes of 0.3.0, which can't end the token.</summary>
        NotUpgraded,
        /// <summary>The session had ended already, or the player has logged in elsewhere.</summary>
        NotLoggedIn,
    }

    public sealed partial class Client
    {
        private const string LastProof = "last-proof";
        private const string NotUpgraded = "not-upgraded";

        private static readonly Call<Nothing, LogOutRefusal> LogOutCall =
            new Call<Nothing, LogOutRefusal>("account.logOut", CallKind.Command, Guarantee.Linearizable, value => new Nothing(), LogOutRefusalOf);

        // The client of the account whose character this one plays, as long as `Session.LogIns` equals `_ownedLogIn`.
        private Client _owner;
        private long _ownedLogIn;

        /// <summary>
        /// Ends the session and this device's key for good. With any outcome but <see cref="LogOutRefusal.LastProof"/>, the device
        /// forgets the player, and the client is logged out. Only a done outcome says that the world has ended the token, too.
        /// A character logs its account out.
        /// </summary>
        /// <param name="abandonGuest">Logs a guest out, who then loses their account. Ask the player first.</param>
        /// <param name="cancel">Stops the wait for the world's answer.</param>
        public Task<Outcome<Nothing, LogOutRefusal>> LogOutAsync(bool abandonGuest = false, CancellationToken cancel = default(CancellationToken))
        {
            Client owner;
            long logIns;
            lock (_main.Gate) owner = (logIns = _session.LogIns) == _ownedLogIn ? _owner : null;
            if (owner == null) return _main.Run(LogOutCall, cancel, settle => LogOut(abandonGuest, settle));
            // No thread may wait for one client's lock while it holds another's.
            return owner._main.Run(LogOutCall, cancel, settle => owner.LogOut(abandonGuest, outcome =>
            {
                if (!outcome.IsRejectedFor(LastProof)) owner._main.Post(() => { lock (_main.Gate) _session.Disconnect(logIns); });
                settle(outcome);
            }));
        }

        private static LogOutRefusal LogOutRefusalOf(string reason)
        {
            switch (reason)
            {
                case LastProof: return LogOutRefusal.LastProof;
                case NotUpgraded: return LogOutRefusal.NotUpgraded;
                case Session.NotLoggedIn: return LogOutRefusal.NotLoggedIn;
                default: return LogOutRefusal.Other;
            }
        }

        private Action LogOut(bool abandonGuest, Action<Outcome> settle)
        {
            Remembered known = _keys.FindIfReadable(_session.LastPlayer);
            bool isGuest = _session.LoggedIn?.IsGuest ?? known?.IsGuest ?? false;
            if (isGuest && !abandonGuest)
            {
                settle(Outcome.Rejected(LastProof));
                return null;
            }
            if (known != null) _keys.Forget(known);
            long logIns = _session.LogIns;
            return _session.Call(LogOutCall.Name, CallFacts.Account, JsonValue.Object().With("device", known?.Device), null, outcome =>
            {
                _session.Disconnect(logIns);
                settle(outcome.IsRejectedFor(KnownCalls.Unknown) ? Outcome.Rejected(NotUpgraded) : outcome);
            });
        }
    }
}
