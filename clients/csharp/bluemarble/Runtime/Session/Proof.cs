// What proves a player: a password, this device, a ticket, a code or a token.
//
// `Login` sends it as often as it takes. A proof says what to try after a refusal, and what logs in when the session is over.
using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;

namespace BlueMarble
{
    internal sealed class Proof
    {
        private const string Resume = "account.resume";
        // Two copies of a game that log in at once need a few. A gateway closes the connection after five.
        private const int KeysTriedMax = 4;

        private Proof(string call, Func<JsonValue> args)
        {
            Call = call;
            Args = args;
        }

        public string Call { get; private set; }

        /// <summary>Asked for each attempt, before the other properties. May throw a `DeviceStoreException`.</summary>
        public Func<JsonValue> Args { get; private set; }

        /// <summary>A registration or a ticket has a nonce, and each repeat sends the same one.</summary>
        public string Nonce { get; private set; }

        /// <summary>The device that the world shall know from then on.</summary>
        public JsonValue Device { get; private set; }

        /// <summary>Returns what to try next, or null if the refusal stands.</summary>
        public Func<Outcome, Proof> Refused { get; private set; } = outcome => null;

        /// <summary>Returns true if the same proof may work in a moment. The log-in then repeats it.</summary>
        public Func<Outcome, bool> IsPremature { get; private set; } = outcome => false;

        /// <summary>Returns what logs in when the session is over, or null.</summary>
        public Func<LoggedIn, Proof> Accepted { get; private set; } = session => null;

        /// <summary>The same proof after the player has changed the password.</summary>
        public Func<string, Proof> WithPassword { get; private set; }

        /// <summary>The call needs no log-in, and makes none.</summary>
        public bool OpensNoSession { get; private set; }

        public bool HasPassword => WithPassword != null;

        public bool IsResumption => Call == Resume;

        public static Proof ByToken(string token, AckedAtOne atOne) =>
            new Proof(Resume, () => JsonValue.Object().With("token", token).WithOptional("atOne", atOne.ToJson()));

        /// <summary>With `keys`, this device remembers the player.</summary>
        public static Proof ByPassword(string name, string password, DeviceKeys keys)
        {
            Proof proof = ByName("account.logIn", name, password, keys);
            proof.WithPassword = changed => ByPassword(name, changed, keys);
            return proof;
        }

        public static Proof ByEmail(string email, string password, DeviceKeys keys)
        {
            Proof proof = new Proof("account.logInByEmail", () => JsonValue.Object().With("email", email).With("password", password));
            proof.WithPassword = changed => ByEmail(email, changed, keys);
            return proof.Remembering(keys, () => ByEmail(email, password, keys));
        }

        /// <summary>Signs up, or resets the password.</summary>
        public static Proof ByMailedCode(string call, string email, string code, string password, DeviceKeys keys)
        {
            var proof = new Proof(call, () => JsonValue.Object().With("email", email).With("code", code).With("password", password));
            proof.Nonce = DeviceKeys.RandomHex(16);
            return proof.Remembering(keys, () => ByEmail(email, password, keys));
        }

        public static Proof Asking(string call, JsonValue args) => new Proof(call, () => args) { OpensNoSession = true };

        public static Proof ByRegistering(string name, string password, DeviceKeys keys)
        {
            Proof proof = ByName("account.register", name, password, keys);
            proof.Nonce = DeviceKeys.RandomHex(16);
            return proof;
        }

        /// <summary>Two copies of a game may both find no account, and one of them then finds the name taken.</summary>
        public static Proof ByPasswordOrNew(string name, string password, DeviceKeys keys)
        {
            Proof known = ByPassword(name, password, keys);
            Proof made = ByRegistering(name, password, keys);
            known.Refused = outcome => outcome.Reason == "wrong-credentials" ? made : null;
            made.Refused = outcome => outcome.Reason == "name-taken" ? ByPassword(name, password, keys) : null;
            return known;
        }

        /// <summary>The nonce tells the gateway a repeat from somebody else who has the ticket.</summary>
        public static Proof ByTicket(JsonValue ticket, DeviceKeys keys)
        {
            Proof proof = Once("account.logInBy", ticket, keys);
            proof.Nonce = DeviceKeys.RandomHex(16);
            return proof;
        }

        /// <summary>Logs a character in, now and whenever its session is over.</summary>
        public static Proof ByAccount(AccountCharacters account, long player)
        {
            // The world refuses this token with a typed answer.
            string token = "none";
            string askedAbout = null;
            Task<Outcome<AccountCharacterList, CharacterRefusal>> asked = null;
            var proof = new Proof("account.play", () => JsonValue.Object().With("token", token = account.Token ?? token).With("player", player));
            proof.Accepted = session => proof;
            proof.IsPremature = outcome =>
            {
                if ((outcome.Reason != "token-expired" && outcome.Reason != "token-invalid") || !account.IsLoggedIn) return false;
                if (asked != null && !asked.IsCompleted) return true;
                bool isDecided = asked != null && (asked.Result.IsDone || asked.Result.Kind == OutcomeKind.Rejected);
                // The account had its chance to replace this token.
                if (isDecided && askedAbout == token) return account.Token != token;
                // If the account's session is over, any call makes its client log in again.
                askedAbout = token;
                asked = account.ListAsync();
                return true;
            };
            return proof;
        }

