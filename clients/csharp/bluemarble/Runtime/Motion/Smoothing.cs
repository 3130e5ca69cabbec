// Turns a figure's predicted positions into positions for drawing, which never leap.
//
// Each `Figure` has one. News about a turn comes late, so the prediction jumps. The figure keeps that jump as an error,
// which fades. The server repeats this rule when it looks back for a shot.
using System;

namespace BlueMarble
{
    internal sealed class Smoothing
    {
        // An error shrinks to 37 % in this time.
        private const double FadeMs = 120;
        // A game may pump more often than it moves its player.
        private const double StepMs = 80;

        private bool _hasPoint;
        private TilePoint _point;
        private TilePoint _velocity;
        // The drawn position minus `_point`.
        private TilePoint _error;
        private double _atMs;
        private double _movedAtMs = double.NegativeInfinity;

        public TilePoint Drawn => Plus(_point, _error, 1);

        public TilePoint Facing { get; private set; } = new TilePoint(0, 1);

        public bool IsMoving { get; private set; }

        /// <summary>A jump that takes over a second at `speed`, or at the figure's own, is a teleport. It shows at once.</summary>
        public void Follow(TilePoint point, TilePoint velocity, double speed, double nowMs)
        {
            if (_hasPoint) _error = ErrorAfter(Plus(point, _point, -1), nowMs - _atMs, Math.Max(speed, velocity.Length));
            IsMoving = Face(velocity);
            _hasPoint = true;
            _point = point;
            _velocity = velocity;
            _atMs = nowMs;
        }

        /// <summary>The player's own figure is exact. Its steps say where it faces.</summary>
        public void Step(TilePoint point, double nowMs)
        {
            if (_hasPoint && Face(Plus(point, _point, -1))) _movedAtMs = nowMs;
            IsMoving = nowMs - _movedAtMs < StepMs;
            _hasPoint = true;
            _point = point;
        }

        private static TilePoint Plus(TilePoint one, TilePoint other, double times) => new TilePoint(one.X + other.X * times, one.Y + other.Y * times);

        private bool Face(TilePoint way)
        {
            double length = way.Length;
            if (length > 0) Facing = new TilePoint(way.X / length, way.Y / length);
            return length > 0;
        }

        private TilePoint ErrorAfter(TilePoint moved, double elapsedMs, double speed)
        {
            double lastSpeed = _velocity.Length;
            // The figure may have stopped between two frames, at a wall or at the end of its way.
            double seconds = lastSpeed == 0 ? 0 : (moved.X * _velocity.X + moved.Y * _velocity.Y) / (lastSpeed * lastSpeed);
            TilePoint jump = Plus(moved, _velocity, -Math.Max(0, Math.Min(seconds, elapsedMs / 1000)));
            if (jump.Length > Math.Max(speed, lastSpeed)) return default(TilePoint);
            return Plus(default(TilePoint), Plus(_error, jump, -1), Math.Exp(-elapsedMs / FadeMs));
        }
    }
}
