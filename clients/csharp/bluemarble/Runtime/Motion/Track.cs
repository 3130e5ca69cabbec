// Dead reckoning: where somebody is by now who went that way, so that a steady walk needs no messages.
//
// docs/reference/motion.md has the rule. Client and region come to the same unit.
using System;

namespace BlueMarble
{
    /// <summary>A place at a time, and a velocity in units a second.</summary>
    internal struct Track
    {
        // A region predicts a faster player to stand.
        public const double MetresPerSecondMax = 15;

        public Place Place;
        public short North;
        public short East;
        // In centimetres a second. It's 0 unless the place is on a level.
        public short Rise;
        // Another player's rise or fall ends after this many centimetres.
        public ushort? RiseCm;
        public double AtMs;

        public bool IsMoving => North != 0 || East != 0 || Rise != 0;

        public Metres Velocity => new Metres(East * Place.MetresPerUnit * Place.Cosine(Place.Lat), North * Place.MetresPerUnit);

        /// <summary>In metres per second.</summary>
        public double Speed
        {
            get
            {
                double onGround = East * Place.Cosine(Place.Lat);
                double flat = Math.Sqrt((double)North * North + onGround * onGround) * Place.MetresPerUnit;
                return Rise == 0 ? flat : Math.Sqrt(flat * flat + Rise * (double)Rise / 10000);
            }
        }

        public static Track Standing(Place place, double atMs) => new Track { Place = place, AtMs = atMs };

        /// <summary>At `to`, with the velocity on the ground that led there from `from`, if a region believes it.</summary>
        public static Track Between(Track from, Track to)
        {
            double ms = to.AtMs - from.AtMs;
            if (ms <= 0) return Standing(to.Place, to.AtMs);
            short north = PerSecond((long)to.Place.Lat - from.Place.Lat, ms);
            short east = PerSecond(Place.NormalLon((long)to.Place.Lon - from.Place.Lon), ms);
            var track = new Track { Place = to.Place, North = north, East = east, AtMs = to.AtMs };
            return track.Speed > MetresPerSecondMax ? Standing(to.Place, to.AtMs) : track;
        }

        public Place At(double nowMs) => After(nowMs - AtMs);

        public Place After(double ms)
        {
            if (!IsMoving) return Place;
            Place there = Place.Wrapped(Place.Lat + (long)Math.Floor(North * ms / 1000), Place.Lon + (long)Math.Floor(East * ms / 1000));
            if (East == 0) there = new Place(there.Lat, Place.Lon);
            return Place.HasHeight ? there.WithUp(Place.Up + RisenAfter(ms)) : there;
        }

        /// <summary>Has no `Rise` once the rise or fall has ended.</summary>
        public Track AsOf(double nowMs)
        {
            Track track = this;
            if (Math.Abs(RisenAfter(nowMs - AtMs)) == RiseCm) track.Rise = 0;
            return track;
        }

        private long RisenAfter(double ms)
        {
            long cm = (long)Math.Floor(Rise * ms / 1000);
            return RiseCm == null ? cm : Math.Max(-RiseCm.Value, Math.Min(RiseCm.Value, cm));
        }

        public static short PerSecond(double units, double ms) => (short)Place.Round(Math.Max(-short.MaxValue, Math.Min(short.MaxValue, units * 1000 / ms)));
    }

    /// <summary>
    /// Turns a region's time stamps into the client's time. The fastest message so far shows the most about the difference of two
    /// clocks, and every other one was on its way for longer (the clock filter of NTP).
    /// </summary>
    internal struct RemoteClock
    {
        private const int LateMsMax = 500;
        private const double DriftPpm = 500;

        private bool _isSet;
        private int _leastMs;
        private double _leastAtMs;

        public double LocalMs(uint stampMs, double nowMs)
        {
            // Stamps wrap at 32 bits.
            int differenceMs = unchecked((int)(long)(nowMs - stampMs));
            int lateMs = unchecked(differenceMs - _leastMs - (int)Math.Floor((nowMs - _leastAtMs) * DriftPpm / 1000000));
            if (_isSet && lateMs > 0 && lateMs <= LateMsMax) return nowMs - lateMs;
            // Faster than any before, or so late that its clock must have been set.
            _isSet = true;
            _leastMs = differenceMs;
            _leastAtMs = nowMs;
            return nowMs;
        }
    }
}
