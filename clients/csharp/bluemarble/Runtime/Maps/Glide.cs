// Carries the own player along a straight line for a moment: in a dash, or after a shove.
//
// `MapStay` has one while it lasts.
namespace BlueMarble
{
    internal struct Glide
    {
        public const double MsMax = 1000;

        public Place From;
        public Place To;
        public double SinceMs;
        public double OverMs;
        // A dash makes steps. After a shove the world has the player at `To` already, and only the screen follows.
        public bool IsDash;

        public bool IsOver(double nowMs) => nowMs >= SinceMs + OverMs;

        public Place At(double nowMs)
        {
            if (IsOver(nowMs)) return To;
            double share = (nowMs - SinceMs) / OverMs;
            return new Place(From.Lat + (long)(((long)To.Lat - From.Lat) * share), From.Lon + (long)(((long)To.Lon - From.Lon) * share), From.Up + (long)((To.Up - From.Up) * share));
        }
    }
}
