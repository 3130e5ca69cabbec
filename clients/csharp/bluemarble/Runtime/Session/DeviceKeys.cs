// The keys by which this device proves its player. Each log-in replaces the key.
//
// `Proof` logs in with them. The stored text is the same as that of `bluemarble/client`.
// 1. The next key is saved before it is sent, so a lost answer locks nobody out.
// 2. Older keys are kept for a while: a world that went back to a backup says which one it knows.
// 3. A store that can't be read is never taken for an empty one: a new guest would overwrite the player.
using System;
using System.Collections.Generic;
using System.Globalization;

namespace BlueMarble
{
    internal sealed class DeviceStoreException : Exception
    {
        public const string Reason = "device-store-failed";

        public DeviceStoreException(Exception cause) : base(cause.Message, cause)
        {
        }
    }

    internal sealed class DeviceKeys
    {
        private const int OlderMax = 32;
        private const int IdBytes = 16;
        private const int KeyBytes = 32;

        private readonly IDeviceStore _store;

        public DeviceKeys(IDeviceStore store)
        {
            _store = store;
        }

        /// <summary>Whether the world may not know this device yet. Throws a `DeviceStoreException`, as the next two do.</summary>
        public bool IsNew => Read()["player"].AsLong == 0;

        public bool IsGuest => Try(() => Read()["isGuest"].AsBool);

        /// <summary>The device is saved at once, so that a repeat finds the same guest.</summary>
        public JsonValue NewGuest()
        {
            JsonValue known = Read();
            if (!known.IsNull) return Described(known["device"], known["key"]);
            JsonValue device = NewDevice();
            Write(First(device).With("player", 0).With("isGuest", true));
            return device;
        }

        public JsonValue KeyProof()
        {
            JsonValue known = Read();
            return JsonValue.Object().With("device", known["device"]).With("key", known["key"]).With("keyNumber", known["keyNumber"]).With("next", known["next"]);
        }

        /// <summary>For a player whom something else proves, too. `Adopt` saves it once the world knows it.</summary>
        public static JsonValue NewDevice() => Described(RandomHex(IdBytes), RandomHex(KeyBytes));

        public static string RandomHex(int bytes) => BitConverter.ToString(Platform.FillRandom(new byte[bytes])).Replace("-", "").ToLowerInvariant();

        /// <summary>The ID of this device if it remembers this player, else null.</summary>
        public string IdFor(long player)
        {
            JsonValue known = JsonValue.Null;
            return Try(() => (known = Read())["player"].AsLong == player) ? known["device"].AsString : null;
        }

        /// <summary>False if the store fails: the device then goes on as it was.</summary>
        public bool Adopt(JsonValue device, LoggedIn session) => Try(() => Write(Of(session, First(device))));

        /// <summary>The world has let the player in, by `sent` if that isn't null. If the store fails, the former key still works.</summary>
        public void Confirm(LoggedIn session, JsonValue sent)
        {
            Try(() =>
            {
                JsonValue known = Read();
                // Another copy of the game may have logged in since.
                bool isPresent = sent != null && known["key"].AsString == sent["key"].AsString;
                return !known.IsNull && Write(Of(session, isPresent ? Advanced(known) : known));
            });
        }

        /// <summary>The world knows the key with this number. False if it isn't here any more.</summary>
        public bool GoTo(string keyNumber)
        {
            return long.TryParse(keyNumber, NumberStyles.None, CultureInfo.InvariantCulture, out long number) && Try(() =>
            {
                JsonValue known = Read();
                long back = known["keyNumber"].AsLong - number;
                List<JsonValue> older = known["older"].ToList(key => key);
                if (known.IsNull || back < -1 || back > older.Count) return false;
                if (back <= 0) return back == 0 || Write(Advanced(known));
                known.With("keyNumber", number).With("key", older[(int)back - 1]).With("next", RandomHex(KeyBytes));
                older.RemoveRange(0, (int)back);
                return Write(known.With("older", JsonValue.Holding(older)));
            });
        }

        public bool Forget() => Try(() => Write(JsonValue.Null));

        private static JsonValue Described(JsonValue id, JsonValue key) =>
            JsonValue.Object().With("device", id).With("key", key).With("name", Platform.DeviceName()).With("isKept", true);

        private static JsonValue First(JsonValue device) =>
            JsonValue.Object().With("device", device["device"]).With("keyNumber", 1).With("key", device["key"]).With("next", RandomHex(KeyBytes)).With("older", JsonValue.List());

        private static JsonValue Of(LoggedIn session, JsonValue known) => known.With("player", session.Player).With("isGuest", session.IsGuest);

        // The next key becomes the present one.
        private static JsonValue Advanced(JsonValue known)
        {
            List<JsonValue> older = known["older"].ToList(key => key);
            older.Insert(0, known["key"]);
            if (older.Count > OlderMax) older.RemoveRange(OlderMax, older.Count - OlderMax);
            return known.With("keyNumber", known["keyNumber"].AsLong + 1).With("key", known["next"]).With("next", RandomHex(KeyBytes)).With("older", JsonValue.Holding(older));
        }

        private static bool Try(Func<bool> work)
        {
            try
            {
                return work();
            }
            catch (DeviceStoreException)
            {
                return false;
            }
        }

        // Null for any text that is nobody's key.
        private JsonValue Read()
        {
            string text;
            try
            {
                text = _store.Read();
            }
            catch (Exception cause)
            {
                throw new DeviceStoreException(cause);
            }
            JsonValue known = JsonText.ParseOrNull(text);
            bool isSound = known["device"].AsString != null && known["key"].AsString != null && known["next"].AsString != null && known["keyNumber"].IsCount;
            return isSound ? known : JsonValue.Null;
        }

        private bool Write(JsonValue known)
        {
            try
            {
                _store.Write(known.IsNull ? "" : known.ToString());
                return true;
            }
            catch (Exception cause)
            {
                throw new DeviceStoreException(cause);
            }
        }
    }
}
