// The ways into a world: as a guest, by password, by a ticket of another service, by a code, or with a stored session.
//
// Each ends the log-in before it. A new player's holdings are opened, so that they can trade without a call of their own.
using System;
using System.Threading;
using System.Threading.Tasks;

namespace BlueMarble
{
    /// <summary>Why a player can't enter.</summary>
    public enum EnterRefusal
    {
        /// <summary>The log-in wasn't rejected.</summary>
        None,
        /// <summary>See <see cref="Outcome.Reason"/>.</summary>
        Other,
        /// <summary>This player has another password.</summary>
        WrongCredentials,
        /// <summary>No account can have this name or password. The field says which, and the detail says why.</summary>
        BadArguments,
        /// <summary>The world has no room for another player.</summary>
        WorldFull,
        /// <summary>
        /// The world has signed this device out, or doesn't know it. Show your log-in form. The detail names a guest, as in
        /// <c>guest 12</c>. The device keeps a guest until you set <see cref="EnterOptions.ReplaceLostGuest"/>.
        /// </summary>
        SignedOut,
        /// <summary>The player logs in elsewhere with this device's key. Try again in a minute.</summary>
        OtherKey,
        /// <summary>The world file has no such service.</summary>
        UnknownService,
        /// <summary>The service doesn't know this ticket.</summary>
        TicketRefused,
        /// <summary>The code was used, is older than an hour, or has a typing mistake.</summary>
        WrongCode,
        /// <summary>Another player has this name.</summary>
        NameTaken,
        /// <summary>A guest has to choose a name.</summary>
        NameMissing,
        /// <summary>The stored session is of another world, or damaged. Enter again.</summary>
        TokenInvalid,
        /// <summary>The stored session is over. Enter again.</summary>
        TokenExpired,
        /// <summary>The device's store can't be read or written. The detail has its error.</summary>
        DeviceStoreFailed,
        /// <summary>This account of another service belonged to a player who is still banned.</summary>
        IdentityBanned,
        /// <summary>The world lacks the option <c>email</c>.</summary>
        NoEmail,
        /// <summary>The text is no e-mail address.</summary>
        BadEmail,
        /// <summary>Another player has verified this address since the code was sent.</summary>
        EmailTaken,
        /// <summary>No realm has the name in <see cref="EnterOptions.Realm"/>.</summary>
        UnknownRealm,
        /// <summary>A new password has unlinked this service. Log in with the password, and link the service again.</summary>
        LinkEnded,
        /// <summary>Only staff can play now. <see cref="Client.Door"/> has the text and the expected end.</summary>
        Maintenance,
        /// <summary>The game is older than <see cref="Door.LowestVersion"/>. Ask the player to update.</summary>
        ClientTooOld,
    }

    /// <summary>A player who has entered.</summary>
    public sealed class LoggedIn
    {
        internal LoggedIn(JsonValue value)
        {
            Player = value["player"].AsLong;
            Session = value["session"].AsLong;
            Token = value["token"].AsString;
            Region = value["region"].AsString;
            Realm = value["realm"].AsString;
            IsGuest = value["isGuest"].AsBool;
            IsRemembered = value["isRemembered"].AsBool;
        }

        /// <summary>The player's number.</summary>
        public long Player { get; }

        /// <summary>The region of the gateway.</summary>
        public string Region { get; }

        /// <summary>The player's realm, or null in a world without realms.</summary>
        public string Realm { get; }

        /// <summary>Whether only this device knows the player. Guests can't give gold or items away.</summary>
        public bool IsGuest { get; }

        internal long Session { get; }

        internal string Token { get; }

        internal bool IsRemembered { get; }

        internal bool IsComplete => Player > 0 && Session > 0 && Token != null && Region != null;
    }

    public sealed partial class Client
    {
        private static readonly Call<LoggedIn, EnterRefusal> Enter =
            new Call<LoggedIn, EnterRefusal>("enter", CallKind.Command, Guarantee.Linearizable, value => new LoggedIn(value), EnterRefusalOf);

