// What proves a player: a password, this device, a ticket, a code or a token.
//
// `Login` sends it as often as it takes. A proof says what to try after a refusal, and what logs in when the session is over.
using System;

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

        /// <summary>Of a registration: a repeat has the same one.</summary>
        public string Nonce { get; private set; }

        /// <summary>The device that the world shall know from then on.</summary>
        public JsonValue Device { get; private set; }

        /// <summary>Returns what to try next, or null if the refusal stands.</summary>
        public Func<Outcome, Proof> Refused { get; private set; } = outcome => null;

        /// <summary>Returns what logs in when the session is over, or null.</summary>
        public Func<LoggedIn, Proof> Accepted { get; private set; } = session => null;

        /// <summary>The same proof after the player has changed the password.</summary>
        public Func<string, Proof> WithPassword { get; private set; }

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

        /// <summary>By a ticket or a code, which is good once.</summary>
        public static Proof Once(string call, JsonValue args, DeviceKeys keys) => new Proof(call, () => args).Remembering(keys, () => null);

        /// <summary>By this device's key. A device without a player becomes a guest's.</summary>
        public static Proof ByDevice(DeviceKeys keys) => ByKey(keys, true);

        private static Proof ByKey(DeviceKeys keys, bool mayBeNew)
        {
            int tries = 0;
            JsonValue sent = null;
            var proof = new Proof(null, null);
            // The store is read for each attempt: another copy of the game may have written to it.
            proof.Args = () =>
            {
                bool isNew = mayBeNew && keys.IsNew;
                proof.Call = isNew ? "account.enterAsGuest" : "account.logInByDevice";
                sent = isNew ? null : keys.KeyProof();
                return isNew ? keys.NewGuest() : sent;
            };
            proof.Refused = outcome =>
            {
                // An answer was lost, and the key is another one since.
                if (outcome.Reason == "device-known") return ByKey(keys, false);
                if (outcome.Reason == "other-key") return ++tries <= KeysTriedMax && keys.GoTo(outcome.Detail) ? proof : null;
                if (outcome.Reason != "unknown-device" && outcome.Reason != "signed-out") return null;
                // A world that doesn't know the guest any more has nothing of theirs.
                bool isLostGuest = outcome.Reason == "unknown-device" && keys.IsGuest;
                return keys.Forget() && isLostGuest ? ByDevice(keys) : null;
            };
            proof.Accepted = session =>
            {
                keys.Confirm(session, sent);
                return ByKey(keys, false);
            };
            return proof;
        }

        private static Proof ByName(string call, string name, string password, DeviceKeys keys) =>
            new Proof(call, () => JsonValue.Object().With("name", name).With("password", password)).Remembering(keys, () => ByPassword(name, password, keys));

        private Proof Remembering(DeviceKeys keys, Func<Proof> otherwise)
        {
            if (keys != null) Device = DeviceKeys.NewDevice();
            Accepted = session => keys != null && session.IsRemembered && keys.Adopt(Device, session) ? ByKey(keys, false) : otherwise();
            return this;
        }
    }
}
