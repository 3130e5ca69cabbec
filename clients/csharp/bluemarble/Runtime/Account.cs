// The player's own account: link it, change the password, list devices and sign one out.
//
// `Client.Account` has one. A change of the account begins a new session, in which the player goes on.
using System;
using System.Collections.Generic;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using System.Threading;
using System.Threading.Tasks;

namespace BlueMarble
{
    /// <summary>Why an account can't be changed.</summary>
    public enum AccountRefusal { None, Other, WrongCredentials, NameTaken, UnknownService, TicketRefused, Taken, TooManyIdentities, NotLinked, LastProof, NoSuchDevice }

    /// <summary>What another service, such as Steam or Google, has given the game.</summary>
    public sealed class Ticket
    {
        private readonly JsonValue _json;

        /// <param name="service">Its name in <c>logIns</c> of the world file.</param>
        /// <param name="ticket">The ticket, or an ID token.</param>
        /// <param name="nonce">The text whose SHA-256 the token has, if any.</param>
        public Ticket(string service, string ticket, string nonce = null)
        {
            _json = JsonValue.Object().With("service", service).With("ticket", ticket).With("nonce", nonce);
        }

        internal JsonValue ToJson() => _json;
    }

    /// <summary>A log-in through a browser, for games that have no ticket yet.</summary>
    public sealed class BrowserLogIn
    {
        /// <summary>The browser comes back to <paramref name="returnTo"/> with <c>?ticket=</c> or <c>?error=</c>.</summary>
        public BrowserLogIn(string gateway, string service, string returnTo)
        {
            Nonce = Base64Url(Platform.FillRandom(new byte[32]));
            string digest;
            using (HashAlgorithm hash = Platform.Sha256()) digest = Base64Url(hash.ComputeHash(Encoding.UTF8.GetBytes(Nonce)));
            Uri socket = Gateways.Parse(gateway);
            Address = (socket.Scheme == "wss" ? "https://" : "http://") + socket.Authority + Gateways.PrefixOf(socket) + "/v1/log-in/" + Uri.EscapeDataString(service) +
                "?nonce=" + digest + "&to=" + Uri.EscapeDataString(returnTo);
        }

        /// <summary>The page to open.</summary>
        public string Address { get; }

        /// <summary>Keep it until the browser is back, and put it into the <see cref="Ticket"/>.</summary>
        public string Nonce { get; }

        private static string Base64Url(byte[] bytes) => Convert.ToBase64String(bytes).TrimEnd('=').Replace('+', '-').Replace('/', '_');
    }

    /// <summary>The ways in which a player can log in.</summary>
    public sealed class Proofs
    {
        private const string EmailIssuer = "mailto:";

        internal Proofs(JsonValue value)
        {
            Name = value["name"].AsString;
            Issuers = value["identities"].ToList(identity => identity["issuer"].AsString);
            Email = value["identities"].Items.FirstOrDefault(identity => identity["issuer"].AsString == EmailIssuer)?["subject"].AsString;
            Devices = value["devices"].ToList(device => new KnownDevice(device));
        }

        /// <summary>The log-in name, or null for a player without a password.</summary>
        public string Name { get; }

        /// <summary>The verified e-mail address, or null.</summary>
        public string Email { get; }

        /// <summary>The services that are linked. An e-mail address counts as <c>mailto:</c>.</summary>
        public IReadOnlyList<string> Issuers { get; }

        /// <summary>The devices that remember the player.</summary>
        public IReadOnlyList<KnownDevice> Devices { get; }
    }

    /// <summary>A device that remembers the player.</summary>
    public sealed class KnownDevice
    {
        internal KnownDevice(JsonValue value)
        {
            Number = value["number"].AsLong;
            Name = value["name"].AsString;
            SeenAtMs = value["seenAtMs"].AsLong;
            IsThis = value["isThis"].AsBool;
        }

        /// <summary>What <see cref="Account.EndDeviceAsync"/> takes.</summary>
        public long Number { get; }

        /// <summary>Such as <c>Android</c>.</summary>
        public string Name { get; }

        /// <summary>Its last log-in, in Unix milliseconds.</summary>
        public long SeenAtMs { get; }

        /// <summary>Whether the game runs on it.</summary>
        public bool IsThis { get; }
    }

    /// <summary>How the player logs in.</summary>
    public sealed class Account
    {
        private const string ChangePassword = "account.changePassword";

        private readonly Session _session;
        private readonly MainThread _main;
        private readonly DeviceKeys _keys;

        internal Account(Session session, MainThread main, DeviceKeys keys)
        {
            _session = session;
            _main = main;
            _keys = keys;
            Characters = new AccountCharacters(session, main);
        }

        /// <summary>The account's characters. Play one with <c>Client.PlayAsync</c>.</summary>
        public AccountCharacters Characters { get; }

        /// <summary>Whether only this device knows the player. Guests can't give gold or items away.</summary>
        public bool IsGuest => _session.LoggedIn?.IsGuest ?? false;

        /// <summary>Gives a guest a name and a password, to play from any device.</summary>
        public Task<Outcome<Nothing, AccountRefusal>> LinkAsync(string name, string password, CancellationToken cancel = default(CancellationToken)) =>
            _main.Run(Command(ChangePassword), cancel, settle => SetPassword(null, name, password, WithoutValue(settle)));

        /// <summary>Links an identity of another service. If another player has it, nothing is merged.</summary>
        public Task<Outcome<Nothing, AccountRefusal>> LinkAsync(Ticket ticket, CancellationToken cancel = default(CancellationToken)) =>
            Change("account.link", () => ticket.ToJson(), cancel, next =>
            {
                // The key is no longer a guest's, so a log-out at any address may forget it.
                _keys.Confirm(next, ThisDevice(), null);
                _session.Renew(next, null);
            });

