// Shows a game the map that its player is on, with everything measured in tiles.
//
// `MapStay` makes one for each map that the player comes to. Only `Areas` allocates.
using System;
using System.Collections.Generic;
using System.Globalization;

namespace BlueMarble
{
    /// <summary>Water stops steps, and a wall stops sight too.</summary>
    public enum TileKind { Ground, Water, Wall }

    /// <summary>A position in tiles from a map's top left corner, or a velocity in tiles per second. The first tile's middle is (0.5, 0.5). On a level, it's the file's X and Z, as for a map from above.</summary>
    public struct TilePoint
    {
        // No game has a reason to name a point farther from a map's corner.
        private const int CoordinateMax = 20000;

        /// <summary>Makes a point.</summary>
        public TilePoint(double x, double y)
        {
            X = x;
            Y = y;
        }

        /// <summary>The distance from the left edge.</summary>
        public double X { get; }

        /// <summary>The distance from the top edge.</summary>
        public double Y { get; }

        internal double Length => Math.Sqrt(X * X + Y * Y);

        /// <summary>Both numbers, for a log.</summary>
        public override string ToString() => string.Format(CultureInfo.InvariantCulture, "{0:F2}, {1:F2}", X, Y);

        internal TilePoint Checked()
        {
            if (Math.Abs(X) <= CoordinateMax && Math.Abs(Y) <= CoordinateMax) return this;
            throw new ArgumentOutOfRangeException("point", "X and Y must be numbers within " + CoordinateMax + " tiles, but are " + ToString() + ".");
        }
    }

    /// <summary>The map or instance that the player is on. The same object stays until the player leaves it, or its tiles change.</summary>
    public sealed partial class PlayerMap
    {
        internal readonly TileLines Lines;

        // The world confirms a boost within this time, or it has refused it.
        private const int BoostWaitMs = 1000;

        private readonly InSight<Thing> _things;
        private readonly HashSet<int> _closed = new HashSet<int>();
        private readonly KnownChunks _chunks;
        private IReadOnlyList<JsonValue> _doors;
        private bool _knowsDoors;
        // The game expects this speed, until the world names another or the time is over.
        private double _boostedSpeed;
        private double _boostedUntilMs = double.NegativeInfinity;
        // The speed without the world's boost.
        private double _baseSpeed;

        internal PlayerMap(JsonValue news, TileLines lines, InSight<Thing> things, KnownChunks chunks)
        {
            Id = news["id"].AsLong;
            Name = news["name"].AsString;
            IsInstance = news["isInstance"].AsBool;
            IsLevel = NamesLevel(news);
            Lines = lines;
            _things = things;
            if (IsLevel || !news["hasLayers"].AsBool) return;
            _chunks = chunks;
            lines.StopsAt = (x, y) => Chunks?.ValueAt(0, x, y) ?? (KnownChunks.StopsSteps | KnownChunks.StopsSight);
        }

        /// <summary>The number of this map or instance. No other one ever gets it.</summary>
        public long Id { get; }

        /// <summary>The map's name in the world file. All its instances have the same one.</summary>
        public string Name { get; }

        /// <summary>Whether this is an instance, which closes at some time.</summary>
        public bool IsInstance { get; }

        /// <summary>The number of tiles in a row.</summary>
        public int Width => Lines.Grid.Width;

        /// <summary>The number of rows.</summary>
        public int Height => Lines.Grid.Height;

        /// <summary>The length of a tile's side, in metres.</summary>
        public double MetresPerTile { get; private set; }

        /// <summary>The player's top speed, in tiles per second, or on a level in metres per second.</summary>
        public double Speed => MetresPerSecond / MetresPerTile;

        /// <summary>The client knows the layers in these areas around the player. All other tiles of a map with layers count as blocked.</summary>
        public IReadOnlyList<TileArea> Areas => Chunks == null ? new List<TileArea>() : AreasOf(Chunks.All);

        internal bool HasLayers => _chunks != null;

        /// <summary>It's null while the client has no chunks of this map.</summary>
        internal KnownChunks Chunks => HasLayers && _chunks.BelongTo(Id, Lines.Grid.Hash) ? _chunks : null;

        internal double MetresPerSecond { get; private set; }

        internal bool HasDashes { get; private set; }

        /// <summary>A tile's side is rounded to whole units. The player keeps to the speed both in tiles and in metres.</summary>
        internal double UnitsPerMetre => Math.Min(Lines.UnitsPerTile / MetresPerTile, 1 / Place.MetresPerUnit);

        // The numbers of the tiles that doors close now.
        private HashSet<int> Closed
        {
            get
            {
                if (_knowsDoors) return _closed;
                _knowsDoors = true;
                _closed.Clear();
                foreach (Thing thing in _things)
                {
                    if (IsDoor(thing, true) && Holds(thing.Place)) Close(Lines.TileAt(thing.Place), thing.Row["$covers"]);
                }
                return _closed;
            }
        }

        /// <summary>The tile under a point as it's drawn, without layers. Everything outside the map is a wall.</summary>
        public TileKind TileAt(TilePoint point) => Lines.KindOf(Lines.TileAt(PlaceOf(point)));

