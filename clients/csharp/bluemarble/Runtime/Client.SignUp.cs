// Creates an account. If this device's player is a guest, the guest gets the account and keeps everything.
//
// A guest whom the world refuses is never left behind silently, as in `EnterAsync()`.
using System;
using System.Threading;
using System.Threading.Tasks;

namespace BlueMarble
{
    public sealed partial class Client
    {
        /// <summary>
        /// Creates an account, and never logs in to an existing one. If this device's player is a guest, the guest gets the
        /// account, keeps everything, and stays remembered.
        /// </summary>
        public Task<Outcome<LoggedIn, EnterRefusal>> SignUpAsync(
            string name, string password, EnterOptions options = null, CancellationToken cancel = default(CancellationToken))
        {
            Proof proof = Proof.ByRegistering(name, password, KeysFor(options));
            return _main.Run(Enter, cancel, settle => SignUp(proof, linked => Account.SetPassword(null, name, password, linked), options, settle));
        }

        /// <summary>Signs up as <see cref="SignUpAsync"/> does, with an address and its code from <see cref="SendCodeAsync"/>.</summary>
        public Task<Outcome<LoggedIn, EnterRefusal>> SignUpByEmailAsync(
            string email, string code, string password, EnterOptions options = null, CancellationToken cancel = default(CancellationToken))
        {
            Proof proof = Proof.ByMailedCode("account.registerByEmail", email, code, password, KeysFor(options));
            return _main.Run(Enter, cancel, settle =>
                SignUp(proof, linked => Account.LinkEmail(email, code, password, linked), options, settle));
        }

        // `asNew` creates a player, and `link` gives the account to the guest who is logged in.
        private Action SignUp(Proof asNew, Func<Action<Outcome>, Action> link, EnterOptions options, Action<Outcome> settle)
        {
            if (Account.IsGuest) return link(settle);
            long lost = 0;
            bool isRemembered = false;
            Proof first;
            try
            {
                first = Proof.ByGuestOr(asNew, _keys, options != null && options.ReplaceLostGuest, player => lost = player, () => isRemembered = true);
            }
            catch (DeviceStoreException error)
            {
                settle(Outcome.Rejected(DeviceStoreException.Reason, error.Message));
                return null;
            }
            long logIns = 0;
            Action<Outcome> end = outcome =>
            {
                // The game has asked for an account, and not to play as the guest.
                if (!outcome.IsDone) _session.Disconnect(logIns);
                if (outcome.IsDone) OpenHoldings(() => settle(outcome));
                else settle(NamingGuest(outcome, lost));
            };
            Func<Proof, Action<Outcome>, Action> logIn = (proof, then) =>
            {
                logIns = _session.LogIns + 1;
                return _session.LogIn(proof, InLineOf(options), options, then);
            };
            Action giveUpSecond = null;
            Action giveUpFirst = logIn(first, entered =>
            {
                if (!entered.IsDone || !isRemembered) end(entered);
                else if (Account.IsGuest) giveUpSecond = link(end);
                // The player has linked a service since the device last saw them.
                else giveUpSecond = logIn(asNew, end);
            });
            return () => (giveUpSecond ?? giveUpFirst)();
        }
    }
}
