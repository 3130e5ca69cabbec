// Turns a game's frames into steps that the server accepts: within the player's speed, and along walls.
//
// `Position.Walk` calls it.
// Invariant: however often a game calls, the steps never use more time than has passed, plus `FrameMsMax` once.
using System;

namespace BlueMarble
{
    internal sealed class Gait
    {
        // A longer frame counts as this long, so that a player doesn't leap when a paused game wakes up.
        private const double FrameMsMax = 500;
        // The server checks steps more strictly on a map with dashes.
        private const double StrideMsMax = 100;

        private double _spareMs = FrameMsMax;
        private double _spareAtMs;
        // Places are whole units. These fractions carry over to the next frame, so that the frame rate doesn't matter.
        private double _restX;
        private double _restY;

        /// <summary>Returns where the frame ends. A direction that is shorter than 1 walks more slowly.</summary>
        public Place Walk(PlayerMap map, Place from, TilePoint direction, double elapsedMs, double nowMs)
        {
            double units = Take(map, elapsedMs, nowMs) / Math.Max(1, direction.Length);
            double x = direction.X * units;
            double y = direction.Y * units;
            // A long frame slides in parts of half a tile, so that it ends where short frames would.
            double parts = Math.Ceiling(2 * Math.Max(Math.Abs(x), Math.Abs(y)) / map.Lines.UnitsPerTile);
            Place place = from;
            for (int part = 0; part < parts; part++)
            {
                _restX += x / parts;
                _restY += y / parts;
                long east = (long)_restX;
                long south = (long)_restY;
                _restX -= east;
                _restY -= south;
                place = map.SlideBetween(place, Place.Wrapped(place.Lat - south, place.Lon + east));
            }
            return place;
        }

        // Returns how many units the player may walk in this frame.
        private double Take(PlayerMap map, double elapsedMs, double nowMs)
        {
            double spareMs = Math.Min(map.HasDashes ? StrideMsMax : FrameMsMax, _spareMs + nowMs - _spareAtMs);
            double ms = Math.Max(0, Math.Min(elapsedMs, spareMs));
            _spareMs = spareMs - ms;
            _spareAtMs = nowMs;
            return map.MetresPerSecondAt(nowMs) * map.UnitsPerMetre * ms / 1000;
        }
    }
}
