// Shows a game the layers of its player's map: the tiles' columns, and the areas that have changed.
//
// `Position.Layer` makes a layer. Reading a tile allocates nothing.
using System;
using System.Collections.Generic;

namespace BlueMarble
{
    /// <summary>A rectangle of whole tiles.</summary>
    public struct TileArea
    {
        internal TileArea(int x, int y, int width, int height)
        {
            X = x;
            Y = y;
            Width = width;
            Height = height;
        }

        /// <summary>The column of its top left tile.</summary>
        public int X { get; }

        /// <summary>The row of its top left tile.</summary>
        public int Y { get; }

        /// <summary>The number of tiles in a row.</summary>
        public int Width { get; }

        /// <summary>The number of rows.</summary>
        public int Height { get; }
    }

    /// <summary>Says which tiles of the player's map a game must draw again.</summary>
    public sealed class TilesChange
    {
        internal TilesChange(IReadOnlyList<TileArea> loaded, IReadOnlyList<TilePoint> changed, IReadOnlyList<TileArea> forgotten)
        {
            Loaded = loaded;
            Changed = changed;
            Forgotten = forgotten;
        }

        /// <summary>These areas have come near.</summary>
        public IReadOnlyList<TileArea> Loaded { get; }

        /// <summary>These tiles have other values now, or block differently.</summary>
        public IReadOnlyList<TilePoint> Changed { get; }

        /// <summary>These areas are too far away now.</summary>
        public IReadOnlyList<TileArea> Forgotten { get; }
    }

    /// <summary>The seen columns of one tile. A read without <c>otherwise</c> throws ArgumentException if the layer has no such column of that kind.</summary>
    public struct LayerTile
    {
        private readonly JsonValue _layer;
        private readonly uint _code;

        internal LayerTile(JsonValue layer, uint code)
        {
            _layer = layer;
            _code = code;
        }

        /// <summary>Reads a column of <c>t.word</c>.</summary>
        public string Word(string column) => Word(Required(column, "word"), null);

        /// <summary>The same, but it never throws. Generated code uses it.</summary>
        public string Word(string column, string otherwise)
        {
            JsonValue found = Find(column, "word", out long index);
            return found == null ? otherwise : found["words"][(int)index].AsString;
        }

        /// <summary>Reads a column of <c>t.int</c>.</summary>
        public long Integer(string column) => Integer(Required(column, "integer"), 0);

        /// <summary>The same, but it never throws. Generated code uses it.</summary>
        public long Integer(string column, long otherwise)
        {
            JsonValue found = Find(column, "integer", out long index);
            return found == null ? otherwise : found["min"].AsLong + index;
        }

        /// <summary>Reads a column of <c>t.flag</c>.</summary>
        public bool Flag(string column) => Flag(Required(column, "flag"), false);

        /// <summary>The same, but it never throws. Generated code uses it.</summary>
        public bool Flag(string column, bool otherwise) => Find(column, "flag", out long index) == null ? otherwise : index == 1;

        private static int BitsOf(JsonValue column)
        {
            string kind = column["kind"].AsString;
            long highest = kind == "flag" ? 1 : kind == "word" ? column["words"].Items.Count - 1 : column["max"].AsLong - column["min"].AsLong;
            int bits = 0;
            while (highest >> bits > 0) bits++;
            return bits;
        }

        private string Required(string name, string kind)
        {
            if (Find(name, kind, out long index) != null) return name;
            throw new ArgumentException("The layer " + _layer?["name"].AsString + " has no seen " + kind + " column \"" + name + "\".");
        }

        // The first column has the lowest bits of the code. Returns null if there's no such column.
        private JsonValue Find(string name, string kind, out long index)
        {
            IReadOnlyList<JsonValue> columns = (_layer ?? JsonValue.Null)["columns"].Items;
            long rest = _code;
            for (int at = 0; at < columns.Count; at++)
            {
                int bits = BitsOf(columns[at]);
                index = rest & ((1L << bits) - 1);
                if (columns[at]["name"].AsString == name && columns[at]["kind"].AsString == kind) return columns[at];
                rest >>= bits;
            }
            index = 0;
            return null;
        }
    }

    /// <summary>A layer as the player sees it. It always shows the newest tiles of their current map. Read it on the thread that pumps.</summary>
    public sealed class MapLayer
    {
        private readonly Position _position;
        private readonly string _name;

        internal MapLayer(Position position, string name)
        {
            _position = position;
            _name = name;
        }

        /// <summary>Returns the tile under a point. It's null outside <see cref="PlayerMap.Areas"/>, or without that layer.</summary>
        public LayerTile? Get(TilePoint point)
        {
            PlayerMap map = _position.Map;
            KnownChunks chunks = map?.Chunks;
            if (chunks == null) return null;
            bool isOnMap = point.X >= 0 && point.Y >= 0 && point.X < map.Width && point.Y < map.Height;
            if (!isOnMap) return null;
            IReadOnlyList<JsonValue> layers = chunks.Layers;
            for (int at = 0; at < layers.Count; at++)
            {
                uint? code = layers[at]["name"].AsString == _name ? chunks.ValueAt(at + 1, (int)point.X, (int)point.Y) : null;
                if (code != null) return new LayerTile(layers[at], code.Value);
            }
            return null;
        }
    }
}
