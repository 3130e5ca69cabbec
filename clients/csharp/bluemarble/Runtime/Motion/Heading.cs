// Says where a figure faces, and whether it moves.
//
// Each `Figure` has one.
namespace BlueMarble
{
    internal sealed class Heading
    {
        // A game may pump more often than it moves its player.
        private const double StepMs = 80;
        // Physics lets a standing body tremble. No step on tiles is this short.
        private const double Tremor = 1e-4;

        private TilePoint? _point;
        private double _movedAtMs = double.NegativeInfinity;

        public TilePoint Facing { get; private set; } = new TilePoint(0, 1);

        public bool IsMoving { get; private set; }

        /// <summary>Another figure faces where its prediction goes.</summary>
        public void Follow(TilePoint velocity) => IsMoving = Face(velocity, 0);

        /// <summary>The player's own steps say where their figure faces.</summary>
        public void Step(TilePoint point, double nowMs)
        {
            if (_point != null && Face(new TilePoint(point.X - _point.Value.X, point.Y - _point.Value.Y), Tremor)) _movedAtMs = nowMs;
            IsMoving = nowMs - _movedAtMs < StepMs;
            _point = point;
        }

        private bool Face(TilePoint way, double shortest)
        {
            double length = way.Length;
            if (length > shortest) Facing = new TilePoint(way.X / length, way.Y / length);
            return length > shortest;
        }
    }
}
