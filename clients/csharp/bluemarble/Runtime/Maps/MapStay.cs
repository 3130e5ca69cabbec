// Follows the player from map to map: it takes the gateway's news, fetches the tiles, and judges corrections.
//
// `Position` owns one. It has no effect until the game enters without a place.
// Invariants: only the latest push decides the map. The game gets a map only with all its drawn tiles and the
// chunks around the player, and can't move before.
using System;
using System.Collections.Generic;

namespace BlueMarble
{
    internal sealed class MapStay
    {
        // The pause after a page of tiles that didn't come.
        private const int AgainMs = 1000;
        private const int SideTilesMax = 2048;
        private const int BlankSideTilesMax = 16384;
        // A call of `EnterMapAsync` waits this long for a map with layers.
        private const int ChunksWaitMs = 15000;
        private const double Never = double.PositiveInfinity;

        private static readonly FetchedGrid NoTiles = new FetchedGrid("", 1, 1, true);

        private readonly Session _session;
        private readonly MotionLane _lane;
        private readonly InSight<Thing> _things;
        private readonly Action<PlayerMap> _shown;
        private readonly Action<Correction> _corrected;
        private readonly KeptTiles _kept = new KeptTiles();
        private readonly KnownChunks _chunks = new KnownChunks();
        // Each waits for the tiles on behalf of a call of `EnterMapAsync`.
        private readonly List<Action<bool>> _waiting = new List<Action<bool>>();
        private bool _isFetching;
        private double _fetchAtMs = Never;
        private double _giveUpAtMs = Never;
        // The game hears of this move once the tiles are there.
        private Correction? _untoldMove;
        // A correction has reported this move before its push.
        private Place? _toldMove;
        private Glide? _glide;
        // The time of the last pump, so that the player has one place during a frame.
        private double _glidedAtMs;
        // The game's last step on a level. Its physics starts from these numbers again, so they must not be rounded.
        private LevelPoint _givenPoint;
        private Place? _givenPlace;

        public MapStay(Session session, MotionLane lane, InSight<Thing> things, Action<PlayerMap> shown, Action<Correction> corrected)
        {
            _session = session;
            _lane = lane;
            _things = things;
            _shown = shown;
            _corrected = corrected;
        }

        /// <summary>The map of the latest push, or null. Its tiles may still be missing.</summary>
        public PlayerMap Current { get; private set; }

        /// <summary>The same map once it has all its tiles.</summary>
        public PlayerMap Map => Current != null && Current.Lines.Grid.IsComplete && (!Current.HasLayers || Current.Chunks?.WasComplete == true) ? Current : null;

        /// <summary>The game's own steps wait meanwhile.</summary>
        public bool IsGliding => _glide != null;

        /// <summary>Where the screen has the player. After a shove, the world has them at its end already.</summary>
        public Place? Shown => _glide?.IsDash == false ? _glide.Value.At(_glidedAtMs) : _lane.Place;

        /// <summary>The same place on a level, or null.</summary>
        public LevelPoint? ShownOnLevel =>
            Map?.IsLevel != true || _lane.Place == null ? (LevelPoint?)null : Shown == _givenPlace ? _givenPoint : Map.PointOnLevel(Shown.Value);

        /// <summary>
        /// Returns whether it has taken the step. A player without a connection stands still, as on tiles. One who falls out of all
        /// bounds stays there until the world puts them back.
        /// </summary>
        public bool StepOnLevel(LevelPoint point)
        {
            if (IsGliding || !_lane.IsInRegion || !point.IsOnLevel) return false;
            _givenPlace = Map.PlaceOf(point);
            _givenPoint = point;
            _lane.MoveTo(_givenPlace.Value, null, _session.NowMs);
            return true;
        }

