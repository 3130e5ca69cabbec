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

        private readonly InSight<OtherPlayer> _all;

        internal OtherPlayer(long player, InSight<OtherPlayer> all)
        {
            Player = player;
            _all = all;
        }

        /// <summary>The player's number.</summary>
        public long Player { get; }

        /// <summary>Where the player is in this frame, as far as can be predicted.</summary>
        public Place Place => Track.At(_all.NowMs);

        /// <summary>In metres a second.</summary>
        public Metres Velocity => Track.Velocity;

        /// <summary>Yours, for the player's object in the scene.</summary>
        public object Tag { get; set; }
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

        /// <summary>Another region sends the ticks from now on, by a clock of its own.</summary>
        public void Crossed() => _clock = new RemoteClock();

        /// <summary>Returns when the region made the frame, by the client's clock.</summary>
        public double Saw(TickFrame frame, long self, double nowMs)
        {
            double atMs = _clock.LocalMs(frame.TimeMs, nowMs);
            for (int index = 0; index < frame.Count; index++)
            {
                long player = frame.PlayerAt(index);
                if (player == self) continue;
                OtherPlayer other = All.Find(player);
                if (other == null)
                {
                    All.Add(player, other = new OtherPlayer(player, All));
                    _came(other);
                }
                other.Track = frame.TrackAt(index, atMs);
                other.SeenAtMs = nowMs;
            }
            _oldestAtMs = Math.Min(_oldestAtMs, nowMs);
            return atMs;
        }

        public void Pump(double nowMs)
        {
            All.NowMs = nowMs;
            if (nowMs - _oldestAtMs < ForgetAfterMs) return;
            _oldestAtMs = double.PositiveInfinity;
            for (int index = All.Count - 1; index >= 0; index--)
            {
                OtherPlayer other = All[index];
                if (nowMs - other.SeenAtMs < ForgetAfterMs)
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
