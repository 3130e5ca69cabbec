// Plays in a real world through generated types alone, and prints what it sees.
//
// `test/processes/csharp/csharp-types.test.ts` generates the types, runs this with a gateway's address, and compares the lines.
using System;
using System.Linq;
using System.Threading.Tasks;
using BlueMarble;
using Game;

internal static class Play
{
    private const int PatienceMs = 120000;

    private static void Main(string[] words)
    {
        var options = new ClientOptions { DeadlineMs = PatienceMs, UnavailableMs = PatienceMs };
        using (Client ann = new Client(options, words[0]), bob = new Client(options, words[0]))
        {
            Client.Run(async () =>
            {
                (await ann.EnterAsync("ann" + words[1], "long enough")).OrThrow();
                (await bob.EnterAsync("bob" + words[1], "long enough")).OrThrow();
                await Trading(new World(ann), new World(bob), bob.Player);
                await Bidding(new World(ann), new World(bob));
                await Planting(new World(ann), words[1]);
                await Meeting(ann, new World(ann));
            }, ann, bob);
        }
    }

    private static async Task Trading(World ann, World bob, long to)
    {
        long before = (await ann.Holdings.MineAsync()).OrThrow().Gold;
        Task<Trade.ReceivedPush> received = First<Trade.ReceivedPush>(bob.Trade.OnReceived);
        Outcome<Trade.GiveValue, Trade.GiveRefusal> gave = await ann.Trade.GiveAsync(to: to, gold: 5, items: new long[0]);
        Console.WriteLine("gave {0} {1} {2}", before - gave.Value.Gold, gave.Refusal, (await received).Gold);
        Console.WriteLine("refused {0} {1}", (await ann.Trade.GiveAsync(to, before, null)).Refusal, (await ann.Trade.GiveAsync(to, -1, null)).Refusal);

        Task<Trade.SettledPush> settled = First<Trade.SettledPush>(ann.Trade.OnSettled);
        long offer = (await ann.Trade.OfferAsync(to, new Trade.OfferGive { Gold = 3 }, new Trade.OfferWant())).OrThrow().Offer;
        (await bob.Trade.AcceptAsync(offer)).OrThrow();
        Console.WriteLine("offer " + (await settled).Result);
    }

    private static async Task Bidding(World ann, World bob)
    {
        Auction.LotsRow lot = (await ann.Auction.OpenAsync("a rope")).OrThrow();
        Console.WriteLine("opened {0} {1} {2}", lot.Title, lot.Bidder == null, (await ann.Auction.BidAsync(lot.Lot, 7)).Refusal);
        var first = new TaskCompletionSource<bool>();
        var bid = new TaskCompletionSource<Auction.LotsRow>();
        using (ann.Auction.WatchLots(shown =>
        {
            first.TrySetResult(true);
            if (shown.Value[0].Bidder != null) bid.TrySetResult(shown.Value[0]);
        }, after: lot.Lot - 1))
        {
            await Soon(first.Task);
            (await bob.Auction.BidAsync(lot: lot.Lot, gold: 7)).OrThrow();
            Console.WriteLine("watched " + (await Soon(bid.Task)).Gold);
        }
    }

    private static async Task Planting(World world, string name)
    {
        Place paris = Place.FromDegrees(48.85, 2.35);
        Console.WriteLine("shaken " + ((await world.Trees.ShakeAsync()).OrThrow().Apples == null));
        Trees.TreesRow tree = (await world.Trees.PlantAsync(paris, "elm" + name, kind: Trees.PlantKind.Elm)).OrThrow();
        Console.WriteLine("planted {0} {1} {2} {3}", tree.Kind, tree.Age, tree.Soil == null, tree.Heights.Count);
        Console.WriteLine("at sea " + (await world.Trees.PlantAsync(Place.FromDegrees(0, -30), "kelp")).Refusal);
        Console.WriteLine("counted " + (await world.Trees.CountsAsync()).OrThrow().Keys.Single());
        (await world.Trees.FellAsync(tree.Tree)).OrThrow();
        Console.WriteLine("felled " + ((await world.Trees.TreeAsync(tree.Tree)).OrThrow() == null));
    }

    private static async Task Meeting(Client client, World world)
    {
        Place here = Place.FromDegrees(48.85, 2.35);
        var herb = new TaskCompletionSource<Thing>();
        client.Position.ThingCame += thing =>
        {
            if (thing.Of == Garden.HerbsRow.Table) herb.TrySetResult(thing);
        };
        (await client.Position.EnterAsync(here)).OrThrow();
        var place = new Garden.SowPlace { Lat = here.Lat, Lon = here.Lon };
        (await world.Garden.SowAsync(place, options: new CallOptions { Ack = Ack.Quorum })).OrThrow();
        Garden.HerbsRow seen = Garden.HerbsRow.FromJson((await Soon(herb.Task)).Row);
        Console.WriteLine("seen {0} {1}", seen.Kind, seen.Worth);

        Task<Chat.SaidPush> said = First<Chat.SaidPush>(world.Chat.OnSaid);
        (await world.Chat.SayAsync("region", "hello")).OrThrow();
        Console.WriteLine("heard " + (await said).Text);
    }

    private static async Task<T> First<T>(Func<Action<T>, IDisposable> listen)
    {
        var first = new TaskCompletionSource<T>();
        using (listen(push => first.TrySetResult(push))) return await Soon(first.Task);
    }

    private static async Task<T> Soon<T>(Task<T> task)
    {
        if (await Task.WhenAny(task, Task.Delay(PatienceMs)) != task) throw new TimeoutException("No " + typeof(T).Name + " arrived.");
        return await task;
    }
}