        /// <summary>Brings a glide up to this time.</summary>
        public void GlideOn(double nowMs)
        {
            _glidedAtMs = nowMs;
            if (_glide == null) return;
            Glide glide = _glide.Value;
            // A player without a connection stands still.
            bool isStopped = glide.IsDash && (Map == null || !_lane.IsInRegion);
            if (isStopped || glide.IsOver(nowMs)) _glide = null;
            if (isStopped || !glide.IsDash || _lane.Place == glide.At(nowMs)) return;
            // A door may have closed meanwhile.
            _lane.MoveTo(Map.Reach(_lane.Place.Value, glide.At(nowMs)), Map, nowMs);
        }

        /// <summary>The player must be free to move, and the direction must have a length.</summary>
        public void Dash(TilePoint direction, double metres, double overMs)
        {
            Place from = _lane.Place.Value;
            double units = metres * Map.UnitsPerMetre;
            double length = direction.Length;
            Place to = Map.Reach(from, Place.Wrapped(from.Lat - (long)(direction.Y / length * units), from.Lon + (long)(direction.X / length * units)));
            // An obstacle shortens the time too.
            double share = units == 0 ? 0 : new TilePoint((long)to.Lon - from.Lon, (long)to.Lat - from.Lat).Length / units;
            _glide = new Glide { From = from, To = to, SinceMs = _session.NowMs, OverMs = overMs * share, IsDash = true };
        }

        /// <summary>Takes the value of the push `position.map`. While the player appears, its place is no move.</summary>
        public void Heard(JsonValue news, bool isAppearing)
        {
            if (!IsValid(news)) return;
            bool isLevel = PlayerMap.NamesLevel(news);
            FetchedGrid grid = isLevel ? NoTiles : _kept.Of(news["hash"].AsString, (int)news["width"].AsLong, (int)news["height"].AsLong, news["isBlank"].AsBool, news["edgesHash"].AsString);
            Place origin = Place.FromJson(news["origin"]);
            bool isSameMap = Current?.Lines.Grid == grid && Current.Id == news["id"].AsLong && Current.Lines.Origin == origin &&
                (isLevel || Current.HasLayers == news["hasLayers"].AsBool);
            if (!isSameMap) Current = new PlayerMap(news, new TileLines(grid, origin, isLevel ? PlayerMap.LevelUnitsPerMetre : news["unitsPerTile"].AsLong), _things, _chunks);
            bool isStopped = news["speed"].AsDouble == 0 && _glide?.IsDash == true;
            if (isStopped) GlideOn(_session.NowMs);
            if (isStopped) _glide = null;
            Current.Heard(news);
            if (!news["place"].IsNull)
            {
                Place place = Place.FromJson(news["place"]);
                bool isShove = isSameMap && !isAppearing && Shown != null && news["glideMs"].Kind == JsonKind.Number;
                _glidedAtMs = _session.NowMs;
                _glide = !isShove ? (Glide?)null :
                    new Glide { From = Shown.Value, To = place, SinceMs = _glidedAtMs, OverMs = Math.Min(news["glideMs"].AsDouble, Glide.MsMax) };
                _untoldMove = isAppearing || isShove || _toldMove == place ? (Correction?)null : new Correction { Place = place, Reason = CorrectionReason.Moved };
                _toldMove = null;
                _lane.Put(place, _session.NowMs);
            }
            ShowOrFetch();
        }

        /// <summary>Takes the value of the push `position.chunks`. Returns the game's event, or null.</summary>
        public TilesChange HeardChunks(JsonValue news)
        {
            bool wasShown = Map != null;
            ChunksChange change = _chunks.Heard(news);
            if (change == null || Map?.Chunks == null) return null;
            if (!wasShown || change.HasOtherSource)
            {
                ShowOrFetch();
                return null;
            }
            bool isEmpty = change.Loaded.Count + change.Changed.Count + change.Forgotten.Count == 0;
            return isEmpty ? null : new TilesChange(Map.AreasOf(change.Loaded), change.Changed, Map.AreasOf(change.Forgotten));
        }

        /// <summary>Ends the waits for chunks that are overdue, also without a connection.</summary>
        public void LimitWait(double nowMs)
        {
            _giveUpAtMs = _waiting.Count > 0 && Current.HasLayers ? Math.Min(_giveUpAtMs, nowMs + ChunksWaitMs) : Never;
            if (_giveUpAtMs <= nowMs) EndWaiting(false);
        }

