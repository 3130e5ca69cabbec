// Plays a world with a catalogue, characters and a request through generated types, and prints what it sees.
//
// `test/processes/csharp/csharp-types.test.ts` generates the types, runs this with a gateway's address, and compares the lines.
using System;
using System.Linq;
using System.Threading.Tasks;
using BlueMarble;
using Game;

internal static class OwnGame
{
    private const int PatienceMs = 120000;

    private static void Main(string[] words)
    {
        var options = new ClientOptions { DeadlineMs = PatienceMs, UnavailableMs = PatienceMs };
        using (Client account = new Client(options, words[0]), hero = new Client(options, words[0]))
        {
            Client.Run(async () =>
            {
                (await account.EnterAsync("ann", "long enough")).OrThrow();
                long second = (await account.Account.Characters.CreateAsync()).OrThrow();
                (await hero.PlayAsync(account, second)).OrThrow();
                Console.WriteLine("second character " + (hero.Player == second && second != account.Player));
                await Forging(new World(account));
                await Trading(new World(account), account.Player, new World(hero));
                Console.WriteLine("refused " + (await new World(hero).Town.BuyAsync(Town.BuyKind.Helmet)).Refusal);
            }, account, hero);
        }
    }

    private static async Task Forging(World world)
    {
        (await world.Smith.ForgeAsync("Dawn")).OrThrow();
        Holdings.MineValue mine = (await world.Holdings.MineAsync()).OrThrow();
        Holdings.MineValueItems sword = mine.Items.Single(item => item.Kind == "sword");
        long bonus = sword.Props.Bonus;
        bool burns = sword.Props.Element == Holdings.MineValueItemsPropsElement.Fire;
        Console.WriteLine("sword {0} {1} {2} {3} {4}", bonus, burns, sword.Props.Engraving, sword.Slot, mine.Bag.Size);
    }

    private static async Task Trading(World first, long to, World second)
    {
        var gems = new Trade.OfferWant { Stacks = new[] { new Trade.OfferWantStacks { Kind = "gems", Count = 15 } } };
        long offer = (await second.Trade.OfferAsync(to, new Trade.OfferGive { Gold = 30 }, gems)).OrThrow().Offer;
        Console.WriteLine("without stacks " + (await first.Trade.AcceptAsync(offer)).Refusal);
        (await first.Trade.AcceptAsync(offer, new[] { new Trade.AcceptStacks { Kind = "gems", Count = 15 } })).OrThrow();
        foreach (World each in new[] { first, second })
        {
            Holdings.MineValue mine = (await each.Holdings.MineAsync()).OrThrow();
            Console.WriteLine("holds {0} gold, {1} {2}", mine.Gold, mine.Stacks.Single().Count, mine.Stacks.Single().Kind);
        }
    }
}
