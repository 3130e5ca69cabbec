// Remembers one figure's recent changes, and works out where the screen shows it.
//
// Each player and thing in sight has one. News about a turn comes late, so the prediction jumps. The figure keeps that jump
// as an error, which fades. The server runs the same rule when it looks back for a shot: src/wire/space/shown-past.ts.
// Invariant: the result depends on when news was sent, and not on when it arrived or when the game drew its frames.
using System;
using System.Collections.Generic;

namespace BlueMarble
{
    internal struct ShownPast
    {
        // A figure keeps its former way for this long after a change was sent. So that much jitter alters no screen.
        private const double HoldMs = 30;
        // An older error has faded.
        private const double PastMs = 1200;
        // An error shrinks to 37 % in this time.
        private const double FadeMs = 120;
        private const int ChangesMax = 64;
        // A change in each tick of 100 ms fits without garbage.
        private const int UsualChanges = 16;

        // It begins with the way before its changes, and is null until the first change.
        private List<Change> _changes;

        /// <summary>A very late change fades from its arrival, so that nothing leaps.</summary>
        public static double NotedAtMs(double sentAtMs, double arrivedAtMs) => Math.Max(sentAtMs, arrivedAtMs - HoldMs);

        public void Note(Way former, Way way, double atMs)
        {
            if (_changes == null) _changes = new List<Change>(UsualChanges) { new Change { Way = former } };
            _changes.Add(new Change { Way = way, AtMs = atMs });
            while (_changes.Count > ChangesMax || _changes[1].AtMs < atMs - PastMs) _changes.RemoveAt(0);
        }

        /// <summary>
        /// Returns null for a figure without changes. It jumps at once if it's farther off than a second of its own speed, or of
        /// this one. `walls` stop its predictions, because the news of a stop may be late.
        /// </summary>
        public Place? At(double nowMs, double metresPerSecond, PlayerMap walls)
        {
            if (_changes == null) return null;
            Way shown = _changes[0].Way;
            double north = 0, east = 0, above = 0;
            for (int index = 1; index < _changes.Count && _changes[index].AtMs <= nowMs; index++)
            {
                Way way = _changes[index].Way;
                double atMs = Math.Min(nowMs, _changes[index].AtMs + HoldMs);
                Place before = Predicted(shown, atMs, walls), after = Predicted(way, atMs, walls);
                bool isJump = before.DistanceTo(after) > Math.Max(metresPerSecond, Math.Max(shown.Track.Speed, way.Track.Speed));
                double left = LeftAfter(nowMs - atMs);
                north = isJump ? 0 : north + ((long)before.Lat - after.Lat) * left;
                east = isJump ? 0 : east + Place.NormalLon((long)before.Lon - after.Lon) * left;
                above = isJump ? 0 : above + (before.Up - after.Up) * left;
                shown = way;
            }
            Place place = Predicted(shown, nowMs, walls);
            return Place.Wrapped(place.Lat + Place.Round(north), place.Lon + Place.Round(east), place.HasHeight ? place.Up + Place.Round(above) : 0);
        }

        private static Place Predicted(Way way, double atMs, PlayerMap walls) => walls?.Reach(way.Track.Place, way.At(atMs)) ?? way.At(atMs);

        // Approximates `Math.Exp(-ms / FadeMs)`, whose last digits would depend on the machine.
        private static double LeftAfter(double ms)
        {
            double left = 1 / (1 + ms / FadeMs / 256);
            for (int squarings = 0; squarings < 8; squarings++) left *= left;
            return left;
        }

        private struct Change
        {
            public Way Way;
            public double AtMs;
        }
    }
}
