// Plays `test/support/fort-world.ts` through generated types: three players build, share a chest and hide.
//
// `test/processes/csharp/csharp-building.test.ts` runs this with three gateways' addresses, and compares the lines.
using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading.Tasks;
using BlueMarble;
using Game;

internal sealed class FortPlayer : IDisposable
{
    private const int PatienceMs = 60000;
    private const int FrameMs = 30;
    private static readonly TilePoint Wall = new TilePoint(8002, 8000);

    private readonly Client _client;
    private readonly World _world;
    private readonly List<TilePoint> _changed = new List<TilePoint>();
    private readonly List<Correction> _corrections = new List<Correction>();
    private readonly SortedSet<string> _tablesEverSeen = new SortedSet<string>();
    private readonly HashSet<long> _playersEverSeen = new HashSet<long>();

    private FortPlayer(string gateway)
    {
        _client = new Client(new ClientOptions { DeadlineMs = PatienceMs, UnavailableMs = PatienceMs }, gateway);
        _world = new World(_client);
        Position.TilesChanged += change => _changed.AddRange(change.Changed);
        Position.Corrected += _corrections.Add;
        Position.ThingCame += thing => _tablesEverSeen.Add(thing.Of);
        Position.PlayerCame += other => _playersEverSeen.Add(other.Player);
    }

    private BlueMarble.Position Position => _client.Position;

    private Fort Calls => _world.Fort;

    private Fort.ChestsThing Chest => Position.Things.Select(Fort.ChestsThing.From).SingleOrDefault(chest => chest != null);

    private Fort.TrapsThing Trap => Position.Things.Select(Fort.TrapsThing.From).SingleOrDefault(trap => trap != null);

    public void Dispose() => _client.Dispose();

    private static void Main(string[] gateways)
    {
        using (FortPlayer ann = new FortPlayer(gateways[0]), bob = new FortPlayer(gateways[1]), eve = new FortPlayer(gateways[2]))
        {
            Client.Run(async () =>
            {
                await Task.WhenAll(ann.Enter("ann", "red"), bob.Enter("bob", "red"));
                await Build(ann, bob);
                await bob.RunIntoWall();
                await Share(ann, bob);
                await Hide(ann, bob, eve);
            }, ann._client, bob._client, eve._client);
        }
    }

    private static async Task Build(FortPlayer ann, FortPlayer bob)
    {
        Console.WriteLine("generated: {0}, {1}", bob.TileAt(Wall), bob.TileAt(new TilePoint(7990, 8000)));
        Console.WriteLine("poor: " + (await ann.Calls.BuildAsync(x: 8002, y: 8000)).Refusal);
        (await ann.Calls.ChopAsync()).OrThrow();
        Fort.BuildValue built = (await ann.Calls.BuildAsync(x: 8002, y: 8000)).OrThrow();
        Console.WriteLine("built: {0}, and has {1}", built.Kind, await ann.Goods());
        Fort.BuildRefusal again = (await ann.Calls.BuildAsync(x: 8002, y: 8000)).Refusal;
        Console.WriteLine("again: {0}, and has {1}", again, await ann.Goods());
        await Until("the changed tile", () => ann._changed.Count > 0 && bob._changed.Count > 0);
        Console.WriteLine("changed: {0} to {1}", bob._changed.Single(), bob.TileAt(Wall));
    }

    private async Task RunIntoWall()
    {
        var behind = new TilePoint(8003.5, 8000.5);
        int framesAtWall = 0;
        await Until("the walk's end", () =>
        {
            Position.Walk(1, 0, FrameMs);
            return Position.Point.Value.X > 8001.5 && ++framesAtWall == 30;
        });
        TilePoint here = Position.Point.Value;
        Console.WriteLine("walked: to {0} with {1} corrections, sees through {2}", (int)here.X, _corrections.Count, Position.Map.CanSee(here, behind));
        // The server would take a step behind one tile for a walk around it.
        Position.MoveTo(Wall.X + 0.5, Wall.Y + 0.5);
        await Until("a correction", () => _corrections.Count > 0);
        Console.WriteLine("cheated: {0}, back at {1}", _corrections[0].Reason, (int)Position.Point.Value.X);
    }