        /// <summary>By a ticket or a code, which is good once.</summary>
        public static Proof Once(string call, JsonValue args, DeviceKeys keys) => new Proof(call, () => args).Remembering(keys, () => null);

        /// <summary>
        /// By this device's keys. If the device has no guest of this world, it gets a new one. `lost` hears the number of a
        /// guest whom the world refuses, unless the game has asked to replace them.
        /// </summary>
        public static Proof ByDevice(DeviceKeys keys, bool replacesLostGuest = false, Action<long> lost = null)
        {
            var tried = new List<string>();
            Proof proof = null;
            return proof = ByKey(keys, () => keys.Players().Find(each => !tried.Contains(each.Device)), (known, isUnknown) =>
            {
                tried.Add(known.Device);
                if (!GoesOn(keys, known, isUnknown, replacesLostGuest, lost)) return null;
                Remembered guest = replacesLostGuest ? null : LostAmong(keys, tried);
                if (guest == null) return proof;
                lost?.Invoke(guest.Player);
                return null;
            });
        }

        /// <summary>
        /// By the key of this device's guest, which calls `found`. Without a guest of this world, it's `otherwise`.
        /// Throws a `DeviceStoreException`.
        /// </summary>
        public static Proof ByGuestOr(Proof otherwise, DeviceKeys keys, bool replacesLostGuest, Action<long> lost, Action found)
        {
            Proof first = otherwise;
            foreach (Remembered guest in keys.Players().TakeWhile(each => each.IsGuest).Reverse())
            {
                Proof next = first;
                first = ByKey(keys, () => keys.Find(guest.Device) ?? guest, (known, isUnknown) => GoesOn(keys, known, isUnknown, replacesLostGuest, lost) ? next : null);
                Func<LoggedIn, Proof> accepted = first.Accepted;
                first.Accepted = session =>
                {
                    found();
                    return accepted(session);
                };
            }
            return first;
        }

        // Deals with a key that the world has refused. Returns whether the log-in goes on without that key.
        private static bool GoesOn(DeviceKeys keys, Remembered known, bool isUnknown, bool replacesLostGuest, Action<long> lost)
        {
            bool mayBeOfAnotherWorld = isUnknown && (!keys.IsOfHere(known) || (known.IsGuest && keys.IsLocal));
            if (mayBeOfAnotherWorld) return true;
            if (known.IsGuest && !replacesLostGuest)
            {
                lost?.Invoke(known.Player);
                return false;
            }
            if (isUnknown) keys.SetAside(known.Device);
            else keys.Forget(known);
            return known.IsGuest;
        }

        // Returns the latest guest of this address, once the world has refused all keys. A restore looks like a new world.
        private static Remembered LostAmong(DeviceKeys keys, List<string> refused)
        {
            List<Remembered> all = keys.Players();
            if (all.Exists(each => !refused.Contains(each.Device))) return null;
            return all.Find(each => each.IsGuest && keys.IsOfHere(each));
        }

        // Logs in when the session is over: as the same player, or not at all. Another copy of the game may have a newer device.
        private static Proof Again(DeviceKeys keys, long player, Remembered last) => ByKey(keys, () => keys.Find(player) ?? last, (known, isUnknown) => null);

        // `choose` returns null for a new guest. `ended` returns what to try after the world has refused the device.
        private static Proof ByKey(DeviceKeys keys, Func<Remembered> choose, Func<Remembered, bool, Proof> ended)
        {
            int tries = 0;
            bool isNew = false;
            Remembered sent = null;
            var proof = new Proof(null, null);
            // The store is read for each attempt: another copy of the game may have written to it.
            proof.Args = () =>
            {
                Remembered known = choose();
                isNew = known == null;
                sent = known ?? keys.NewGuest();
                proof.Call = isNew ? "account.enterAsGuest" : "account.logInByDevice";
                return isNew ? DeviceKeys.Described(sent.Device, sent.Key) : sent.ToProof();
            };
            proof.Refused = outcome =>
            {
                if (outcome.Reason == "device-known") return AfterLostAnswer(keys, sent);
                if (outcome.Reason == "other-key") return ++tries <= KeysTriedMax && keys.GoTo(sent.Device, outcome.Detail) ? proof : null;
                bool isUnknown = outcome.Reason == "unknown-device";
                return isUnknown || outcome.Reason == "signed-out" ? ended(sent, isUnknown) : null;
            };
            proof.Accepted = session =>
            {
                keys.Confirm(session, sent.Device, isNew ? null : sent.Key);
                return Again(keys, session.Player, sent);
            };
            return proof;
        }

        // The world has made the guest, and the key is another one since.
        private static Proof AfterLostAnswer(DeviceKeys keys, Remembered begun) => ByKey(keys, () => keys.Find(begun.Device) ?? begun, (known, isUnknown) =>
        {
            if (known.Player == 0) keys.Forget(known);
            return null;
        });

        private static Proof ByName(string call, string name, string password, DeviceKeys keys) =>
            new Proof(call, () => JsonValue.Object().With("name", name).With("password", password)).Remembering(keys, () => ByPassword(name, password, keys));

        private Proof Remembering(DeviceKeys keys, Func<Proof> otherwise)
        {
            if (keys != null) Device = DeviceKeys.NewDevice();
            Accepted = session =>
            {
                Remembered adopted = keys != null && session.IsRemembered ? keys.Adopt(Device, session) : null;
                return adopted == null ? otherwise() : Again(keys, session.Player, adopted);
            };
            return this;
        }
    }
}
