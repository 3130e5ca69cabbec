// Joins the players and things in sight into one list of figures, with positions for drawing.
//
// `Position` updates it in each pump, once the game has asked for figures. Only a figure that comes into sight allocates.
using System;
using System.Collections.Generic;

namespace BlueMarble
{
    /// <summary>A player or a thing, as a game draws it. The same object stays until the figure goes out of sight.</summary>
    public sealed class Figure
    {
        internal readonly Heading Heading = new Heading();
        // The last update that has found it in sight.
        internal long Round;

        private readonly Figures _all;

        internal Figure(long number, Thing thing, bool isMe, Figures all)
        {
            Number = number;
            Thing = thing;
            IsMe = isMe;
            _all = all;
        }

        /// <summary>The player's number, or 0 for a thing.</summary>
        public long Player => Thing == null ? Number : 0;

        /// <summary>The thing with its table, key and row, or null for a player.</summary>
        public Thing Thing { get; }

        /// <summary>Whether this is the client's own player.</summary>
        public bool IsMe { get; }

        /// <summary>Where to draw it, in tiles. On the Earth, it's metres east and south of the player's first place.</summary>
        public TilePoint Point { get; internal set; }

        /// <summary>Where to draw its feet, on a level.</summary>
        public LevelPoint LevelPoint { get; internal set; }

        /// <summary>The same position in latitude and longitude.</summary>
        public Place Place { get; internal set; }

        /// <summary>The direction in which it moves, or moved last. Its length is 1, and at first it points down.</summary>
        public TilePoint Facing => Heading.Facing;

        /// <summary>The same direction on a level. Its Y is 0.</summary>
        public LevelPoint LevelFacing => LevelPoint.FromGltf(Facing.X, 0, Facing.Y);

        /// <summary>Whether it's walking now.</summary>
        public bool IsMoving => Heading.IsMoving;

        /// <summary>A player's last pose. It's null for a thing, and for a player who has set none.</summary>
        public JsonValue Pose => IsMe ? _all.OwnPose.Pose : ThingOf(ThingsInSight.PoseTable)?.Row;

        /// <summary>Yours, for the figure's object in the scene.</summary>
        public object Tag { get; set; }

        // A thing's number is negative here, so that no player has it.
        internal long Number { get; }

        /// <summary>The player's row in a seen table whose only key is the player, such as "arena.heroes". Null if there is none.</summary>
        public Thing RowOf(string table) => _all.PlayerTables.Contains(table) ? ThingOf(table) : null;

        private Thing ThingOf(string table) => Thing == null ? _all.Things.OfPlayer(table, Number) : null;
    }

    internal sealed class Figures
    {
        // In metres per second.
        private const double EarthSpeed = 12;
        // On the Earth, a player who is this many metres from the origin gets a new one.
        private const double OriginMetresMax = 20000;

        private readonly InSight<OtherPlayer> _others;
        private readonly Action<Figure> _came;
        private readonly Action<Figure> _went;
        private Place? _origin;
        private Figure _me;
        private long _round;

        public Figures(InSight<OtherPlayer> others, ThingsInSight things, OwnPose ownPose, Action<Figure> came, Action<Figure> went)
        {
            _others = others;
            Things = things;
            OwnPose = ownPose;
            _came = came;
            _went = went;
        }

        public InSight<Figure> All { get; } = new InSight<Figure>();

        public ThingsInSight Things { get; }

        public OwnPose OwnPose { get; }

        public HashSet<string> PlayerTables { get; private set; }

        /// <summary>`own` is null while the player isn't in the world, and while a map loads. Rows of `playerTables` are no figures.</summary>
        public void Update(long player, Place? own, LevelPoint? feet, PlayerMap map, HashSet<string> playerTables, double nowMs)
        {
            _round++;
            _me = null;
            PlayerTables = playerTables;
            All.Map = map;
            All.NowMs = nowMs;
            if (own != null)
            {
                if (map == null && !(_origin?.DistanceTo(own.Value) <= OriginMetresMax)) _origin = own;
                _me = Seen(player, null, true);
                Step(own.Value, feet);
                FollowAll();
            }
            for (int index = All.Count - 1; index >= 0; index--)
            {
                if (All[index].Round != _round) Remove(All[index]);
            }
        }

        /// <summary>The player's own step shows in the same frame. On a level, `feet` has it without rounding.</summary>
        public void Step(Place own, LevelPoint? feet)
        {
            if (_me == null) return;
            Put(_me, own);
            _me.LevelPoint = feet ?? _me.LevelPoint;
            _me.Heading.Step(feet == null ? _me.Point : new TilePoint(feet.Value.GltfX, feet.Value.Z), All.NowMs);
        }

        private static TilePoint Southward(Metres metres) => new TilePoint(metres.East, -metres.North);

        private void FollowAll()
        {
            bool isOnMap = All.Map != null;
            double speed = All.Map?.MetresPerSecond ?? EarthSpeed;
            foreach (OtherPlayer other in _others)
            {
                if (other.Player == _me.Player) continue;
                Place shown = other.Past.At(All.NowMs, speed, All.Map?.Walls) ?? other.Place;
                Follow(Seen(other.Player, null, false), shown, isOnMap ? other.TileVelocity : Southward(other.Velocity));
            }
            foreach (Thing thing in Things.All)
            {
                if (PlayerTables.Contains(thing.Of) || All.Map?.Holds(thing.Place) == false) continue;
                Place shown = thing.Past.At(All.NowMs, speed, null) ?? thing.Place;
                Follow(Seen(-thing.Number, thing, false), shown, isOnMap ? thing.TileVelocity : Southward(thing.Velocity));
            }
        }

        private void Follow(Figure figure, Place place, TilePoint velocity)
        {
            Put(figure, place);
            figure.Heading.Follow(velocity);
        }

        private void Put(Figure figure, Place place)
        {
            figure.Place = place;
            figure.LevelPoint = All.Map?.PointOnLevel(place) ?? default(LevelPoint);
            figure.Point = All.Map?.PointOf(place) ?? Southward(_origin.Value.MetresTo(place));
        }

        private Figure Seen(long number, Thing thing, bool isMe)
        {
            Figure figure = All.Find(number);
            if (figure == null || figure.IsMe != isMe)
            {
                // Another player has logged in.
                if (figure != null) Remove(figure);
                All.Add(number, figure = new Figure(number, thing, isMe, this));
                _came(figure);
            }
            figure.Round = _round;
            return figure;
        }

        private void Remove(Figure figure)
        {
            All.Remove(figure.Number);
            _went(figure);
        }
    }
}
