// Places on Earth, and metres around one of them for a scene.
//
// A float can't hold a place on Earth to a metre. So a scene chooses an origin, and converts with `Offset` and `MetresTo`.
using System;
using System.Globalization;

namespace BlueMarble
{
    /// <summary>WGS84 latitude and longitude, in units of 1e-7 degree (11 mm). A flat map has its middle at <c>default(Place)</c>.</summary>
    public struct Place : IEquatable<Place>
    {
        internal const int LatMax = 900000000;
        internal const long HalfTurn = 1800000000;
        // A level lies 200 km above its plot, so a place itself says whether its height counts.
        internal const int LevelUp = 20000000;
        internal const int LevelUpSpan = 1000000;
        private const int FlatUpMax = 10000000;
        private const double RadiansPerUnit = Math.PI / HalfTurn;
        internal const double MetresPerUnit = 6371008.771 * RadiansPerUnit;

        /// <summary>Throws an <see cref="ArgumentOutOfRangeException"/> for a place that isn't on Earth.</summary>
        public Place(long lat, long lon) : this(lat, lon, 0)
        {
        }

        /// <summary>It keeps <paramref name="up"/> only for a place on a level.</summary>
        public Place(long lat, long lon, long up)
        {
            if (!IsOnEarth(lat, lon)) throw new ArgumentOutOfRangeException(nameof(lat), "A place has a latitude within 90 degrees and a longitude within 180, in units of 1e-7 degree.");
            Lat = (int)lat;
            Lon = (int)lon;
            Up = up > FlatUpMax ? ClampedUp(up) : 0;
        }

        /// <summary>North of the equator.</summary>
        public int Lat { get; }

        /// <summary>East of Greenwich.</summary>
        public int Lon { get; }

        /// <summary>On a level, the height as the world stores it. <see cref="PlayerMap.LevelPointOf"/> converts it. Elsewhere it's 0.</summary>
        public int Up { get; }

        /// <summary>Whether the place is on a level.</summary>
        public bool HasHeight => Up != 0;

        /// <summary>Paris is <c>FromDegrees(48.8566, 2.3522)</c>.</summary>
        public static Place FromDegrees(double lat, double lon) => new Place(Round(lat * 1e7), Round(lon * 1e7));

        /// <summary>Reads <c>{"lat":…,"lon":…}</c>, and <c>up</c> on a level. Generated code uses it.</summary>
        public static Place FromJson(JsonValue value) => Wrapped(value["lat"].AsLong, value["lon"].AsLong, value["up"].AsLong);

        /// <summary>The place as calls take it.</summary>
        public JsonValue ToJson() => JsonValue.Object().With("lat", Lat).With("lon", Lon).WithOptional("up", HasHeight ? (JsonValue)Up : null);

        /// <summary>The place that many metres east and north of this one. It's the inverse of <see cref="MetresTo"/>.</summary>
        public Place Offset(double east, double north) =>
            Wrapped(Lat + Round(north / MetresPerUnit), Lon + Round(east / (MetresPerUnit * Math.Max(Cosine(Lat), 1e-9))), Up);

        /// <summary>Where the other place lies on a flat map around this one. Good for some kilometres, and not at the poles.</summary>
        public Metres MetresTo(Place other) => new Metres(NormalLon((long)other.Lon - Lon) * MetresPerUnit * Cosine(Lat), ((long)other.Lat - Lat) * MetresPerUnit);

        /// <summary>The straight distance in metres, as the world measures it. On a level, it counts the height.</summary>
        public double DistanceTo(Place other)
        {
            double ofLat = Math.Sin(((long)other.Lat - Lat) * RadiansPerUnit / 2);
            double ofLon = Math.Sin(NormalLon((long)other.Lon - Lon) * RadiansPerUnit / 2);
            double flat = 2 * MetresPerUnit / RadiansPerUnit * Math.Sqrt(ofLat * ofLat + Cosine(Lat) * Cosine(other.Lat) * ofLon * ofLon);
            double climb = (other.Up - Up) / 100.0;
            return climb == 0 ? flat : Math.Sqrt(flat * flat + climb * climb);
        }

        /// <inheritdoc/>
        public bool Equals(Place other) => Lat == other.Lat && Lon == other.Lon && Up == other.Up;

        /// <inheritdoc/>
        public override bool Equals(object other) => other is Place && Equals((Place)other);

        /// <inheritdoc/>
        public override int GetHashCode() => unchecked(Lat * 31 + Lon + Up * 961);

        /// <summary>In degrees.</summary>
        public override string ToString() => string.Format(CultureInfo.InvariantCulture, "{0:F7}, {1:F7}", Lat / 1e7, Lon / 1e7);

        /// <summary>Whether both are the same place.</summary>
        public static bool operator ==(Place one, Place other) => one.Equals(other);

        /// <summary>Whether the places differ.</summary>
        public static bool operator !=(Place one, Place other) => !one.Equals(other);

        internal static bool IsOnEarth(long lat, long lon) => lat >= -LatMax && lat <= LatMax && lon >= -HalfTurn && lon <= HalfTurn;

        /// <summary>Latitude ends at the poles, and longitude goes round.</summary>
        internal static Place Wrapped(long lat, long lon, long up = 0) => new Place(Math.Max(-LatMax, Math.Min(LatMax, lat)), NormalLon(lon), up);

        /// <summary>The same place on a level, at the nearest height that a level can have.</summary>
        internal Place WithUp(long up) => new Place(Lat, Lon, ClampedUp(up));

        internal static long NormalLon(long lon) => (lon % (2 * HalfTurn) + 3 * HalfTurn) % (2 * HalfTurn) - HalfTurn;

        internal static int ClampedUp(long up) => (int)Math.Max(LevelUp - LevelUpSpan, Math.Min(LevelUp + LevelUpSpan, up));

        internal static double Cosine(int lat) => Math.Cos(lat * RadiansPerUnit);

        /// <summary>Halves go up, as in the protocol. `Math.Round` takes them to the even number.</summary>
        internal static long Round(double number) => (long)Math.Floor(number + 0.5);
    }

    /// <summary>Metres east and north, or metres a second. A level has other axes: use <see cref="LevelPoint"/> there.</summary>
    public struct Metres
    {
        internal Metres(double east, double north)
        {
            East = (float)east;
            North = (float)north;
        }

        /// <summary>X in Unity and Godot.</summary>
        public float East { get; }

        /// <summary>Z in Unity, and minus Z in Godot.</summary>
        public float North { get; }
    }
}