        /// <summary>The text that <see cref="ResumeAsync(string, CancellationToken)"/> takes, or null while nobody is logged in. Keep it as secret as a password.</summary>
        public string StoredSession
        {
            get { lock (_main.Gate) return _session.Stored?.ToString(); }
        }

        /// <summary>Enters as the player whom this device remembers, or as a new guest.</summary>
        public Task<Outcome<LoggedIn, EnterRefusal>> EnterAsync(EnterOptions options = null, CancellationToken cancel = default(CancellationToken))
        {
            long lost = 0;
            Proof proof = Proof.ByDevice(_keys, options != null && options.ReplaceLostGuest, player => lost = player);
            return EnterBy(proof, options, cancel, refused => NamingGuest(refused, lost));
        }

        /// <summary>Logs in by name and password. If nobody has that name, it makes the account first.</summary>
        public Task<Outcome<LoggedIn, EnterRefusal>> EnterAsync(
            string name, string password, EnterOptions options = null, CancellationToken cancel = default(CancellationToken)) =>
            EnterBy(Proof.ByPasswordOrNew(name, password, KeysFor(options)), options, cancel);

        /// <summary>Logs in to an account that exists.</summary>
        public Task<Outcome<LoggedIn, EnterRefusal>> LogInAsync(
            string name, string password, EnterOptions options = null, CancellationToken cancel = default(CancellationToken)) =>
            EnterBy(Proof.ByPassword(name, password, KeysFor(options)), options, cancel);

        /// <summary>Makes a new player and logs in. To keep this device's guest, use <see cref="SignUpAsync"/>.</summary>
        public Task<Outcome<LoggedIn, EnterRefusal>> RegisterAsync(
            string name, string password, EnterOptions options = null, CancellationToken cancel = default(CancellationToken)) =>
            EnterBy(Proof.ByRegistering(name, password, KeysFor(options)), options, cancel);

        /// <summary>Enters by a ticket of another service, such as Steam. A new identity makes a new player.</summary>
        public Task<Outcome<LoggedIn, EnterRefusal>> EnterAsync(Ticket ticket, EnterOptions options = null, CancellationToken cancel = default(CancellationToken)) =>
            EnterBy(Proof.ByTicket(ticket.ToJson(), KeysFor(options)), options, cancel);

        /// <summary>Enters by a code from support, and sets a new password. A guest also chooses a name.</summary>
        public Task<Outcome<LoggedIn, EnterRefusal>> EnterByCodeAsync(
            string code, string newPassword, string name = null, EnterOptions options = null, CancellationToken cancel = default(CancellationToken))
        {
            JsonValue args = JsonValue.Object().With("code", code).With("password", newPassword).WithOptional("name", name);
            return EnterBy(Proof.Once("account.logInByCode", args, KeysFor(options)), options, cancel);
        }

        /// <summary>Logs in by a verified e-mail address and the password.</summary>
        public Task<Outcome<LoggedIn, EnterRefusal>> LogInByEmailAsync(
            string email, string password, EnterOptions options = null, CancellationToken cancel = default(CancellationToken)) =>
            EnterBy(Proof.ByEmail(email, password, KeysFor(options)), options, cancel);

        /// <summary>Sets a new password with a mailed code, and logs in. It ends all other sessions and devices, and unlinks all services.</summary>
        public Task<Outcome<LoggedIn, EnterRefusal>> ResetPasswordAsync(
            string email, string code, string newPassword, EnterOptions options = null, CancellationToken cancel = default(CancellationToken)) =>
            EnterBy(Proof.ByMailedCode("account.resetPassword", email, code, newPassword, KeysFor(options)), options, cancel);

        /// <summary>
        /// Mails a code. The outcome is the same whether the address has an account or not, and doesn't say that the mail has
        /// arrived. It needs no log-in, and changes none.
        /// </summary>
        public Task<Outcome<Nothing, EmailRefusal>> SendCodeAsync(string email, CodePurpose purpose, CancellationToken cancel = default(CancellationToken)) =>
            _main.Run(Email.SendCode, cancel, settle => _sideCalls.Ask(Email.AskingForCode(email, purpose), (outcome, gateway) => settle(outcome)));

