// Two players in the example valley, in a real world: one jumps and tries to fly, and the other watches.
//
// test/processes/csharp/csharp-levels.test.ts compiles it with the types of test/support/surveyed-valley.ts.
using System;
using System.Diagnostics;
using System.Linq;
using System.Threading.Tasks;
using BlueMarble;

internal static class Valley
{
    private static double _patienceMs;

    private static void Main(string[] words)
    {
        _patienceMs = double.Parse(words[1]);
        using (Client ann = NewClient(words[0]), bob = NewClient(words[0])) Client.Run(() => Play(ann, bob), ann, bob);
    }

    private static Client NewClient(string gateway) => new Client(new ClientOptions { Device = new MemoryDeviceStore() }, gateway);

    private static async Task Play(Client ann, Client bob)
    {
        foreach (Client client in new[] { ann, bob })
        {
            (await client.EnterAsync(client == ann ? "ann" : "bob", "correct horse")).OrThrow();
            (await client.Position.EnterMapAsync()).OrThrow();
        }
        PlayerMap map = ann.Position.Map;
        LevelPoint start = ann.Position.LevelPoint.Value;
        Place standsAt = (await new Game.World(ann).Survey.WhereAsync()).OrThrow();
        Console.WriteLine("rules see the same point: " + (map.LevelPointOf(standsAt).ToString() == start.ToString()));

        await Until(() => bob.Position.Figures.Find(ann.Player) != null && bob.Position.Things.Any(thing => thing.LevelPoint.Y > 4));
        Console.WriteLine("bob sees ann, and a thing in the tower");

        Figure drawn = bob.Position.Figures.Find(ann.Player);
        Stopwatch clock = Stopwatch.StartNew();
        await Until(() =>
        {
            double seconds = clock.Elapsed.TotalSeconds % 1.5;
            double above = Math.Sqrt(2 * map.Body.Gravity * map.Body.Jump) * seconds - map.Body.Gravity * seconds * seconds / 2;
            ann.Position.MoveTo(LevelPoint.FromGltf(start.GltfX, start.Y + Math.Max(0, above), start.Z));
            return drawn.LevelPoint.Y > start.Y + 0.6;
        });
        Console.WriteLine("bob sees ann jump");

        Correction? correction = null;
        ann.Position.Corrected += heard => correction = heard;
        ann.Position.MoveTo(LevelPoint.FromGltf(start.GltfX, start.Y + 8, start.Z));
        await Until(() => correction != null);
        Console.WriteLine("ann is put back: " + (ann.Position.LevelPoint.Value.Y == correction.Value.LevelPoint.Y && correction.Value.LevelPoint.Y < start.Y + 2));
    }

    private static async Task Until(Func<bool> holds)
    {
        for (Stopwatch clock = Stopwatch.StartNew(); !holds(); await Task.Delay(10))
        {
            if (clock.Elapsed.TotalMilliseconds > _patienceMs) throw new Exception("waited in vain");
        }
    }
}
