// Chooses the vertical speed that an update reports.
//
// `MotionLane` owns one, and gives it each step on a level. The mean of the last ticks suits slopes and stairs. But it makes a
// take-off look like a slope, and the world works out a whole jump from that speed. So the last moments count instead, if
// they show a steady and different speed.
using System;

namespace BlueMarble
{
    internal struct Climb
    {
        // Over a shorter time, the rounding of heights and the jitter of frames would hide the speed.
        private const double MarkMs = 15;
        // A game may draw more frames than its physics makes steps. So the same place counts again only after this time.
        private const double RepeatMs = 30;
        // Speeds that differ by less are the same, in centimetres per second.
        private const int Noise = 100;

        private Track _newest;
        private Track? _middle;
        private Track? _oldest;

        /// <summary>The world has put the player here, which is no movement.</summary>
        public static Climb From(Track step) => new Climb { _newest = step };

        public void Note(Track step)
        {
            if (step.AtMs - _newest.AtMs < (step.Place == _newest.Place ? RepeatMs : MarkMs)) return;
            _oldest = _middle;
            _middle = _newest;
            _newest = step;
        }

        /// <summary>`from` is the step of one or two ticks ago.</summary>
        public short Rise(Track from, Track to)
        {
            short mean = Between(from, to);
            if (_oldest == null) return mean;
            int early = Between(_oldest.Value, _middle.Value), late = Between(_middle.Value, _newest), recent = Between(_oldest.Value, _newest);
            // A stair lifts the body in one frame, and a jump in each.
            bool isSteady = Math.Abs(late - early) <= Noise + Math.Abs(recent) / 2.0;
            return isSteady && (recent == 0 || Math.Abs(recent - mean) > Noise) ? (short)recent : mean;
        }

        private static short Between(Track from, Track to) => to.AtMs > from.AtMs ? Track.PerSecond(to.Place.Up - from.Place.Up, to.AtMs - from.AtMs) : (short)0;
    }
}