        /// <summary>
        /// Adds an e-mail address with its code from <see cref="Client.SendCodeAsync"/>, in place of an earlier address. A player who
        /// has a password must pass it, and any other player sets it. All other devices are signed out.
        /// </summary>
        public Task<Outcome<Nothing, EmailRefusal>> LinkEmailAsync(string email, string code, string password, CancellationToken cancel = default(CancellationToken)) =>
            _main.Run(Email.Link, cancel, settle => LinkEmail(email, code, password, WithoutValue(settle)));

        /// <summary>Removes the player's e-mail address. It needs their password, and <see cref="UnlinkAsync"/> refuses to do it.</summary>
        public Task<Outcome<Nothing, AccountRefusal>> UnlinkEmailAsync(string password, CancellationToken cancel = default(CancellationToken)) =>
            Change("account.unlinkEmail", () => JsonValue.Object().With("password", password), cancel, null);

        /// <summary>Removes a service, by its name in <see cref="Proofs.Issuers"/>. The last way to log in stays.</summary>
        public Task<Outcome<Nothing, AccountRefusal>> UnlinkAsync(string issuer, CancellationToken cancel = default(CancellationToken)) =>
            Change("account.unlink", () => JsonValue.Object().With("issuer", issuer), cancel, null);

        /// <summary>Changes the password. It signs all other devices out, ends all reset codes, and unlinks all services.</summary>
        public Task<Outcome<Nothing, AccountRefusal>> ChangePasswordAsync(string oldPassword, string newPassword, CancellationToken cancel = default(CancellationToken)) =>
            _main.Run(Command(ChangePassword), cancel, settle => SetPassword(oldPassword, null, newPassword, WithoutValue(settle)));

        /// <summary>Signs one device out.</summary>
        public Task<Outcome<Nothing, AccountRefusal>> EndDeviceAsync(long number, CancellationToken cancel = default(CancellationToken)) =>
            Change("account.endDevice", () => JsonValue.Object().With("number", number), cancel, null);

        /// <summary>The player's log-in name, services and devices.</summary>
        public Task<Outcome<Proofs, NoRefusal>> ProofsAsync(CancellationToken cancel = default(CancellationToken))
        {
            var call = new Call<Proofs, NoRefusal>("account.proofs", CallKind.Query, Guarantee.Linearizable, value => new Proofs(value), reason => NoRefusal.Other);
            return _main.Run(call, cancel, settle => _session.Call(call.Name, CallFacts.Read, JsonValue.Object().With("device", ThisDevice()), null, settle));
        }

        /// <summary>Settles with the new session, as does `LinkEmail`.</summary>
        internal Action SetPassword(string old, string name, string password, Action<Outcome> settle)
        {
            JsonValue args = JsonValue.Object().With("old", old).With("name", name).With("password", password);
            return ReplaceProofs(ChangePassword, args, former => former.WithPassword(password), settle);
        }

        internal Action LinkEmail(string email, string code, string password, Action<Outcome> settle)
        {
            JsonValue args = JsonValue.Object().With("email", email).With("code", code).With("password", password);
            return ReplaceProofs(Email.Link.Name, args, former => Proof.ByEmail(email, password, null), settle);
        }

        private static Action<Outcome> WithoutValue(Action<Outcome> settle) => outcome => settle(new Outcome(outcome) { Json = JsonValue.Null });

        private static Call<Nothing, AccountRefusal> Command(string name) =>
            new Call<Nothing, AccountRefusal>(name, CallKind.Command, Guarantee.Linearizable, value => new Nothing(), RefusalOf);

        private string ThisDevice() => _keys.IdFor(_session.LoggedIn?.Player ?? 0);

        // The call ends all device keys, so this device hands in another one.
        private Action ReplaceProofs(string name, JsonValue args, Func<Proof, Proof> changed, Action<Outcome> settle)
        {
            JsonValue device = ThisDevice() == null ? null : DeviceKeys.NewDevice();
            return Ask(name, args.With("device", device), settle, next =>
            {
                if (device != null) _keys.Adopt(device, next);
                _session.Renew(next, changed);
            });
        }

        private Task<Outcome<Nothing, AccountRefusal>> Change(string name, Func<JsonValue> args, CancellationToken cancel, Action<LoggedIn> renew) =>
            _main.Run(Command(name), cancel, settle => Ask(name, args(), WithoutValue(settle), renew));

        private Action Ask(string name, JsonValue args, Action<Outcome> settle, Action<LoggedIn> renew)
        {
            return _session.Call(name, CallFacts.Account, args, null, outcome =>
            {
                var next = new LoggedIn(outcome.Json);
                if (next.IsComplete) renew?.Invoke(next);
                // The new token belongs in no log of the game.
                if (next.Token != null) outcome.Json.With("token", null);
                settle(outcome);
            });
        }

        private static AccountRefusal RefusalOf(string reason)
        {
            switch (reason)
            {
                case "wrong-credentials": return AccountRefusal.WrongCredentials;
                case "name-taken": return AccountRefusal.NameTaken;
                case "unknown-service": return AccountRefusal.UnknownService;
                case "ticket-refused": return AccountRefusal.TicketRefused;
                case "taken": return AccountRefusal.Taken;
                case "too-many-identities": return AccountRefusal.TooManyIdentities;
                case "not-linked": return AccountRefusal.NotLinked;
                case "last-proof": return AccountRefusal.LastProof;
                case "no-such-device": return AccountRefusal.NoSuchDevice;
                default: return AccountRefusal.Other;
            }
        }
    }
}
