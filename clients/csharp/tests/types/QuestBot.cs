// Plays `examples/quest` through generated types: it equips a dagger, takes a portal, kills slimes and picks up loot.
//
// `test/processes/quest/quest-outsiders.test.ts` generates the types, runs this with a gateway's address, and compares the lines.
using System;
using System.Diagnostics;
using System.Linq;
using System.Threading.Tasks;
using BlueMarble;
using Game;

internal sealed class QuestBot
{
    private const int PatienceMs = 120000;
    private const int FrameMs = 30;

    private readonly Client _client;
    private readonly World _world;

    private QuestBot(Client client)
    {
        _client = client;
        _world = new World(client);
    }

    private static void Main(string[] words)
    {
        using (var client = new Client(new ClientOptions { DeadlineMs = PatienceMs, UnavailableMs = PatienceMs }, words[0]))
        {
            Client.Run(() => new QuestBot(client).Play(), client);
        }
    }

    private async Task Play()
    {
        (await _client.EnterAsync("sharp", "long enough")).OrThrow();
        (await _client.Position.EnterMapAsync()).OrThrow();
        Console.WriteLine("entered {0} at {1}", _client.Position.Map.Name, _client.Position.Point);
        _client.Position.Corrected += correction => Console.WriteLine("corrected " + correction.Reason);

        long dagger = (await Mine()).Items.Single(item => item.Kind == "dagger").Id;
        (await _world.Heroes.EquipAsync(dagger)).OrThrow();
        Console.WriteLine("equipped " + (await Mine()).Items.Single(item => item.Id == dagger).Slot);

        Thing portal = await Find(thing => thing.Of == Places.SceneryRow.Table && Places.SceneryRow.FromJson(thing.Row).Kind == "portal");
        do await WalkTo(portal);
        while ((await _world.Places.TravelAsync(portal.Key.AsLong)).Refusal == Places.TravelRefusal.TooFar);
        await Until("the meadow", () => _client.Position.Map?.Name == "meadow");
        Console.WriteLine("arrived at " + _client.Position.Point);

        // A slime may drop nothing.
        Thing drop;
        do await KillSlime();
        while ((drop = Nearest(thing => thing.Of == Field.DropsRow.Table)) == null);
        await Pick(drop);
    }

    private async Task KillSlime()
    {
        Thing slime = await Find(thing => thing.Of == Field.MonstersRow.Table && Field.MonstersRow.FromJson(thing.Row).Kind == "slime");
        while (true)
        {
            await WalkTo(slime);
            var blow = await _world.Field.AttackAsync(monster: slime.Key.AsLong, skill: Field.AttackSkill.Strike);
            if (blow.Refusal == Field.AttackRefusal.None && blow.OrThrow().Hp == 0) break;
            await Task.Delay(200);
        }
        await Until("the slime's end", () => _client.Position.Things.Find(slime.Number) == null);
    }

    private async Task Pick(Thing drop)
    {
        long before = Worth(await Mine());
        long count = Field.DropsRow.FromJson(drop.Row).Count;
        do await WalkTo(drop);
        while ((await _world.Field.PickAsync(drop.Key.AsLong)).Refusal == Field.PickRefusal.TooFar);
        await Until("the drop's end", () => _client.Position.Things.Find(drop.Number) == null);
        Console.WriteLine("the loot is in the bag " + (Worth(await Mine()) == before + count));
    }

    private async Task<Holdings.MineValue> Mine() => (await _world.Holdings.MineAsync()).OrThrow();

    /// <summary>Counts coins, items and the pieces of stacks alike.</summary>
    private static long Worth(Holdings.MineValue mine) => mine.Gold + mine.Items.Count + mine.Stacks.Sum(stack => stack.Count);

    /// <summary>Walks straight at the thing, and slides along what is in the way.</summary>
    private Task WalkTo(Thing thing)
    {
        Stopwatch frame = Stopwatch.StartNew();
        return Until("the way to " + thing.Of, () =>
        {
            TilePoint here = _client.Position.Point.Value;
            if (DistanceTo(thing) < 1) return true;
            _client.Position.Walk(thing.Point.X - here.X, thing.Point.Y - here.Y, Math.Min(frame.Elapsed.TotalMilliseconds, 200));
            frame.Restart();
            return false;
        });
    }

    private double DistanceTo(Thing thing)
    {
        TilePoint here = _client.Position.Point.Value;
        return Math.Sqrt(Math.Pow(thing.Point.X - here.X, 2) + Math.Pow(thing.Point.Y - here.Y, 2));
    }

    private Thing Nearest(Func<Thing, bool> fits) => _client.Position.Things.Where(fits).OrderBy(DistanceTo).FirstOrDefault();

    private async Task<Thing> Find(Func<Thing, bool> fits)
    {
        await Until("a thing in sight", () => Nearest(fits) != null);
        return Nearest(fits);
    }

    private static async Task Until(string what, Func<bool> isDone)
    {
        Stopwatch waited = Stopwatch.StartNew();
        do
        {
            if (waited.ElapsedMilliseconds > PatienceMs) throw new TimeoutException("The bot waited in vain for " + what + ".");
            await Task.Delay(FrameMs);
        }
        while (!isDone());
    }
}
