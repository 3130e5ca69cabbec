// Says where a figure faces, and whether it moves.
//
// Each `Figure` has one.
namespace BlueMarble
{
    internal sealed class Heading
    {
        // A game may pump more often than it moves its player.
        private const double StepMs = 80;

        private TilePoint? _point;
        private double _movedAtMs = double.NegativeInfinity;

        public TilePoint Facing { get; private set; } = new TilePoint(0, 1);

        public bool IsMoving { get; private set; }

        /// <summary>Another figure faces where its prediction goes.</summary>
        public void Follow(TilePoint velocity) => IsMoving = Face(velocity);

        /// <summary>The player's own steps say where their figure faces.</summary>
        public void Step(TilePoint point, double nowMs)
        {
            if (_point != null && Face(new TilePoint(point.X - _point.Value.X, point.Y - _point.Value.Y))) _movedAtMs = nowMs;
            IsMoving = nowMs - _movedAtMs < StepMs;
            _point = point;
        }

        private bool Face(TilePoint way)
        {
            double length = way.Length;
            if (length > 0) Facing = new TilePoint(way.X / length, way.Y / length);
            return length > 0;
        }
    }
}
