// Stands in for the few types of Unity that the library, the sample and the manual use. They have Unity's names and signatures.
//
// Members of `Stage` aren't Unity's: `PlayWalk` sets the keys there, and reads the scene and the log.
using System.Collections.Generic;

namespace UnityEngine
{
    public enum PrimitiveType { Sphere, Capsule, Cylinder, Cube }

    public enum KeyCode { Space = 32 }

    public enum RuntimePlatform { WebGLPlayer = 17 }

    public struct Vector3
    {
        public float x, y, z;

        public Vector3(float x, float y, float z)
        {
            this.x = x;
            this.y = y;
            this.z = z;
        }

        public static Vector3 operator +(Vector3 a, Vector3 b) => new Vector3(a.x + b.x, a.y + b.y, a.z + b.z);

        public static bool operator ==(Vector3 a, Vector3 b) => a.Equals(b);

        public static bool operator !=(Vector3 a, Vector3 b) => !a.Equals(b);

        public static Vector3 ClampMagnitude(Vector3 vector, float maxLength) =>
            vector * Mathf.Min(1, maxLength / Mathf.Sqrt(vector.x * vector.x + vector.y * vector.y + vector.z * vector.z));

        public override bool Equals(object other) => base.Equals(other);

        public override int GetHashCode() => base.GetHashCode();

        public static Vector3 operator *(Vector3 a, float d) => new Vector3(a.x * d, a.y * d, a.z * d);
    }

    public class Object
    {
        public static void Destroy(Object obj) => Stage.Current.Objects.Remove(obj as GameObject);
    }

    public class Transform
    {
        public Vector3 position { get; set; }

        public void SetParent(Transform parent, bool worldPositionStays)
        {
        }
    }

    public sealed class GameObject : Object
    {
        public string name { get; set; }

        public Transform transform { get; } = new Transform();

        public static GameObject CreatePrimitive(PrimitiveType type)
        {
            var made = new GameObject { name = type.ToString() };
            Stage.Current.Objects.Add(made);
            return made;
        }
    }

    public class MonoBehaviour : Object
    {
        public Transform transform { get; } = new Transform();
    }

    public class CharacterController : MonoBehaviour
    {
        public bool isGrounded => true;

        public void Move(Vector3 motion) => transform.position += motion;
    }

    public static class Physics
    {
        public static void SyncTransforms()
        {
        }
    }

    public static class Mathf
    {
        public static float Min(float a, float b) => System.Math.Min(a, b);

        public static float Sqrt(float f) => (float)System.Math.Sqrt(f);
    }

    public static class Application
    {
        public static bool runInBackground { get; set; }

        public static string companyName => "Größe";

        public static string productName => "Game";

        public static RuntimePlatform platform => RuntimePlatform.WebGLPlayer;
    }

    public static class Debug
    {
        public static void Log(object message) => Stage.Current.Log.Add(message.ToString());
    }

    public static class Input
    {
        public static float GetAxis(string axisName) => Stage.Current.Axes[axisName];

        public static bool GetKeyDown(KeyCode key) => Stage.Current.Pressed.Remove(key);
    }

    public static class Time
    {
        public static float deltaTime => Stage.Current.FrameSeconds;
    }

    public static class Random
    {
        private static readonly System.Random Chance = new System.Random();

        public static int Range(int minInclusive, int maxExclusive) => Chance.Next(minInclusive, maxExclusive);
    }

    public static class PlayerPrefs
    {
        private static readonly Dictionary<string, string> Texts = new Dictionary<string, string>();

        public static string GetString(string key) => Texts.TryGetValue(key, out string text) ? text : "";

        public static void DeleteAll() => Texts.Clear();

        public static void SetString(string key, string value) => Texts[key] = value;

        public static void Save()
        {
        }
    }

    /// <summary>One running game.</summary>
    public sealed class Stage
    {
        public static Stage Current;

        public readonly List<GameObject> Objects = new List<GameObject>();
        public readonly List<string> Log = new List<string>();
        public readonly HashSet<KeyCode> Pressed = new HashSet<KeyCode>();
        public readonly Dictionary<string, float> Axes = new Dictionary<string, float> { { "Horizontal", 0 }, { "Vertical", 0 } };
        public float FrameSeconds;
    }
}
