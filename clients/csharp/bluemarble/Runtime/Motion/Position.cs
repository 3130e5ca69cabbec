// Where the player is and what is in sight: entering, walking, corrections, other players and things.
//
// `Client.Position` has one. After a broken connection it enters again by itself, and asks for the things again.
using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace BlueMarble
{
    /// <summary>Why a player can't enter or leave a region.</summary>
    public enum PositionRefusal { None, Other, NotOnLand, RegionFull, NotInTheWorld, NoMaps }

    /// <summary>The region that has the player.</summary>
    public sealed class Entered
    {
        internal Entered(JsonValue value)
        {
            Region = value["region"].AsString;
            TickMs = (int)Math.Max(0, Math.Min(value["tickMs"].AsLong, int.MaxValue));
            SightMetres = (int)Math.Max(0, Math.Min(value["sightMetres"].AsLong, int.MaxValue));
        }

        /// <summary>Its name.</summary>
        public string Region { get; }

        /// <summary>How often it sends what is in sight.</summary>
        public int TickMs { get; }

        /// <summary>How far players see.</summary>
        public int SightMetres { get; }
    }

    /// <summary>What a player is called, and where they are.</summary>
    public sealed class Whereabouts
    {
        internal Whereabouts(JsonValue value)
        {
            Player = value["player"].AsLong;
            Name = value["name"].AsString;
            Region = value["region"].AsString;
        }

        /// <summary>The player's number.</summary>
        public long Player { get; }

        /// <summary>The name in the game, or null.</summary>
        public string Name { get; }

        /// <summary>Null if the player isn't in the world, as far as this gateway knows.</summary>
        public string Region { get; }
    }

    /// <summary>Where the player is, and what is in sight. Read it on the thread that pumps.</summary>
    public sealed partial class Position
    {
        // After a call that nobody could answer.
        private const int AgainMs = 250;
        // With this much unsent, no update is queued: a newer place will take its stead.
        private const int BufferedBytesMax = 16384;
        private const double Never = double.PositiveInfinity;

        private static readonly Call<Entered, PositionRefusal> Enter = Described("position.enter", value => new Entered(value));
        private static readonly Call<Nothing, PositionRefusal> Leave = Described("position.leave", value => new Nothing());
        private static readonly Call<IReadOnlyList<Whereabouts>, PositionRefusal> Of =
            Described<IReadOnlyList<Whereabouts>>("position.of", value => value.ToList(each => new Whereabouts(each)));

        private readonly Session _session;
        private readonly MainThread _main;
        private readonly MotionLane _lane = new MotionLane();
        private readonly OtherPlayers _others;
        private readonly ThingsInSight _things;
        private readonly byte[] _update = new byte[MotionFrames.LevelUpdateBytes];
        private Action<Thing> _thingCame, _thingChanged, _thingWent;
        // Entries and exits are numbered, so that a late answer can't undo a newer one.
        private long _wishes;
        private long _grantedWish;
        private int _entering;
        private long _player;
        private string _realm;
        private bool _isOut;
        private bool _wantsThings;
        private bool _isAskingForThings;
        private double _enterAtMs;
        private double _askAtMs = Never;

        internal Position(Session session, MainThread main)
        {
            _session = session;
            _main = main;
            _others = new OtherPlayers(Posting<OtherPlayer>(() => PlayerCame), Posting<OtherPlayer>(() => PlayerWent));
            _things = new ThingsInSight(PostingThing(() => _thingCame), PostingThing(() => _thingChanged), PostingThing(() => _thingWent));
            _stay = new MapStay(session, _lane, _things.All, Posting<PlayerMap>(() => MapChanged), Report);
            _pose = new OwnPose(session, mistake => _main.Post(() => PoseRefused?.Invoke(mistake)));
            _figures = new Figures(_others.All, _things, _pose, Posting<Figure>(() => _figureCame), Posting<Figure>(() => _figureWent));
            Clock = new WorldClock(session);
            session.FlushSteps = FlushSteps;
            session.MotionReceived += Received;
            session.StateChanged += StateChanged;
            session.DoorChanged += door =>
            {
                if (door.Ban == null) _enterAtMs = 0;
            };
            session.Pushed += (push, value) =>
            {
                if (push == "position.entered") Crossed(new Entered(value));
                if (push == "position.map") HeardOfMap(value);
                if (push == "position.chunks") HeardOfChunks(value);
                if (push == KnownCalls.Push) _pose.Repeat();
            };
        }

        /// <summary>The player is in a region: after entering, after a walk over an edge, and after a broken connection.</summary>
        public event Action<Entered> Entered;

        /// <summary>The world has put the player elsewhere. Move your own avatar there.</summary>
        public event Action<Correction> Corrected;

        /// <summary>The player couldn't enter again after a broken connection, for this reason, and is out of the world.</summary>
        public event Action<string> Out;

        /// <summary>Another player has come into sight.</summary>
        public event Action<OtherPlayer> PlayerCame;

        /// <summary>Another player has gone out of sight.</summary>
        public event Action<OtherPlayer> PlayerWent;

        /// <summary>A thing has come into sight.</summary>
        public event Action<Thing> ThingCame
        {
            add { WantThings(); _thingCame += value; }
            remove { _thingCame -= value; }
        }

        /// <summary>A thing has another row, or takes another way.</summary>
        public event Action<Thing> ThingChanged
        {
            add { WantThings(); _thingChanged += value; }
            remove { _thingChanged -= value; }
        }

        /// <summary>A thing is gone, or out of sight.</summary>
        public event Action<Thing> ThingWent
        {
            add { WantThings(); _thingWent += value; }
            remove { _thingWent -= value; }
        }

        /// <summary>The player's own place: the last move or correction. Null outside of the world.</summary>
        public Place? Place
        {
            get { lock (_main.Gate) return _lane.Place == null ? null : _stay.Shown; }
        }

        /// <summary>The other players in sight.</summary>
        public InSight<OtherPlayer> Others => _others.All;

        /// <summary>The things in sight. The gateway sends them once you have used this property or one of their events.</summary>
        public InSight<Thing> Things
        {
            get
            {
                WantThings();
                return _things.All;
            }
        }

        /// <summary>
        /// The world's time that the screen shows, for a command with <c>rewinds</c>. Read it once when the game starts, because the
        /// first read starts the measuring.
        /// </summary>
        public long SeenAt
        {
            get { lock (_main.Gate) return Clock.ShownMs; }
        }

        internal WorldClock Clock { get; }

        internal bool IsReentering => _lane.Reentry != null || (_stay.Current != null && _stay.Map == null);

        private bool CanSend => _session.ProvenSocket?.BufferedBytes <= BufferedBytesMax;

        /// <summary>Appears there. From then on the client crosses between regions by itself.</summary>
        public Task<Outcome<Entered, PositionRefusal>> EnterAsync(Place place, CancellationToken cancel = default(CancellationToken))
        {
            place = new Place(place.Lat, place.Lon);
            Action<Entered> taken = entered =>
            {
                _stay.Forget();
                _lane.Entered(place, entered.TickMs, _session.NowMs);
            };
            return _main.Run(Enter, cancel, settle => AskToEnter(place, taken, settle));
        }

        /// <summary>Takes the player out of the world. Calls go on.</summary>
        public Task<Outcome<Nothing, PositionRefusal>> LeaveAsync(CancellationToken cancel = default(CancellationToken))
        {
            return _main.Run(Leave, cancel, settle =>
            {
                GoOut();
                return _session.Call(Leave.Name, CallFacts.Position, null, null, settle);
            });
        }

        /// <summary>What up to 100 players are called, and where they are. The answer may be some seconds old.</summary>
        public Task<Outcome<IReadOnlyList<Whereabouts>, PositionRefusal>> OfAsync(IEnumerable<long> players, CancellationToken cancel = default(CancellationToken))
        {
            JsonValue args = JsonValue.Object().With("players", JsonValue.List<long>(players, player => player));
            return _main.Run(Of, cancel, settle => _session.Call(Of.Name, CallFacts.Position, args, null, settle));
        }

        /// <summary>Reports where the player is now. Call it every frame: the client sends only what the world can't predict.</summary>
        public void MoveTo(Place place)
        {
            lock (_main.Gate)
            {
                if (_stay.Map?.IsLevel == true)
                {
                    MoveTo(_stay.Map.LevelPointOf(place));
                    return;
                }
                // A place of the level that the player has left is no step here.
                if (_stay.IsGliding || place.HasHeight) return;
                _lane.MoveTo(place, _stay.Map, _session.NowMs);
                _figures.Step(place, null);
                SendUpdate(_session.NowMs);
            }
        }

        /// <summary>Nothing of this player stays on the screen, and their next log-in doesn't enter by itself.</summary>
        internal void LoggedOut()
        {
            GoOut();
            _others.Forget();
            _pose.Forget();
            _player = 0;
        }

        internal void Pump()
        {
            double nowMs = _things.All.NowMs = _session.NowMs;
            _things.All.Map = _stay.Current;
            _others.Pump(_stay, nowMs);
            if (_isOut) _things.Forget();
            _stay.GlideOn(nowMs);
            UpdateFigures(nowMs);
            _stay.LimitWait(nowMs);
            if (_session.State != ClientState.Ready) return;
            _stay.Pump(nowMs);
            Clock.Pump(nowMs);
            if (_lane.IsInRegion) _pose.SendDue(nowMs);
            if (_askAtMs <= nowMs && !_isAskingForThings) AskForThings();
            if (_lane.Reentry != null && _entering == 0 && _enterAtMs <= nowMs) EnterAgain(_lane.Reentry.Value);
            // A failed entry ends the wait too, because a player may stand in a line for minutes.
            if (_entering == 0) _session.ReleaseRegional();
            SendUpdate(nowMs);
        }

        private static Call<TValue, PositionRefusal> Described<TValue>(string name, Func<JsonValue, TValue> read)
        {
            return new Call<TValue, PositionRefusal>(name, CallKind.Query, Guarantee.Ephemeral, read, reason =>
                reason == "not-on-land" ? PositionRefusal.NotOnLand :
                reason == "no-maps" ? PositionRefusal.NoMaps :
                reason == "region-full" ? PositionRefusal.RegionFull :
                reason == "not-in-the-world" ? PositionRefusal.NotInTheWorld : PositionRefusal.Other);
        }

        // Fires an event on the main thread, without garbage.
        private Action<T> Posting<T>(Func<Action<T>> listeners) where T : class
        {
            Action<object> fire = item => listeners()?.Invoke((T)item);
            return item => _main.Post(fire, item);
        }

        private void SendUpdate(double nowMs)
        {
            if (CanSend && _lane.TryTake(nowMs, _update)) _session.SendMotion(_update, MotionFrames.LengthOfUpdate(_update));
        }

        // A rule must see its caller where the game has them now.
        private uint? FlushSteps()
        {
            if (!CanSend) return null;
            if (_lane.TryFlush(_session.NowMs, _update)) _session.SendMotion(_update, MotionFrames.LengthOfUpdate(_update));
            return _lane.StepAt(_session.NowMs);
        }

        private void StateChanged(ClientState state)
        {
            _lane.Interrupted();
            if (_lane.Reentry != null) _session.HoldRegional();
            if (state != ClientState.Ready) return;
            // Another player doesn't appear where the former one stood.
            if (_player != _session.LoggedIn.Player)
            {
                _lane.Left();
                _things.Forget();
                _stay.Forget();
                _others.Forget();
                if (_player != 0) _pose.Forget();
            }
            // All realms use the same places.
            if (_player != 0 && _realm != _session.Realm)
            {
                _things.Forget();
                _others.Forget();
                _others.Crossed();
                _stay.ChangeRealm();
            }
            _realm = _session.Realm;
            _player = _session.LoggedIn.Player;
            _things.Linked();
            _enterAtMs = 0;
            if (_wantsThings) _askAtMs = 0;
        }

        // Without a place, the player appears where the world has them.
        private Action AskToEnter(Place? place, Action<Entered> taken, Action<Outcome> settle)
        {
            long wish = ++_wishes;
            _isOut = false;
            _entering++;
            _wantsMap = place == null;
            return CallToEnter(place, wish, outcome =>
            {
                _entering--;
                var entered = new Entered(outcome.Json);
                if (outcome.IsDone && wish > _grantedWish)
                {
                    _grantedWish = wish;
                    taken(entered);
                    _pose.Repeat();
                    InRegion(entered);
                }
                settle(outcome);
            });
        }

        // A player who has waded into the sea can't enter there, and is put back to where they entered last.
        private void EnterAgain(Place place)
        {
            long wish = _wishes + 1;
            AskToEnter(_stay.Current == null ? place : (Place?)null, entered => _lane.Reentered(entered.TickMs, place), outcome =>
            {
                if (outcome.IsDone || wish != _wishes) return;
                // A region answers nothing while it has no primary.
                if (outcome.Kind != OutcomeKind.Rejected)
                {
                    _enterAtMs = _session.NowMs + AgainMs;
                    return;
                }
                Correction? ashore = outcome.Reason == "not-on-land" ? _lane.Ashore(place, _session.NowMs) : null;
                if (ashore != null)
                {
                    Report(ashore.Value);
                    return;
                }
                // A banned player keeps their place, and enters there when the ban ends.
                if (outcome.Reason == "player-banned")
                {
                    _enterAtMs = double.PositiveInfinity;
                    _things.Forget();
                }
                else GoOut();
                _main.Post(() => Out?.Invoke(outcome.Reason));
            });
        }

        private void GoOut()
        {
            _grantedWish = ++_wishes;
            _lane.Left();
            _isOut = true;
            _wantsMap = false;
            _stay.Forget();
            _session.StandsIn = null;
        }

        private void Crossed(Entered entered)
        {
            if (entered.Region == null || entered.TickMs == 0 || _isOut) return;
            _lane.Reentered(entered.TickMs, null);
            _others.Crossed();
            InRegion(entered);
        }

        private void InRegion(Entered entered)
        {
            _session.StandsIn = entered.Region;
            _main.Post(() => Entered?.Invoke(entered));
        }

        private void Report(Correction correction) => _main.Post(() => Corrected?.Invoke(correction));

        // A frame that is unknown or damaged is as good as lost: the next tick says it again.
        private void Received(byte[] bytes, int length)
        {
            double nowMs = _session.NowMs;
            if (TickFrame.TryRead(bytes, length, out TickFrame tick))
            {
                _lane.Ticked(_others.Saw(tick, _player, _stay.Current, nowMs));
            }
            else if (ThingsFrame.TryRead(bytes, length, out ThingsFrame things))
            {
                if (!_isOut) _things.Saw(things, nowMs);
            }
            else if (MotionFrames.TryReadCorrection(bytes, length, out Correction correction))
            {
                bool isLost = correction.Reason == CorrectionReason.NotInTheWorld;
                if (isLost) _lane.Interrupted();
                if (_stay.Current == null)
                {
                    _lane.Corrected(correction.Place, nowMs);
                    Report(correction);
                }
                // A player whom the region has lost appears again, and a push says where.
                else if (!isLost)
                {
                    _stay.Corrected(correction);
                }
            }
        }

        private void WantThings()
        {
            lock (_main.Gate)
            {
                if (!_wantsThings) _askAtMs = 0;
                _wantsThings = true;
            }
        }

        // Asks once for each connection.
        private void AskForThings()
        {
            _isAskingForThings = true;
            _session.Call("position.scene", CallFacts.Position, null, null, outcome =>
            {
                _isAskingForThings = false;
                _askAtMs = outcome.IsDone || outcome.Kind == OutcomeKind.Rejected ? Never : _session.NowMs + AgainMs;
            });
        }
    }
}
