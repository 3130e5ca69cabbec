// The things that a player sees: herbs on the ground, wolves, or whatever rows a world shows.
//
// `Position` hands in each frame. A frame in which things only move allocates nothing.
// Invariant: a thing keeps its object over connections and gateways, for as long as it's in sight.
using System;
using System.Collections.Generic;

namespace BlueMarble
{
    /// <summary>A row with a place, such as a herb or a wolf. The same object stays until the thing goes out of sight.</summary>
    public sealed class Thing
    {
        internal Way Way;
        internal ShownPast Past;

        private readonly InSight<Thing> _all;

        internal Thing(long number, JsonValue described, InSight<Thing> all)
        {
            Number = number;
            Region = described["region"].AsString ?? "";
            Of = described["of"].AsString;
            Key = described["key"];
            Id = IdOf(described);
            _all = all;
        }

        /// <summary>This client's number for it.</summary>
        public long Number { get; }

        /// <summary>The region that has its row. Name it in the options of a call about the thing.</summary>
        public string Region { get; }

        /// <summary>Its table: <c>feature.table</c>.</summary>
        public string Of { get; }

        /// <summary>The key of its row.</summary>
        public JsonValue Key { get; }

        /// <summary>The columns that players see. The table's generated class reads them with <c>FromJson</c>.</summary>
        public JsonValue Row { get; internal set; }

        /// <summary>Where the thing is in this frame.</summary>
        public Place Place => Way.At(_all.NowMs);

        /// <summary>Its height above the sea. On a level, use <see cref="LevelPoint"/>.</summary>
        public int UpCentimetres => Way.Track.Place.HasHeight ? Place.Up : Way.UpCentimetres;

        /// <summary>In metres a second.</summary>
        public Metres Velocity => IsOnItsWay ? Way.Track.Velocity : default(Metres);

        /// <summary>Its place in tiles, if the player is on a map.</summary>
        public TilePoint Point => _all.Map?.PointOf(Place) ?? default(TilePoint);

        /// <summary>In tiles per second, if the player is on a map.</summary>
        public TilePoint TileVelocity => _all.Map != null && IsOnItsWay ? _all.Map.VelocityOf(Way.Track) : default(TilePoint);

        /// <summary>Its position, on a level.</summary>
        public LevelPoint LevelPoint => _all.Map?.PointOnLevel(Place) ?? default(LevelPoint);

        /// <summary>In metres per second, on a level.</summary>
        public LevelPoint LevelVelocity => _all.Map != null && IsOnItsWay ? _all.Map.VelocityOnLevel(Way.Track) : default(LevelPoint);

        /// <summary>Yours, for the thing's object in the scene.</summary>
        public object Tag { get; set; }

        internal string Id { get; }

        internal bool IsPose => Of == ThingsInSight.PoseTable;

        private bool IsOnItsWay => _all.NowMs < Way.Track.AtMs + Way.LastsMs;

        // Each region gives its rows keys of its own.
        internal static string IdOf(JsonValue described) => described["region"].AsString + " " + described["of"].AsString + " " + described["key"];
    }

    internal sealed class ThingsInSight
    {
        /// <summary>Poses travel as things of this table, but a game never gets them as things.</summary>
        public const string PoseTable = "$pose";

        private readonly InSight<Thing> _poses = new InSight<Thing>();
        private readonly Action<Thing> _came;
        private readonly Action<Thing> _changed;
        private readonly Action<Thing> _went;
        // By the numbers of the gateway.
        private readonly Dictionary<long, Thing> _numbers = new Dictionary<long, Thing>();
        // By table and player. It's filled when a game asks, after things have come or gone.
        private readonly Dictionary<string, Dictionary<long, Thing>> _byPlayer = new Dictionary<string, Dictionary<long, Thing>>();
        // Everything in sight, of which only a part has come.
        private List<Arrival> _coming;
        private long _last;
        private RemoteClock _clock;
        // The changes of the last frame count from this time.
        private double _notedAtMs;

        public ThingsInSight(Action<Thing> came, Action<Thing> changed, Action<Thing> went)
        {
            _came = came;
            _changed = changed;
            _went = went;
        }

        public InSight<Thing> All { get; } = new InSight<Thing>();

        /// <summary>Whether the game draws figures, which need the things' past.</summary>
        public bool KeepsPast { get; set; }

        /// <summary>A new connection may lead to another gateway, which has a clock of its own.</summary>
        public void Linked() => _clock = new RemoteClock();