    private static async Task Share(FortPlayer ann, FortPlayer bob)
    {
        long id = (await ann.Calls.PlaceAsync()).OrThrow().Id;
        await Until("the chest", () => bob.Chest?.Key == id);
        Console.WriteLine("chest: {0} at {1}", bob.Chest.Look, bob.Chest.Thing.Point);
        Fort.LookValue held = null;
        using (bob.Calls.WatchLook(id, look => held = look.IsDone ? look.Value : held))
        {
            await Until("the first look", () => held != null);
            long axe = (await ann.Mine()).Items.Single().Id;
            Console.WriteLine("too much: " + (await ann.Calls.StoreAsync(id, wood: 8, items: new[] { axe })).Refusal);
            (await ann.Calls.StoreAsync(id, wood: 4, items: new[] { axe })).OrThrow();
            await Until("the full chest", () => held.Items.Any(item => item.Id == axe));
            Console.WriteLine("stored: {0} and {1} wood, and has {2}", held.Items.Single().Kind, held.Stacks["wood"], await ann.Goods());
            Console.WriteLine("razed: " + (await bob.Calls.RazeAsync(id)).Refusal);
            (await bob.Calls.EmptyAsync(id)).OrThrow();
            await Until("the empty chest", () => held.Items.Count + held.Stacks.Count == 0);
            bool hasAxe = (await bob.Mine()).Items.Any(item => item.Id == axe);
            Console.WriteLine("emptied: has {0}, the same axe {1}", await bob.Goods(), hasAxe);
        }
    }

    private static async Task Hide(FortPlayer ann, FortPlayer bob, FortPlayer eve)
    {
        (await ann.Calls.HideAsync()).OrThrow();
        (await ann.Calls.LayAsync("red")).OrThrow();
        await Until("the member's trap and friend", () => bob.Trap != null && bob.Sees(ann));
        Console.WriteLine("member: a trap with damage {0}, in {1}", bob.Trap.Damage, bob.Trap.Thing.Row);

        await eve.Enter("eve", "blue");
        await Until("the stranger's chest and neighbour", () => eve.Chest != null && eve.Sees(bob) && ann.Sees(eve));
        // The stranger hears of this later change, so anything earlier would have arrived too.
        (await bob.Calls.RazeAsync(bob.Chest.Key)).OrThrow();
        await Until("the chest's end", () => eve.Chest == null);
        Console.WriteLine("stranger: {0}, {1}, {2} player", eve.TileAt(Wall), string.Join(" ", eve._tablesEverSeen), eve._playersEverSeen.Count);

        (await eve._world.Clans.JoinAsync("red")).OrThrow();
        (await bob._world.Clans.JoinAsync("blue")).OrThrow();
        await Until("the new member's trap and friend", () => eve.Trap != null && eve.Sees(ann));
        await Until("the former member's loss of both", () => bob.Trap == null && !bob.Sees(ann));
    }

    private async Task Enter(string name, string clan)
    {
        (await _client.EnterAsync(name, "long enough")).OrThrow();
        (await _world.Clans.JoinAsync(clan)).OrThrow();
        (await Position.EnterMapAsync()).OrThrow();
    }

    private bool Sees(FortPlayer player) => Position.Others.Any(other => other.Player == player._client.Player);

    private string TileAt(TilePoint point)
    {
        Fort.LandTile? tile = _world.Fort.LandAt(point);
        return tile?.Kind.ToString().ToLowerInvariant() + " " + tile?.Hp;
    }

    private async Task<Holdings.MineValue> Mine() => (await _world.Holdings.MineAsync()).OrThrow();

    private async Task<string> Goods()
    {
        Holdings.MineValue mine = await Mine();
        return mine.Stacks.Sum(stack => stack.Count) + " wood" + string.Concat(mine.Items.Select(item => " + " + item.Kind));
    }

    private static async Task Until(string what, Func<bool> isDone)
    {
        for (Stopwatch waited = Stopwatch.StartNew(); !isDone(); await Task.Delay(FrameMs))
        {
            if (waited.ElapsedMilliseconds > PatienceMs) throw new TimeoutException("The players waited in vain for " + what + ".");
        }
    }
}
