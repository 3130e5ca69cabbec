// The part of `Position` for worlds with maps: entering without a place, and walking on tiles and levels.
using System;
using System.Threading;
using System.Threading.Tasks;

namespace BlueMarble
{
    public sealed partial class Position
    {
        private const double DashMetresMax = 20;

        private static readonly Call<Entered, PositionRefusal> Appear = Described("position.appear", value => new Entered(value));

        private readonly MapStay _stay;
        private readonly Gait _gait = new Gait();
        // The game has entered without a place, so the world says where the player is.
        private bool _wantsMap;

        /// <summary>The player has come to a map, or their speed or the map's tiles have changed. It also fires after a reconnect.</summary>
        public event Action<PlayerMap> MapChanged;

        /// <summary>Layers have changed near the player, or the player has come near other parts of them.</summary>
        public event Action<TilesChange> TilesChanged;

        /// <summary>The player's map. It's null until <see cref="EnterMapAsync"/> ends, and while the tiles of the next map load.</summary>
        public PlayerMap Map
        {
            get { lock (_main.Gate) return _stay.Map; }
        }

        /// <summary>The player's own position on <see cref="Map"/>, in tiles. Corrections, portals and shoves change it too.</summary>
        public TilePoint? Point
        {
            get { lock (_main.Gate) return _lane.Place == null ? null : _stay.Map?.PointOf(_stay.Shown.Value); }
        }

        /// <summary>
        /// The player's feet on a level, and otherwise null. It has exactly the numbers of your last <c>MoveTo</c>, unless a correction,
        /// a portal or a shove has changed it. So start your physics from it, and stop a fall if its Y differs.
        /// </summary>
        public LevelPoint? LevelPoint
        {
            get { lock (_main.Gate) return _stay.ShownOnLevel; }
        }

        /// <summary>Returns a layer by its feature and name, such as "building.land".</summary>
        public MapLayer Layer(string name) => new MapLayer(this, name);

        /// <summary>In a world with maps, puts the player where the world has them. It ends once <see cref="Map"/> is there.</summary>
        public Task<Outcome<Entered, PositionRefusal>> EnterMapAsync(CancellationToken cancel = default(CancellationToken))
        {
            return _main.Run(Appear, cancel, settle =>
            {
                Action<bool> shown = null;
                Action giveUp = AskToEnter(null, entered => _lane.Reentered(entered.TickMs, null), outcome =>
                {
                    if (outcome.IsDone) _stay.WhenShown(shown = hasMap => settle(hasMap || _isOut ? outcome : Outcome.InDoubt));
                    else settle(outcome);
                });
                return () =>
                {
                    if (shown == null) giveUp?.Invoke();
                    else _stay.GiveUp(shown);
                };
            });
        }

        /// <summary>
        /// Walks on the map for one frame, at the player's speed and along walls. (1, 0) leads right, and (0, 1) down. A direction
        /// that is shorter than 1 walks more slowly.
        /// </summary>
        public void Walk(double x, double y, double elapsedMs)
        {
            TilePoint direction = new TilePoint(x, y).Checked();
            if (double.IsNaN(elapsedMs)) throw new ArgumentOutOfRangeException(nameof(elapsedMs), "Pass the milliseconds since the last frame.");
            lock (_main.Gate)
            {
                PlayerMap map = MapToMoveOn();
                // A player without a connection stands still, because the world will put them back to where it has them.
                if (map != null && _lane.IsInRegion) MoveTo(_gait.Walk(map, _lane.Place.Value, direction, elapsedMs, _session.NowMs));
            }
        }

        /// <summary>Reports where the player is on the map, in tiles. It checks neither walls nor speed: <see cref="Walk"/> does.</summary>
        public void MoveTo(double x, double y)
        {
            lock (_main.Gate)
            {
                PlayerMap map = MapToMoveOn();
                if (map != null) MoveTo(map.PlaceOf(new TilePoint(x, y)));
            }
        }

        /// <summary>
        /// Reports the player's feet on a level. Pass your engine's <c>Vector3</c> after each step of your physics. It does nothing
        /// during a shove, and without a connection.
        /// </summary>
        public void MoveTo(LevelPoint feet)
        {
            feet.Checked(double.MaxValue);
            lock (_main.Gate)
            {
                if (_lane.Place != null && _stay.Current == null) throw new InvalidOperationException("A LevelPoint needs a level: enter with EnterMapAsync, or pass a Place.");
                _stay.Map?.NeedLevel();
                if (_stay.Map == null || !_stay.StepOnLevel(feet)) return;
                _figures.Step(_lane.Place.Value, feet);
                SendUpdate(_session.NowMs);
            }
        }