        /// <summary>Ways begin when their frame was sent, so jitter doesn't shift them.</summary>
        public void Saw(ThingsFrame frame, double nowMs)
        {
            double sentAtMs = _clock.LocalMs(frame.TimeMs, nowMs);
            _notedAtMs = ShownPast.NotedAtMs(sentAtMs, nowMs);
            if (frame.IsAll) _coming = new List<Arrival>();
            Dictionary<long, JsonValue> rows = RowsOf(frame);
            IReadOnlyList<JsonValue> gone = frame.Described["gone"].Items;
            for (int index = 0; _coming == null && index < gone.Count; index++) Remove(gone[index].AsLong);
            for (int index = 0; index < frame.Count; index++)
            {
                var arrival = new Arrival { Number = frame.NumberAt(index), Way = frame.WayAt(index, sentAtMs) };
                rows?.TryGetValue(arrival.Number, out arrival.Described);
                if (_coming == null) Put(arrival);
                else if (arrival.Described != null) _coming.Add(arrival);
            }
            if (_coming != null && !frame.IsMore) Replace();
        }

        /// <summary>The thing whose key is this player, or null. If two regions show one, the later one counts.</summary>
        public Thing OfPlayer(string table, long player)
        {
            if (!_byPlayer.TryGetValue(table, out Dictionary<long, Thing> things)) _byPlayer[table] = things = Index(table);
            return things.TryGetValue(player, out Thing thing) ? thing : null;
        }

        /// <summary>The player has left the world.</summary>
        public void Forget()
        {
            if (_numbers.Count == 0 && _coming == null) return;
            _coming = new List<Arrival>();
            Replace();
        }

        private static Dictionary<long, JsonValue> RowsOf(ThingsFrame frame)
        {
            if (frame.Described["rows"].IsNull) return null;
            var rows = new Dictionary<long, JsonValue>();
            foreach (JsonValue row in frame.Described["rows"].Items) rows[row["thing"].AsLong] = row;
            return rows;
        }

        private Dictionary<long, Thing> Index(string table)
        {
            var things = new Dictionary<long, Thing>();
            foreach (Thing thing in table == PoseTable ? _poses : All)
            {
                if (thing.Of != table) continue;
                if (!things.TryGetValue(thing.Key.AsLong, out Thing other) || other.Number < thing.Number) things[thing.Key.AsLong] = thing;
            }
            return things;
        }

        private void Replace()
        {
            var former = new Dictionary<string, Thing>();
            var before = new List<Thing>(All);
            before.AddRange(_poses);
            foreach (Thing thing in before) former[thing.Id] = thing;
            var stay = new Dictionary<long, Thing>();
            _numbers.Clear();
            foreach (Arrival arrival in _coming)
            {
                string id = Thing.IdOf(arrival.Described);
                if (former.TryGetValue(id, out Thing known) && former.Remove(id)) stay[known.Number] = _numbers[arrival.Number] = known;
            }
            foreach (Thing thing in before)
            {
                if (!stay.ContainsKey(thing.Number)) Drop(thing);
            }
            foreach (Arrival arrival in _coming) Put(arrival);
            _coming = null;
        }

        private void Put(Arrival arrival)
        {
            bool isKnown = _numbers.TryGetValue(arrival.Number, out Thing thing);
            if (!isKnown && arrival.Described == null) return;
            if (!isKnown)
            {
                _numbers[arrival.Number] = thing = new Thing(++_last, arrival.Described, All);
                ListOf(thing).Add(thing.Number, thing);
                _byPlayer.Remove(thing.Of ?? "");
            }
            Way was = thing.Way;
            Way now = thing.Way = arrival.Way;
            bool isChanged = was.LastsMs > 0 || now.LastsMs > 0 || was.Track.Place != now.Track.Place || was.UpCentimetres != now.UpCentimetres;
            if (KeepsPast && isKnown && isChanged && !thing.IsPose) thing.Past.Note(was, now, _notedAtMs);
            if (arrival.Described != null)
            {
                isChanged = isChanged || !isKnown || thing.Row.ToString() != arrival.Described["row"].ToString();
                thing.Row = arrival.Described["row"];
            }
            if (thing.IsPose) return;
            if (!isKnown) _came(thing);
            else if (isChanged) _changed(thing);
        }

        private void Remove(long number)
        {
            if (!_numbers.TryGetValue(number, out Thing thing)) return;
            _numbers.Remove(number);
            Drop(thing);
        }

        private void Drop(Thing thing)
        {
            ListOf(thing).Remove(thing.Number);
            _byPlayer.Remove(thing.Of ?? "");
            if (!thing.IsPose) _went(thing);
        }

        private InSight<Thing> ListOf(Thing thing) => thing.IsPose ? _poses : All;

        private struct Arrival
        {
            public long Number;
            public Way Way;
            // Null if only its place is new.
            public JsonValue Described;
        }
    }
}
