// The other players in sight, each where dead reckoning has them by now.
//
// `Position` hands in each tick. Only a player who comes into sight allocates.
using System;

namespace BlueMarble
{
    /// <summary>Another player in sight. The same object stays until the player goes out of sight.</summary>
    public sealed class OtherPlayer
    {
        internal Track Track;
        internal double SeenAtMs;
        internal ShownPast Past;

        private readonly InSight<OtherPlayer> _all;

        internal OtherPlayer(long player, InSight<OtherPlayer> all)
        {
            Player = player;
            _all = all;
        }

        /// <summary>The player's number.</summary>
        public long Player { get; }

        /// <summary>Where the player is in this frame, as far as can be predicted. On a map, the prediction stops at the first obstacle.</summary>
        public Place Place => _all.Map?.Walls?.Reach(Track.Place, Track.At(_all.NowMs)) ?? Track.At(_all.NowMs);

        /// <summary>In metres a second.</summary>
        public Metres Velocity => IsStopped ? default(Metres) : Track.Velocity;

        /// <summary>The same place in tiles, while there is a <see cref="Position.Map"/>.</summary>
        public TilePoint Point => _all.Map?.PointOf(Place) ?? default(TilePoint);

        /// <summary>In tiles per second, while there is a <see cref="Position.Map"/>.</summary>
        public TilePoint TileVelocity => _all.Map == null || IsStopped ? default(TilePoint) : _all.Map.VelocityOf(Track);

        /// <summary>The player's feet, on a level.</summary>
        public LevelPoint LevelPoint => _all.Map?.PointOnLevel(Place) ?? default(LevelPoint);

        /// <summary>In metres per second, on a level.</summary>
        public LevelPoint LevelVelocity => _all.Map?.VelocityOnLevel(Track.AsOf(_all.NowMs)) ?? default(LevelPoint);

        /// <summary>Yours, for the player's object in the scene.</summary>
        public object Tag { get; set; }

        private bool IsStopped => _all.Map?.Walls != null && !_all.Map.CanStepBetween(Track.Place, Track.At(_all.NowMs));
    }

    internal sealed class OtherPlayers
    {
        /// <summary>No message says that a player is out of sight.</summary>
        public const int ForgetAfterMs = 3000;

        private readonly Action<OtherPlayer> _came;
        private readonly Action<OtherPlayer> _went;
        private RemoteClock _clock;
        private double _oldestAtMs = double.PositiveInfinity;

        public OtherPlayers(Action<OtherPlayer> came, Action<OtherPlayer> went)
        {
            _came = came;
            _went = went;
        }

        public InSight<OtherPlayer> All { get; } = new InSight<OtherPlayer>();

        /// <summary>Whether the game draws figures, which need the players' past.</summary>
        public bool KeepsPast { get; set; }

        /// <summary>Another region sends the ticks from now on, by a clock of its own.</summary>
        public void Crossed() => _clock = new RemoteClock();

        /// <summary>All go in the next pump. The next player at this device may not be allowed to see them.</summary>
        public void Forget()
        {
            _oldestAtMs = double.NegativeInfinity;
            for (int index = 0; index < All.Count; index++) All[index].SeenAtMs = double.NegativeInfinity;
        }

        /// <summary>Returns when the region made the frame, by the client's clock.</summary>
        public double Saw(TickFrame frame, long self, PlayerMap map, double nowMs)
        {
            double atMs = _clock.LocalMs(frame.TimeMs, nowMs);
            for (int index = 0; index < frame.Count; index++)
            {
                long player = frame.PlayerAt(index);
                Track track = frame.TrackAt(index, atMs);
                OtherPlayer other = All.Find(player);
                if (frame.HasVanishedAt(index) || map?.Holds(track.Place) == false)
                {
                    if (other == null) continue;
                    All.Remove(player);
                    _went(other);
                    continue;
                }
                if (player == self) continue;
                if (other == null)
                {
                    All.Add(player, other = new OtherPlayer(player, All));
                    _came(other);
                }
                else if (KeepsPast)
                {
                    other.Past.Note(Way.Endless(other.Track), Way.Endless(track), ShownPast.NotedAtMs(atMs, nowMs));
                }
                other.Track = track;
                other.SeenAtMs = nowMs;
            }
            _oldestAtMs = Math.Min(_oldestAtMs, nowMs);
            return atMs;
        }

        /// <summary>`stay` has the player's map. The players of a former map go at once.</summary>
        public void Pump(MapStay stay, double nowMs)
        {
            All.NowMs = nowMs;
            if (nowMs - _oldestAtMs < ForgetAfterMs && All.Map == stay.Map) return;
            All.Map = stay.Map;
            _oldestAtMs = double.PositiveInfinity;
            for (int index = All.Count - 1; index >= 0; index--)
            {
                OtherPlayer other = All[index];
                if (nowMs - other.SeenAtMs < ForgetAfterMs && stay.Current?.Holds(other.Track.Place) != false)
                {
                    _oldestAtMs = Math.Min(_oldestAtMs, other.SeenAtMs);
                    continue;
                }
                All.Remove(other.Player);
                _went(other);
            }
        }
    }
}
