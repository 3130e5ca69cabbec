// The text in a device's store: the players whom the device remembers, with the keys of each.
//
// `DeviceKeys` reads and writes it. `bluemarble/client` has the same text.
// 1. The latest player stands at the top. The rest stand in `others`.
// 2. Only a key proves a guest, so no limit drops it. Worlds on this machine are the exception: developers make many.
// 3. A store that can't be read is never taken for an empty one: a new guest would overwrite the player.
// 4. `world` has the highest rank that the device has met. A store keeps only one text, so it stands here too.
using System;
using System.Collections.Generic;

namespace BlueMarble
{
    internal sealed class DeviceStoreException : Exception
    {
        public const string Reason = "device-store-failed";

        public DeviceStoreException(Exception cause) : base(cause.Message, cause)
        {
        }
    }

    internal sealed class Remembered
    {
        /// <summary>0 before the world has let the guest in.</summary>
        public long Player;
        public string Device;
        public long KeyNumber;
        public string Key;
        public string Next;
        /// <summary>The last one first.</summary>
        public List<string> Older;
        public bool IsGuest;
        /// <summary>The gateways at which the key has worked. An old record has none.</summary>
        public List<string> Addresses;

        public bool IsDispensable => Player == 0 || !IsGuest || (Addresses.Count > 0 && Addresses.TrueForAll(Gateways.IsOnThisMachine));

        /// <summary>Null for any text that is nobody's key.</summary>
        public static Remembered Of(JsonValue stored)
        {
            var known = new Remembered
            {
                Player = stored["player"].AsLong,
                Device = stored["device"].AsString,
                KeyNumber = stored["keyNumber"].AsLong,
                Key = stored["key"].AsString,
                Next = stored["next"].AsString,
                Older = stored["older"].ToList(key => key.AsString),
                IsGuest = stored["isGuest"].AsBool,
                Addresses = stored["addresses"].ToList(address => address.AsString ?? ""),
            };
            return known.Device != null && known.Key != null && known.Next != null && stored["keyNumber"].IsCount ? known : null;
        }

        public JsonValue ToProof() => JsonValue.Object().With("device", Device).With("key", Key).With("keyNumber", KeyNumber).With("next", Next);

        public JsonValue ToJson() => ToProof().With("player", Player).With("isGuest", IsGuest)
            .With("older", JsonValue.List(Older, key => (JsonValue)key)).With("addresses", JsonValue.List(Addresses, address => (JsonValue)address));
    }

    /// <summary>Each method throws a `DeviceStoreException` if the store fails.</summary>
    internal static class RememberedPlayers
    {
        // The device keeps this many players whom it may forget. Each costs one question in an unknown world.
        private const int DispensableMax = 8;

        /// <summary>The latest player comes first.</summary>
        public static List<Remembered> Read(IDeviceStore store)
        {
            JsonValue stored = Stored(store);
            List<Remembered> players = stored["others"].ToList(other => Remembered.Of(other));
            players.Insert(0, Remembered.Of(stored));
            return players.FindAll(each => each != null);
        }

        public static JsonValue ReadRank(IDeviceStore store) => Stored(store)["world"];

        public static void WriteRank(IDeviceStore store, JsonValue world) => Write(store, Read(store), world);

        public static void Write(IDeviceStore store, List<Remembered> players) => Write(store, players, ReadRank(store));

        private static JsonValue Stored(IDeviceStore store)
        {
            string text;
            try
            {
                text = store.Read();
            }
            catch (Exception cause)
            {
                throw new DeviceStoreException(cause);
            }
            return JsonText.ParseOrNull(text);
        }

        private static void Write(IDeviceStore store, List<Remembered> players, JsonValue world)
        {
            int dispensable = 0;
            List<JsonValue> kept = players.FindAll(each => !each.IsDispensable || ++dispensable <= DispensableMax).ConvertAll(each => each.ToJson());
            JsonValue top = kept.Count == 0 ? JsonValue.Object() : kept[0].With("others", JsonValue.Holding(kept.GetRange(1, kept.Count - 1)));
            string text = kept.Count == 0 && world.IsNull ? "" : top.WithOptional("world", world).ToString();
            try
            {
                store.Write(text);
            }
            catch (Exception cause)
            {
                throw new DeviceStoreException(cause);
            }
        }
    }
}
