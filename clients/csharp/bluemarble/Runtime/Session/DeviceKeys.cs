// The keys by which this device proves its players, one for each world. Each log-in replaces the key.
//
// `Proof` logs in with them. Each method reads the store again, because another copy of the game may have written to it.
// 1. The next key is saved before it is sent, so a lost answer locks nobody out.
// 2. Older keys are kept for a while: a world that went back to a backup says which one it knows.
// 3. A world has many addresses, and they change. So addresses only say which key to try first.
using System;
using System.Collections.Generic;
using System.Globalization;

namespace BlueMarble
{
    internal sealed class DeviceKeys
    {
        private const int OlderMax = 32;
        // The device keeps this many addresses for each player, and drops the oldest first.
        private const int AddressesMax = 32;
        private const int IdBytes = 16;
        private const int KeyBytes = 32;

        private readonly IDeviceStore _store;
        private readonly List<string> _addresses;

        public DeviceKeys(IDeviceStore store, IReadOnlyList<Uri> gateways)
        {
            _store = store;
            _addresses = new List<Uri>(gateways).ConvertAll(Gateways.StoredAddress);
        }

        /// <summary>Whether the world runs on this machine, where many worlds take turns at one address.</summary>
        public bool IsLocal => _addresses.TrueForAll(Gateways.IsOnThisMachine);

        /// <summary>For a player whom something else proves, too. `Adopt` saves it once the world knows it.</summary>
        public static JsonValue NewDevice() => Described(RandomHex(IdBytes), RandomHex(KeyBytes));

        public static JsonValue Described(string id, string key) =>
            JsonValue.Object().With("device", id).With("key", key).With("name", Platform.DeviceName()).With("isKept", true);

        public static string RandomHex(int bytes) => BitConverter.ToString(Platform.FillRandom(new byte[bytes])).Replace("-", "").ToLowerInvariant();

        /// <summary>The players whom this world may know, the likeliest first. Throws a `DeviceStoreException`, as the next three do.</summary>
        public List<Remembered> Players()
        {
            List<Remembered> all = RememberedPlayers.Read(_store).FindAll(each => each.Player != 0);
            List<Remembered> players = all.FindAll(IsOfHere);
            players.AddRange(all.FindAll(each => !IsOfHere(each)));
            return players;
        }

        /// <summary>Null if the store doesn't have this device.</summary>
        public Remembered Find(string device) => RememberedPlayers.Read(_store).Find(each => each.Device == device);

        /// <summary>Null if the device doesn't remember this player of this world.</summary>
        public Remembered Find(long player) => Players().Find(each => each.Player == player && MayBeOfHere(each));

        /// <summary>The device is saved at once, so that a repeat finds the same guest.</summary>
        public Remembered NewGuest()
        {
            List<Remembered> all = RememberedPlayers.Read(_store);
            Remembered begun = all.Find(each => each.Player == 0 && MayBeOfHere(each));
            if (begun != null) return begun;
            all.Insert(0, First(NewDevice(), 0, true));
            RememberedPlayers.Write(_store, all);
            return all[0];
        }

        /// <summary>Whether the key has worked at one of this world's addresses.</summary>
        public bool IsOfHere(Remembered known) => known.Addresses.Exists(_addresses.Contains);

        /// <summary>The ID of this device if it remembers this player, else null.</summary>
        public string IdFor(long player) => FindIfReadable(player)?.Device;

        /// <summary>Null if the device doesn't remember this player, or its store fails.</summary>
        public Remembered FindIfReadable(long player) => IfReadable(() => Find(player));

        /// <summary>The player who has entered this world last on this device. Null if there is none, or the store fails.</summary>
        public Remembered LatestIfReadable() => IfReadable(() => Players().Find(IsOfHere));

        /// <summary>Remembers the player in place of this world's former one. A guest stays behind them. Null if the store fails.</summary>
        public Remembered Adopt(JsonValue device, LoggedIn session)
        {
            Remembered adopted = First(device, session.Player, session.IsGuest);
            bool isSaved = Rewrite(all =>
            {
                all.RemoveAll(each => !each.IsGuest && MayBeOfHere(each));
                all.Insert(0, adopted);
                return true;
            });
            return isSaved ? adopted : null;
        }