        /// <summary>Continues a <see cref="StoredSession"/> without a password, also in another process.</summary>
        public Task<Outcome<LoggedIn, EnterRefusal>> ResumeAsync(string storedSession, CancellationToken cancel = default(CancellationToken)) =>
            ResumeAsync(storedSession, cancel, null);

        /// <summary>The same, and it waits in the queue of a full realm if the options have <see cref="EnterOptions.InLine"/>.</summary>
        public Task<Outcome<LoggedIn, EnterRefusal>> ResumeAsync(string storedSession, CancellationToken cancel, EnterOptions options) =>
            _main.Run(Enter, cancel, settle => _session.Resume(BlueMarble.StoredSession.Parse(storedSession), InLineOf(options), options != null && options.WaitAtDoor, settle));

        /// <summary>Logs in, and makes no further call at a gateway of 0.4.0.</summary>
        internal Task<Outcome<LoggedIn, EnterRefusal>> ProveAsync(Proof proof, EnterOptions options = null) =>
            _main.Run(Enter, CancellationToken.None, settle => _session.LogIn(proof, InLineOf(options), options, settle));

        private DeviceKeys KeysFor(EnterOptions options) => options != null && options.Remember ? _keys : null;

        private Action<long> InLineOf(EnterOptions options)
        {
            Action<long> inLine = options?.InLine;
            if (inLine == null) return null;
            return place => _main.Post(() => inLine(place));
        }

        private Task<Outcome<LoggedIn, EnterRefusal>> EnterBy(Proof proof, EnterOptions options, CancellationToken cancel, Func<Outcome, Outcome> explain = null)
        {
            return _main.Run(Enter, cancel, settle => _session.LogIn(proof, InLineOf(options), options, entered =>
            {
                if (entered.IsDone) OpenHoldings(() => settle(entered));
                else settle(explain?.Invoke(entered) ?? entered);
            }));
        }

        private static Outcome NamingGuest(Outcome refused, long guest) => guest == 0 ? refused : refused.WithDetail("guest " + guest);

        // Only a gateway of 0.4.0 leaves this to the client. If its economy can't answer now, the next entry opens them.
        private void OpenHoldings(Action then)
        {
            if (_session.Calls.OpensHoldings)
            {
                then();
                return;
            }
            _session.CallFeature("holdings.mine", new CallFacts(CallKind.Query, Guarantee.Linearizable), null, null, held =>
            {
                if (!held.IsRejectedFor("not-open")) then();
                else _session.CallFeature("holdings.open", new CallFacts(CallKind.Command, Guarantee.Linearizable), null, null, opened => then());
            });
        }

        private static EnterRefusal EnterRefusalOf(string reason)
        {
            switch (reason)
            {
                case "wrong-credentials": return EnterRefusal.WrongCredentials;
                case "bad-arguments": return EnterRefusal.BadArguments;
                case "world-full": return EnterRefusal.WorldFull;
                case "signed-out":
                case "unknown-device": return EnterRefusal.SignedOut;
                case "other-key": return EnterRefusal.OtherKey;
                case "unknown-service": return EnterRefusal.UnknownService;
                case "ticket-refused": return EnterRefusal.TicketRefused;
                case "identity-banned": return EnterRefusal.IdentityBanned;
                case "link-ended": return EnterRefusal.LinkEnded;
                case "maintenance": return EnterRefusal.Maintenance;
                case "client-too-old": return EnterRefusal.ClientTooOld;
                case "wrong-code": return EnterRefusal.WrongCode;
                case "name-taken": return EnterRefusal.NameTaken;
                case "name-missing": return EnterRefusal.NameMissing;
                case "token-invalid": return EnterRefusal.TokenInvalid;
                case "token-expired": return EnterRefusal.TokenExpired;
                case Email.Missing: return EnterRefusal.NoEmail;
                case "unknown-realm": return EnterRefusal.UnknownRealm;
                case "bad-email": return EnterRefusal.BadEmail;
                case "email-taken": return EnterRefusal.EmailTaken;
                case DeviceStoreException.Reason: return EnterRefusal.DeviceStoreFailed;
                default: return EnterRefusal.Other;
            }
        }
    }
}
