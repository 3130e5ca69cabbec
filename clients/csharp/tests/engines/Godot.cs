// Stands in for the few types of Godot 4 that the library and the manual use. They have Godot's names and signatures.
using System;
using System.IO;

namespace Godot
{
    public struct Vector3
    {
        public float X, Y, Z;

        public Vector3(float x, float y, float z)
        {
            X = x;
            Y = y;
            Z = z;
        }
    }

    public class Node
    {
        public virtual void _Ready()
        {
        }

        public virtual void _Process(double delta)
        {
        }

        public virtual void _ExitTree()
        {
        }
    }

    public static class GD
    {
        public static void Print(string what) => Console.WriteLine(what);
    }

    public static class OS
    {
        public static string GetName() => "Linux";
    }

    public static class ProjectSettings
    {
        // The player's folder is that of the program, which the test removes.
        public static string GlobalizePath(string path) => Path.Combine(AppContext.BaseDirectory, path.Replace("user://", ""));
    }
}