        /// <summary>Calls back once the map is there, a page has failed, or chunks are overdue. The client goes on fetching then.</summary>
        public void WhenShown(Action<bool> then)
        {
            if (Current == null || Map != null) then(Map != null);
            else _waiting.Add(then);
        }

        /// <summary>Ends a wait of `WhenShown` early.</summary>
        public void GiveUp(Action<bool> then)
        {
            if (_waiting.Remove(then)) then(false);
        }

        /// <summary>The player has left the world, or entered at a place. The tiles stay.</summary>
        public void Forget()
        {
            Current = null;
            _glide = null;
            _chunks.Forget();
            _untoldMove = null;
            _toldMove = null;
            EndWaiting(false);
        }

        /// <summary>Another realm has other tiles in its layers.</summary>
        public void ChangeRealm() => _chunks.Forget();

        /// <summary>
        /// Ignores the answers to updates that left before the player was put somewhere, because they would undo newer steps.
        /// Also ignores a place on another map, which a push will bring.
        /// </summary>
        public void Corrected(Correction correction)
        {
            if (_lane.IsOutdated(correction.Sequence) || !Current.Holds(correction.Place)) return;
            _glide = null;
            _lane.Put(correction.Place, _session.NowMs);
            if (Map == null) return;
            if (correction.Reason == CorrectionReason.Moved) _toldMove = correction.Place;
            Report(correction);
        }

        public void Pump(double nowMs)
        {
            if (_fetchAtMs <= nowMs) Fetch();
        }

        private static bool IsValid(JsonValue news) =>
            news["name"].AsString != null && news["speed"].AsDouble >= 0 && !news["origin"].IsNull &&
            (PlayerMap.NamesLevel(news) ? news["place"].IsNull || Place.FromJson(news["place"]).HasHeight : NamesTiles(news));

        private static bool NamesTiles(JsonValue news) =>
            news["hash"].AsString != null && IsSide(news, "width") && IsSide(news, "height") && news["unitsPerTile"].AsLong > 0 && news["metresPerTile"].AsDouble > 0;

        private static bool IsSide(JsonValue news, string side) =>
            news[side].AsLong >= 1 && news[side].AsLong <= (news["isBlank"].AsBool ? BlankSideTilesMax : SideTilesMax);

        private void Report(Correction correction)
        {
            correction.Point = Current.PointOf(correction.Place);
            correction.LevelPoint = Current.PointOnLevel(correction.Place);
            _corrected(correction);
        }

        private void ShowOrFetch()
        {
            if (Map == null)
            {
                Fetch();
                return;
            }
            _shown(Map);
            if (_untoldMove != null) Report(_untoldMove.Value);
            _untoldMove = null;
            EndWaiting(true);
        }

        // One page is under way at a time.
        private void Fetch()
        {
            _fetchAtMs = Never;
            if (Current == null || Current.Lines.Grid.IsComplete || _isFetching) return;
            _isFetching = true;
            Ask(Current.Lines.Grid);
        }

        private void Ask(FetchedGrid grid)
        {
            JsonValue args = JsonValue.Object().With("hash", grid.NextHash).With("from", grid.Next);
            _session.Call("position.tiles", CallFacts.Position, args, null, outcome =>
            {
                _isFetching = false;
                bool isAdded = outcome.IsDone && grid.TryAdd(outcome.Json);
                if (grid != Current?.Lines.Grid)
                {
                    Fetch();
                }
                else if (isAdded)
                {
                    ShowOrFetch();
                }
                else
                {
                    EndWaiting(false);
                    _fetchAtMs = _session.NowMs + AgainMs;
                }
            });
        }

        private void EndWaiting(bool hasMap)
        {
            Action<bool>[] waiting = _waiting.ToArray();
            _waiting.Clear();
            _giveUpAtMs = Never;
            foreach (Action<bool> then in waiting) then(hasMap);
        }
    }
}
