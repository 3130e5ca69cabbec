// The part of `PlayerMap` for levels, with everything measured in metres.
//
// The client has no triangles: the game's physics moves the player. docs/reference/motion.md has the conversions.
using System;

namespace BlueMarble
{
    public sealed partial class PlayerMap
    {
        internal const int LevelUnitsPerMetre = 90;

        /// <summary>Whether this map is a level. Methods that need tiles, such as <see cref="CanStep"/>, throw there.</summary>
        public bool IsLevel { get; }

        /// <summary>On a level, the measures by which the world checks steps.</summary>
        public LevelBody Body { get; private set; }

        /// <summary>On a level, how the player may move now.</summary>
        public LevelMovement Movement { get; private set; }

        /// <summary>The client knows no walls of a level, so this is null there.</summary>
        internal PlayerMap Walls => IsLevel ? null : this;

        /// <summary>Converts a place on this level, such as in a call's result, to metres.</summary>
        public LevelPoint LevelPointOf(Place place)
        {
            NeedLevel();
            if (!place.HasHeight) throw new ArgumentException("This place has no height, so it isn't on the level \"" + Name + "\". Keep its Up.", nameof(place));
            return PointOnLevel(place);
        }

        /// <summary>Converts a point on this level to a place, such as for a call's arguments.</summary>
        public Place PlaceOf(LevelPoint point)
        {
            NeedLevel();
            point.Checked(Place.LevelUpSpan / 100);
            return Lines.PlaceOf(new TilePoint(point.GltfX, point.Z)).WithUp(Place.LevelUp + Place.Round(point.Y * 100));
        }

        internal static bool NamesLevel(JsonValue news) => news["body"].Kind == JsonKind.Object;

        /// <summary>It's zero for a place without a height, and on tiles.</summary>
        internal LevelPoint PointOnLevel(Place place)
        {
            TilePoint above = Lines.PointOf(place);
            return IsLevel && place.HasHeight ? LevelPoint.FromGltf(above.X, (place.Up - Place.LevelUp) / 100.0, above.Y) : default(LevelPoint);
        }

        internal LevelPoint VelocityOnLevel(Track track)
        {
            TilePoint above = VelocityOf(track);
            return IsLevel ? LevelPoint.FromGltf(above.X, track.Rise / 100.0, above.Y) : default(LevelPoint);
        }

        internal void NeedLevel()
        {
            if (!IsLevel) throw new InvalidOperationException("\"" + Name + "\" has tiles, so pass tiles and no LevelPoint. Map.IsLevel tells them apart.");
        }

        internal void NeedTiles()
        {
            if (IsLevel) throw new InvalidOperationException("\"" + Name + "\" is a level, and has no tiles. Use your game's physics there, and call Position.MoveTo with the player's feet.");
        }

        private void HeardOfLevel(JsonValue news)
        {
            string movement = news["movement"].AsString;
            Body = new LevelBody(news["body"]);
            Movement = movement == "fly" ? LevelMovement.Fly : movement == "swim" ? LevelMovement.Swim : LevelMovement.Walk;
        }
    }
}