        /// <summary>Whether a door closes the tile under a point. A door that is out of sight counts as open.</summary>
        public bool IsClosed(TilePoint point) => Closed.Contains(Lines.TileAt(PlaceOf(point)));

        /// <summary>Whether a player can stand at a point: on ground that no layer and no closed door blocks.</summary>
        public bool IsFree(TilePoint point) => Lines.IsFree(Lines.TileAt(PlaceOf(point)), Closed);

        /// <summary>Whether a player can walk the straight line.</summary>
        public bool CanStep(TilePoint from, TilePoint to) => CanStepBetween(PlaceOf(from), PlaceOf(to));

        /// <summary>Whether no wall, layer or closed door hides the straight line. Water doesn't stop sight.</summary>
        public bool CanSee(TilePoint from, TilePoint to) => Lines.CanSee(PlaceOf(from), PlaceOf(to), Closed);

        /// <summary>Where a step ends: at <paramref name="wanted"/> if the line is free, otherwise along the wall or in front of it.</summary>
        public TilePoint Slide(TilePoint from, TilePoint wanted) => PointOf(SlideBetween(PlaceOf(from), PlaceOf(wanted)));

        /// <summary>Converts a place, such as in a call's result, to tiles.</summary>
        public TilePoint PointOf(Place place) => Lines.PointOf(place);

        /// <summary>Converts tiles to a place, such as for a call's arguments.</summary>
        public Place PlaceOf(TilePoint point)
        {
            NeedTiles();
            return Lines.PlaceOf(point.Checked());
        }

        /// <summary>Takes what a later push may change.</summary>
        internal void Heard(JsonValue news)
        {
            if (IsLevel) HeardOfLevel(news);
            MetresPerTile = IsLevel ? 1 : news["metresPerTile"].AsDouble;
            if (MetresPerSecond != news["speed"].AsDouble) _boostedUntilMs = double.NegativeInfinity;
            MetresPerSecond = news["speed"].AsDouble;
            _baseSpeed = news["baseSpeed"].Kind == JsonKind.Number ? news["baseSpeed"].AsDouble : MetresPerSecond;
            HasDashes = news["hasDashes"].AsBool;
            _doors = news["doors"].Items;
            _knowsDoors = false;
        }

        internal void Boost(double times, double nowMs)
        {
            NeedTiles();
            _boostedSpeed = _baseSpeed == 0 ? 0 : Math.Min(Track.MetresPerSecondMax, Boosted(MetresPerSecond, times));
            _boostedUntilMs = nowMs + BoostWaitMs;
        }

        // Guesses as for boosts without a name: the stronger of two hastes or slows counts, and a haste and a slow multiply.
        private double Boosted(double now, double times)
        {
            if (times == 1) return _baseSpeed;
            if (times > 1) return now < _baseSpeed ? now * times : Math.Max(now, _baseSpeed * times);
            return now > _baseSpeed ? now * times : Math.Min(now, _baseSpeed * times);
        }

        internal double MetresPerSecondAt(double nowMs) => nowMs < _boostedUntilMs ? _boostedSpeed : MetresPerSecond;

        /// <summary>A thing came, changed or went.</summary>
        internal void Saw(Thing thing)
        {
            if (IsDoor(thing, false)) _knowsDoors = false;
        }

        /// <summary>Whether a place lies on this map, and not on another plot.</summary>
        internal bool Holds(Place place) => IsLevel ? place.HasHeight && PointOnLevel(place).IsOnLevel : Lines.TileAt(place) >= 0;

        internal List<TileArea> AreasOf(IEnumerable<Chunk> chunks) => new List<Chunk>(chunks).ConvertAll(chunk =>
            new TileArea(chunk.Left, chunk.Top, Math.Min(Chunk.Side, Width - chunk.Left), Math.Min(Chunk.Side, Height - chunk.Top)));

        internal bool CanStepBetween(Place from, Place to) => Lines.CanStep(from, to, Closed);

        internal Place SlideBetween(Place from, Place wanted) => Lines.Slide(from, wanted, Closed);

        internal Place Reach(Place from, Place to) => Lines.Reach(from, to, Closed);

        internal TilePoint VelocityOf(Track track) => new TilePoint((double)track.East / Lines.UnitsPerTile, (double)-track.North / Lines.UnitsPerTile);

        // A gate's row names a rectangle, whose corner counts from the gate's own tile. Other doors name none.
        private void Close(int tile, JsonValue covers)
        {
            _closed.Add(tile);
            long left = tile % Width + covers[0].AsLong, top = tile / Width + covers[1].AsLong;
            long right = Math.Min(Width, left + covers[2].AsLong), bottom = Math.Min(Height, top + covers[3].AsLong);
            for (long y = Math.Max(0, top); y < bottom; y++)
            {
                for (long x = Math.Max(0, left); x < right; x++) _closed.Add((int)(y * Width + x));
            }
        }

        private bool IsDoor(Thing thing, bool mustBeClosed)
        {
            for (int index = 0; index < _doors.Count; index++)
            {
                JsonValue door = _doors[index];
                if (door["of"].AsString == thing.Of && (!mustBeClosed || thing.Row[door["column"].AsString ?? ""].AsBool)) return true;
            }
            return false;
        }
    }
}
