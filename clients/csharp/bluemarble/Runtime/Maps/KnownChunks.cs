// Keeps the chunks that the world has sent around the player, and says what each push has changed.
//
// `MapStay` owns one. It ports `src/client/known-chunks.ts`.
using System;
using System.Collections.Generic;
using System.Linq;

namespace BlueMarble
{
    internal sealed class Chunk
    {
        public const int Side = 32;
        public const int Tiles = Side * Side;

        public int X, Y;
        /// <summary>Plane 0 has the stops, and each further one the codes of a layer.</summary>
        public List<uint[]> Planes;

        public int Left => X * Side;

        public int Top => Y * Side;
    }

    internal sealed class ChunksChange
    {
        public readonly List<Chunk> Loaded = new List<Chunk>();
        public readonly List<TilePoint> Changed = new List<TilePoint>();
        public readonly List<Chunk> Forgotten = new List<Chunk>();
        public bool HasOtherSource;
    }

    internal sealed class KnownChunks
    {
        public const uint StopsSteps = 1;
        public const uint StopsSight = 2;

        private const int SideChunksMax = 512;
        private static readonly long[] Nowhere = { -1, -1, -1, -1 };

        private readonly Dictionary<int, Chunk> _chunks = new Dictionary<int, Chunk>();
        private JsonValue _source = JsonValue.Null;
        private long _map;
        private string _hash;
        // Holds the left, top, right and bottom chunk.
        private long[] _keep = Nowhere;

        /// <summary>Says that all chunks around the player have been here at some time.</summary>
        public bool WasComplete { get; private set; }

        public IEnumerable<Chunk> All => _chunks.Values;

        public IReadOnlyList<JsonValue> Layers => _source["layers"].Items;

        public bool BelongTo(long map, string hash) => _map == map && _hash == hash;

        /// <summary>The tile must lie on the map. Returns null if its chunk is unknown.</summary>
        public uint? ValueAt(int plane, int x, int y)
        {
            if (!_chunks.TryGetValue(KeyOf(x / Chunk.Side, y / Chunk.Side), out Chunk chunk) || plane >= chunk.Planes.Count) return null;
            return chunk.Planes[plane][y % Chunk.Side * Chunk.Side + x % Chunk.Side];
        }

        /// <summary>Takes the value of the push `position.chunks`. Returns null and changes nothing if it's damaged.</summary>
        public ChunksChange Heard(JsonValue news)
        {
            if (!IsValid(news)) return null;
            // After a failover the source is the same. The player walks on by the known chunks, until they are replaced.
            var change = new ChunksChange { HasOtherSource = !news["source"].IsNull && news["source"].ToString() != _source.ToString() };
            if (change.HasOtherSource) Begin(news["source"]);
            if (!news["keep"].IsNull)
            {
                _keep = news["keep"].ToList(edge => edge.AsLong).ToArray();
                change.Forgotten.AddRange(All.Where(chunk => !IsKept(chunk.X, chunk.Y)));
            }
            foreach (Chunk chunk in change.Forgotten) _chunks.Remove(KeyOf(chunk.X, chunk.Y));
            foreach (JsonValue packed in news["chunks"].Items) Take((int)packed["x"].AsLong, (int)packed["y"].AsLong, packed["planes"], change);
            WasComplete |= _chunks.Count == (_keep[2] - _keep[0] + 1) * (_keep[3] - _keep[1] + 1);
            return change;
        }

        public void Forget() => Begin(JsonValue.Null);

        private static int KeyOf(int x, int y) => y * SideChunksMax + x;

        private static bool IsValid(JsonValue news) =>
            (news["source"].IsNull || IsListOf(news["source"]["layers"], layer => IsListOf(layer["columns"], column => column.Kind == JsonKind.Object))) &&
            (news["keep"].IsNull || (news["keep"].Items.Count == 4 && IsListOf(news["keep"], IsCoordinate))) &&
            IsListOf(news["chunks"], chunk => IsCoordinate(chunk["x"]) && IsCoordinate(chunk["y"]) && IsListOf(chunk["planes"], IsPlane));

        private static bool IsCoordinate(JsonValue value) => value.IsCount && value.AsLong < SideChunksMax;

        private static bool IsPlane(JsonValue plane) =>
            IsListOf(plane, item => item.IsNull || (item.IsWhole && item.AsLong > -Chunk.Tiles && item.AsLong <= uint.MaxValue)) &&
            plane.Items.Sum(item => Math.Max(1, -item.AsLong)) <= Chunk.Tiles;

        private static bool IsListOf(JsonValue list, Func<JsonValue, bool> fits) => list.Kind == JsonKind.List && list.Items.All(fits);

        // A null leaves a tile as it is, and -n repeats the item before it n times.
        private static uint[] Unpack(JsonValue packed, uint[] plane, List<int> changed)
        {
            int tile = 0;
            JsonValue value = JsonValue.Null;
            foreach (JsonValue item in packed.Items)
            {
                if (item.AsLong >= 0) value = item;
                int end = tile + (int)Math.Max(1, -item.AsLong);
                uint code = (uint)value.AsLong;
                for (; tile < end && !value.IsNull; tile++)
                {
                    if (plane[tile] != code) changed?.Add(tile);
                    plane[tile] = code;
                }
                tile = end;
            }
            return plane;
        }

        private void Begin(JsonValue source)
        {
            _source = source;
            _map = source["map"].AsLong;
            _hash = source["hash"].AsString;
            _keep = Nowhere;
            _chunks.Clear();
            WasComplete = false;
        }

        private bool IsKept(int x, int y) => x >= _keep[0] && y >= _keep[1] && x <= _keep[2] && y <= _keep[3];

        private void Take(int x, int y, JsonValue planes, ChunksChange change)
        {
            if (!IsKept(x, y)) return;
            if (!_chunks.TryGetValue(KeyOf(x, y), out Chunk chunk))
            {
                chunk = new Chunk { X = x, Y = y, Planes = planes.ToList(packed => Unpack(packed, new uint[Chunk.Tiles], null)) };
                _chunks.Add(KeyOf(x, y), chunk);
                change.Loaded.Add(chunk);
                return;
            }
            var tiles = new List<int>();
            for (int at = 0; at < chunk.Planes.Count; at++) Unpack(planes[at], chunk.Planes[at], tiles);
            foreach (int tile in tiles.Distinct()) change.Changed.Add(new TilePoint(chunk.Left + tile % Chunk.Side, chunk.Top + tile / Chunk.Side));
        }
    }
}
