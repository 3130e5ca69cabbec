// Plays the sample twice in one real world, as Unity would: `Start` once, `Update` for each frame, and `OnDestroy`.
//
// It prints what each step has shown. A step that never comes ends it with the logs of both games.
using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Reflection;
using System.Threading;
using UnityEngine;

internal static class PlayWalk
{
    private static readonly List<Game> Games = new List<Game>();
    private static int _patienceMs;

    private static void Main(string[] words)
    {
        _patienceMs = int.Parse(words[1]);
        Game ann = new Game(words[0]), bob = new Game(words[0]);
        Until("both see a capsule", () => ann.Capsules.Count() == 1 && bob.Capsules.Count() == 1);

        ann.Stage.Axes["Vertical"] = 1;
        Until("ann's capsule walks north", () => bob.Capsules.Any(at => at.z > 2 && Math.Abs(at.x) < 0.1));
        ann.Stage.Axes["Vertical"] = 0;

        ann.Walk.transform.position += new Vector3(5000, 0, 0);
        Until("ann is put back", () => ann.Walk.transform.position.x < 100);

        // A gift that finds no leader isn't done, and a player presses again.
        while (!ann.Stage.Log.Last().StartsWith("You have"))
        {
            int lines = ann.Stage.Log.Count;
            ann.Stage.Pressed.Add(KeyCode.Space);
            Until(null, () => ann.Stage.Log.Count > lines);
        }
        Until(null, () => bob.Stage.Log.Last().StartsWith("Player"));
        Console.WriteLine(ann.Stage.Log.Last());
        Console.WriteLine(bob.Stage.Log.Last());

        Games.Remove(ann);
        ann.Send("OnDestroy");
        Until("no capsule is left", () => !ann.Capsules.Any() && !bob.Capsules.Any());
        bob.Send("OnDestroy");
    }

    private static void Until(string shown, Func<bool> holds)
    {
        Stopwatch waited = Stopwatch.StartNew(), frame = Stopwatch.StartNew();
        while (!holds())
        {
            if (waited.ElapsedMilliseconds > _patienceMs) throw new TimeoutException(shown + ": " + string.Join(" | ", Games.SelectMany(game => game.Stage.Log)));
            Thread.Sleep(16);
            foreach (Game game in Games) game.Stage.FrameSeconds = (float)frame.Elapsed.TotalSeconds;
            frame.Restart();
            foreach (Game game in Games) game.Send("Update");
        }
        if (shown != null) Console.WriteLine(shown);
    }

    private sealed class Game
    {
        public readonly Stage Stage = new Stage();
        public readonly Walk Walk;

        public Game(string gateway)
        {
            Walk = new Walk { gateways = new[] { gateway } };
            Games.Add(this);
            Send("Start");
        }

        public IEnumerable<Vector3> Capsules => Stage.Objects.Where(each => each.name == "Capsule").Select(each => each.transform.position);

        public void Send(string message)
        {
            Stage.Current = Stage;
            typeof(Walk).GetMethod(message, BindingFlags.Instance | BindingFlags.NonPublic).Invoke(Walk, null);
        }
    }
}