        /// <summary>
        /// Dashes in a straight line, up to the first obstacle. <see cref="Walk"/> waits meanwhile. If it returns true, make the call
        /// whose rule has <c>maps.allowDash</c>. It returns false during another dash or a shove, and without a connection.
        /// </summary>
        public bool Dash(double x, double y, double metres, double overMs)
        {
            TilePoint direction = new TilePoint(x, y).Checked();
            if (!(metres >= 0 && metres <= DashMetresMax)) throw new ArgumentOutOfRangeException(nameof(metres), "A dash has 0 to " + DashMetresMax + " metres.");
            if (!(overMs >= 0 && overMs <= Glide.MsMax)) throw new ArgumentOutOfRangeException(nameof(overMs), "A dash takes 0 to " + Glide.MsMax + " ms.");
            lock (_main.Gate)
            {
                _stay.Map?.NeedTiles();
                if (_stay.Map?.HasDashes == false) throw new InvalidOperationException("This world has no dashes: write dashes: true in the options of tilemaps().");
                if (MapToMoveOn() == null || !_lane.IsInRegion || _stay.Map.MetresPerSecond == 0 || direction.Length == 0) return false;
                _stay.Dash(direction, metres, overMs);
                return true;
            }
        }

        /// <summary>
        /// Shows a boost before its rule has run: <see cref="Walk"/> goes so many times as fast. The world's speed applies again when
        /// it changes, or after a second.
        /// </summary>
        public void Boost(double times)
        {
            if (!(times >= 0)) throw new ArgumentOutOfRangeException(nameof(times), "A boost needs a factor such as 1.5.");
            lock (_main.Gate) _stay.Map?.Boost(times, _session.NowMs);
        }

        // Returns null while the player can't move.
        private PlayerMap MapToMoveOn()
        {
            if (_lane.Place == null) return null;
            if (_stay.Current == null) throw new InvalidOperationException("Tiles need a map: enter with EnterMapAsync, or pass a Place.");
            _stay.Current.NeedTiles();
            return _stay.IsGliding ? null : _stay.Map;
        }

        // The client names layers and levels only if the world asks for them, because older gateways refuse those fields.
        private Action CallToEnter(Place? place, long wish, Action<Outcome> settle)
        {
            if (place != null) return _session.Call(Enter.Name, CallFacts.Position, place.Value.ToJson(), null, settle);
            return CallToAppear(null, wish, settle);
        }

        private Action CallToAppear(JsonValue knows, long wish, Action<Outcome> settle)
        {
            Action giveUpNext = null;
            Action giveUp = _session.Call(Appear.Name, CallFacts.Position, knows, null, outcome =>
            {
                JsonValue needed =
                    outcome.IsRejectedFor("needs-layers") && knows == null ? JsonValue.Object().With("layers", true) :
                    outcome.IsRejectedFor("needs-levels") && knows?["levels"].AsBool != true ? JsonValue.Object().With("layers", true).With("levels", true) : null;
                if (needed == null) settle(outcome);
                else if (wish == _wishes) giveUpNext = CallToAppear(needed, wish, settle);
                else settle(Outcome.Unavailable(0));
            });
            return () => (giveUpNext ?? giveUp)?.Invoke();
        }

        private void HeardOfChunks(JsonValue news)
        {
            TilesChange change = _isOut ? null : _stay.HeardChunks(news);
            if (change != null) _main.Post(() => TilesChanged?.Invoke(change));
        }

        private void HeardOfMap(JsonValue news)
        {
            if (!_wantsMap && _stay.Current == null) return;
            _stay.Heard(news, _entering > 0);
            // Doors are things.
            WantThings();
        }

        // The map hears of a door at once, and the game with the next delivery.
        private Action<Thing> PostingThing(Func<Action<Thing>> listeners)
        {
            Action<Thing> post = Posting(listeners);
            return thing =>
            {
                _stay.Current?.Saw(thing);
                post(thing);
            };
        }
    }
}
