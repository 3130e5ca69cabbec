// Positions on a level, and the measures of its players.
//
// Unity's importers, glTFast and UnityGLTF, mirror a glTF file's X axis. Godot keeps it. So a point has no plain `X`, which
// would compile in both engines and be wrong in one. It converts to and from each engine's `Vector3` by itself.
using System;
using System.Globalization;

namespace BlueMarble
{
    /// <summary>
    /// A position, direction or velocity on a level, in metres, with Y up. In Unity and Godot, use it as a <c>Vector3</c>: the
    /// conversion mirrors X where the engine does.
    /// </summary>
    public struct LevelPoint
    {
        // A level lies within this many metres of its origin.
        private const double SideMetresMax = 2048;

        private LevelPoint(double gltfX, double y, double z)
        {
            GltfX = gltfX;
            Y = y;
            Z = z;
        }

        /// <summary>X as the level's file, the world's rules and Godot have it.</summary>
        public double GltfX { get; }

        /// <summary>X as Unity has it, which is minus <see cref="GltfX"/>.</summary>
        public double UnityX => 0 - GltfX;

        /// <summary>The height. For a player or a creature, it's that of the feet.</summary>
        public double Y { get; }

        /// <summary>Z is the same in all engines.</summary>
        public double Z { get; }

        internal bool IsOnLevel => IsWithin(SideMetresMax);

        /// <summary>Takes the numbers of the level's file, of the world's rules, or of Godot.</summary>
        public static LevelPoint FromGltf(double x, double y, double z) => new LevelPoint(x, y, z);

        /// <summary>Takes the numbers of a Unity scene.</summary>
        public static LevelPoint FromUnity(double x, double y, double z) => new LevelPoint(0 - x, y, z);

#if UNITY_5_3_OR_NEWER
        /// <summary>Mirrors X, as Unity's importers do with the level.</summary>
        public static implicit operator LevelPoint(UnityEngine.Vector3 vector) => FromUnity(vector.x, vector.y, vector.z);

        /// <summary>Mirrors X, as Unity's importers do with the level.</summary>
        public static implicit operator UnityEngine.Vector3(LevelPoint point) => new UnityEngine.Vector3((float)point.UnityX, (float)point.Y, (float)point.Z);
#elif GODOT
        /// <summary>Godot has the axes of glTF.</summary>
        public static implicit operator LevelPoint(Godot.Vector3 vector) => FromGltf(vector.X, vector.Y, vector.Z);

        /// <summary>Godot has the axes of glTF.</summary>
        public static implicit operator Godot.Vector3(LevelPoint point) => new Godot.Vector3((float)point.GltfX, (float)point.Y, (float)point.Z);
#endif

        /// <summary>The numbers of the level's file, for a log.</summary>
        public override string ToString() => string.Format(CultureInfo.InvariantCulture, "{0:F2}, {1:F2}, {2:F2}", GltfX, Y, Z);

        internal LevelPoint Checked(double metresMax)
        {
            if (IsWithin(metresMax)) return this;
            throw new ArgumentOutOfRangeException("point", "A point on a level needs three numbers in metres, but has " + ToString() + ".");
        }

        private bool IsWithin(double metres) => Math.Abs(GltfX) <= metres && Math.Abs(Y) <= metres && Math.Abs(Z) <= metres;
    }

    /// <summary>How a player may move on a level. A swimmer floats only inside objects of the type <c>water</c>.</summary>
    public enum LevelMovement { Walk, Swim, Fly }

    /// <summary>The measures by which the world checks a player's steps. Give your character controller the same ones.</summary>
    public struct LevelBody
    {
        internal LevelBody(JsonValue body)
        {
            Radius = (float)body["radius"].AsDouble;
            Height = (float)body["height"].AsDouble;
            Step = (float)body["step"].AsDouble;
            Slope = (float)body["slope"].AsDouble;
            Jump = (float)body["jump"].AsDouble;
            Gravity = (float)body["gravity"].AsDouble;
        }

        /// <summary>In metres.</summary>
        public float Radius { get; }

        /// <summary>In metres.</summary>
        public float Height { get; }

        /// <summary>The highest step that a player walks up, in metres.</summary>
        public float Step { get; }

        /// <summary>The steepest slope that a player walks up, in degrees.</summary>
        public float Slope { get; }

        /// <summary>How high a player jumps, in metres.</summary>
        public float Jump { get; }

        /// <summary>In metres per second squared.</summary>
        public float Gravity { get; }
    }
}
