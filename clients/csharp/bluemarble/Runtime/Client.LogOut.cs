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
        /// <summary>A gateway of 0.4.0 can't end the token yet, because the world is being upgraded.</summary>
        NotUpgraded,
        /// <summary>The session had ended already, or the player has logged in elsewhere.</summary>
        NotLoggedIn,
        /// <summary>The session is a later character's, which <c>Client.ResumeAsync</c> has opened. It can only play.</summary>
        NotTheAccount,
    }

    public sealed partial class Client
    {
        private const string LastProof = "last-proof";

        private static readonly Call<Nothing, LogOutRefusal> LogOutCall =
            new Call<Nothing, LogOutRefusal>("account.logOut", CallKind.Command, Guarantee.Linearizable, value => new Nothing(), LogOutRefusalOf);

        // The client of the account whose character this one plays, as long as `Session.LogIns` equals `_ownedLogIn`.
        private Client _owner;
        private long _ownedLogIn;

        /// <summary>
        /// Ends the session and this device's key for good. With any outcome but <see cref="LogOutRefusal.LastProof"/>, the device
        /// forgets the player, and the client is logged out. Only a done outcome says that the world has ended the token, too.
        /// A character logs its account out. Before the first log-in, the device forgets the player whom it remembers.
        /// </summary>
        /// <param name="abandonGuest">Logs a guest out, who then loses their account. Ask the player first.</param>
        /// <param name="cancel">Stops the wait for the world's answer.</param>
        public Task<Outcome<Nothing, LogOutRefusal>> LogOutAsync(bool abandonGuest = false, CancellationToken cancel = default(CancellationToken))
        {
            Client owner;
            long logIns;
            lock (_main.Gate) owner = (logIns = _session.LogIns) == _ownedLogIn ? _owner : null;
            if (owner == null) return LogOut(abandonGuest, cancel, null);
            Action follow = () => { lock (_main.Gate) Disconnect(logIns); };
            // A disposed client delivers nothing.
            if (owner.State == ClientState.Closed) follow();
            // No thread may wait for one client's lock while it holds another's.
            return owner.LogOut(abandonGuest, cancel, follow);
        }

        private static LogOutRefusal LogOutRefusalOf(string reason)
        {
            switch (reason)
            {
                case LastProof: return LogOutRefusal.LastProof;
                case "not-upgraded": return LogOutRefusal.NotUpgraded;
                case Session.NotLoggedIn: return LogOutRefusal.NotLoggedIn;
                case "not-the-account": return LogOutRefusal.NotTheAccount;
                default: return LogOutRefusal.Other;
            }
        }

        // The device forgets the player even if the call can't begin. `then` runs in a pump after that, outside of the lock.
        private Task<Outcome<Nothing, LogOutRefusal>> LogOut(bool abandonGuest, CancellationToken cancel, Action then)
        {
            lock (_main.Gate)
            {
                Remembered known = _session.LastPlayer == 0 ? _keys.LatestIfReadable() : _keys.FindIfReadable(_session.LastPlayer);
                bool isGuest = _session.LoggedIn?.IsGuest ?? known?.IsGuest ?? false;
                if (isGuest && !abandonGuest) return _main.Run(LogOutCall, CancellationToken.None, RefuseGuest);
                if (known != null) _keys.Forget(known);
                _keys.ForgetAtAnyAddress(known?.Player ?? _session.LastPlayer);
                long logIns = _session.LogIns;
                Action end = () =>
                {
                    Disconnect(logIns);
                    if (then != null) _main.Post(then);
                };
                // A log-in that is under way would store a key again.
                if (_session.IsEntering) Disconnect(logIns);
                bool hasBegun = false;
                Task<Outcome<Nothing, LogOutRefusal>> task = _main.Run(LogOutCall, cancel, settle =>
                {
                    hasBegun = true;
                    return _session.Call(LogOutCall.Name, CallFacts.Account, JsonValue.Object().With("device", known?.Device), null, outcome =>
                    {
                        end();
                        settle(outcome);
                    });
                });
                if (!hasBegun) end();
                return task;
            }
        }

        private static Action RefuseGuest(Action<Outcome> settle)
        {
            settle(Outcome.Rejected(LastProof));
            return null;
        }

        private void Disconnect(long logIns)
        {
            if (!_session.Disconnect(logIns)) return;
            Position.LoggedOut();
            _watches.ForgetResults();
        }
    }
}