        /// <summary>The world has let the player in, by `usedKey` if that isn't null. If the store fails, the former key still works.</summary>
        public void Confirm(LoggedIn session, string device, string usedKey) => Change(device, known =>
        {
            // Another copy of the game may have logged in since.
            if (known.Key == usedKey) Advance(known);
            known.Player = session.Player;
            known.IsGuest = session.IsGuest;
            known.Addresses.RemoveAll(_addresses.Contains);
            known.Addresses.InsertRange(0, _addresses);
            Trim(known.Addresses, AddressesMax);
            return true;
        });

        /// <summary>The world knows the key with this number. False if it isn't here any more.</summary>
        public bool GoTo(string device, string keyNumber)
        {
            return long.TryParse(keyNumber, NumberStyles.None, CultureInfo.InvariantCulture, out long number) && Change(device, known =>
            {
                long back = known.KeyNumber - number;
                if (back < -1 || back > known.Older.Count) return false;
                if (back == -1) Advance(known);
                if (back <= 0) return true;
                known.KeyNumber = number;
                known.Key = known.Older[(int)back - 1];
                known.Next = RandomHex(KeyBytes);
                known.Older.RemoveRange(0, (int)back);
                return true;
            });
        }

        /// <summary>This world doesn't know the device. The key stays, because another world or a later backup may know it.</summary>
        public void SetAside(string device) => Rewrite(all => all.Find(each => each.Device == device)?.Addresses.RemoveAll(_addresses.Contains) > 0);

        /// <summary>The world has signed the device out. The key that the player had as a guest ended before.</summary>
        public void Forget(Remembered known) =>
            Rewrite(all => all.RemoveAll(each => each.Device == known.Device || (each.Player == known.Player && IsOfHere(each))) > 0);

        /// <summary>The world may have had other addresses, and `Enter` tries their keys too. A guest's key stays, because nothing replaces it.</summary>
        public void ForgetAtAnyAddress(long player) =>
            Rewrite(all => all.RemoveAll(each => each.Player == player && !each.IsGuest) > 0);

        // The next key becomes the present one.
        private static void Advance(Remembered known)
        {
            known.Older.Insert(0, known.Key);
            Trim(known.Older, OlderMax);
            known.KeyNumber++;
            known.Key = known.Next;
            known.Next = RandomHex(KeyBytes);
        }

        private static void Trim(List<string> texts, int countMax)
        {
            if (texts.Count > countMax) texts.RemoveRange(countMax, texts.Count - countMax);
        }

        private static Remembered IfReadable(Func<Remembered> find)
        {
            Remembered known = null;
            return Try(() => (known = find()) != null) ? known : null;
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

        private bool MayBeOfHere(Remembered known) => known.Addresses.Count == 0 || IsOfHere(known);

        private Remembered First(JsonValue device, long player, bool isGuest) => new Remembered
        {
            Player = player,
            Device = device["device"].AsString,
            KeyNumber = 1,
            Key = device["key"].AsString,
            Next = RandomHex(KeyBytes),
            Older = new List<string>(),
            IsGuest = isGuest,
            Addresses = _addresses.GetRange(0, Math.Min(_addresses.Count, AddressesMax)),
        };

        // Makes the changed player the latest.
        private bool Change(string device, Func<Remembered, bool> change) => Rewrite(all =>
        {
            Remembered known = all.Find(each => each.Device == device);
            if (known == null || !change(known)) return false;
            all.Remove(known);
            all.Insert(0, known);
            return true;
        });

        // Returns false if nothing was written.
        private bool Rewrite(Func<List<Remembered>, bool> change) => Try(() =>
        {
            List<Remembered> all = RememberedPlayers.Read(_store);
            if (!change(all)) return false;
            RememberedPlayers.Write(_store, all);
            return true;
        });
    }
}
