// Remembers the latest restore that this device has met, so that it never plays in the world which that one replaced.
//
// `Session` asks at each log-in. `bluemarble/client` has the same rule. A world that was never restored writes nothing.
namespace BlueMarble
{
    internal sealed class HighestRank
    {
        public const string Push = "world-rank";
        public const string Replaced = "a restore has replaced the world at this gateway";

        private readonly IDeviceStore _store;
        private JsonValue _unsaved = JsonValue.Null;

        public HighestRank(IDeviceStore store)
        {
            _store = store;
        }

        /// <summary>Whether the world that has sent this push is still the latest one.</summary>
        public bool Admits(JsonValue world)
        {
            long rank = world["rank"].AsLong;
            if (RankOf(_unsaved, world) > rank) return false;
            try
            {
                long stored = RankOf(RememberedPlayers.ReadRank(_store), world);
                if (stored > rank) return false;
                if (stored < rank) RememberedPlayers.WriteRank(_store, world);
            }
            catch (DeviceStoreException)
            {
                // A full or blocked store must keep no player out, so only this program remembers the rank.
                _unsaved = world;
            }
            return true;
        }

        private static long RankOf(JsonValue known, JsonValue world) =>
            known["origin"].AsString == world["origin"].AsString ? known["rank"].AsLong : 0;
    }
}
