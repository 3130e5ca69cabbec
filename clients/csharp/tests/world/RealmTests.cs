// Realms, played against `test/support/door-world.ts` in real processes. It has the realms eu and asia.
using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using static BlueMarble.Tests.Program;

namespace BlueMarble.Tests
{
    internal sealed class RealmTests
    {
        private readonly string[] _inAsia;

        public RealmTests(string gatewayInAsia)
        {
            _inAsia = new[] { gatewayInAsia };
        }

        public async Task Run()
        {
            await Test("a game lists the realms with their pings before the log-in", Lists);
            await Test("a player enters through another realm's gateway, and travels with gold, watches and position", Travels);
            await Test("a second travel is unavailable while one is under way, also after a cancel", TravelsTwice);
            await Test("a player sees their place in a full realm's queue, and enters once there is room", Queues);
        }

        private async Task<Client> Enter(string name, string realm)
        {
            Client client = NewClient(_inAsia);
            (await client.EnterAsync(name, Password, new EnterOptions { Realm = realm })).OrThrow();
            Equal(realm, client.Realm);
            (await client.Position.EnterMapAsync()).OrThrow();
            return client;
        }

        // A young gateway may not have heard from every realm, and a busy machine may miss a ping.
        private Task Lists() => UntilAllRealms("both realms have a ping", realm => !realm.IsAway && realm.PingMs >= 0);

        private Task UntilAllRealms(string what, Func<ListedRealm, bool> holds)
        {
            Client client = NewClient(_inAsia);
            var listing = client.RealmsAsync();
            return Until(what, () =>
            {
                if (!listing.IsCompleted) return false;
                var realms = listing.Result.OrThrow();
                Equal("eu asia", string.Join(" ", realms.Select(realm => realm.Name)));
                if (realms.All(holds)) return true;
                listing = client.RealmsAsync();
                return false;
            });
        }

        private async Task Travels()
        {
            Client ann = await Enter("ann", "eu"), bao = await Enter("bao", "asia");
            foreach (Client planter in new[] { ann, bao, bao }) (await planter.CallAsync("field.plant")).OrThrow();
            (await ann.CallAsync("purse.earn")).OrThrow();
            long gold = 0, flags = 0;
            ann.Watch("purse.gold", null, shown => gold = shown.OrThrow().AsLong);
            ann.Watch("field.count", null, shown => flags = shown.OrThrow().AsLong);
            await Until("ann sees eu", () => gold == 1 && flags == 1 && ann.Position.Things.Count() == 1);
            Equal(RealmRefusal.UnknownRealm, (await ann.TravelAsync("mars")).Refusal);

            (await ann.TravelAsync("asia")).OrThrow();
            Equal("asia", ann.Realm);
            foreach (string call in new[] { "field.plant", "purse.earn" }) (await ann.CallAsync(call)).OrThrow();
            await Until("ann sees asia", () => gold == 2 && flags == 3 && ann.Position.Things.Count() == 3);
            await Until("they see each other", () => ann.Position.Others.Any() && bao.Position.Others.Any());
        }

        private async Task TravelsTwice()
        {
            Client cal = await Enter("cal", "eu");
            var both = await Task.WhenAll(cal.TravelAsync("asia"), cal.TravelAsync("eu"));
            Equal("Done Unavailable asia", both[0].Kind + " " + both[1].Kind + " " + cal.Realm);

            var cancel = new CancellationTokenSource();
            var canceled = cal.TravelAsync("eu", cancel.Token);
            cancel.Cancel();
            both = await Task.WhenAll(canceled, cal.TravelAsync("asia"));
            Equal("Uncertain Unavailable", both[0].Kind + " " + both[1].Kind);
            await Until("the canceled travel arrives", () => cal.Realm == "eu");
            var back = cal.TravelAsync("asia");
            await Until("cal may travel again", () =>
            {
                if (back.IsCompleted && back.Result.Kind == OutcomeKind.Unavailable) back = cal.TravelAsync("asia");
                return back.IsCompleted;
            });
            Equal("Done asia", back.Result.Kind + " " + cal.Realm);
        }

        private async Task Queues()
        {
            await Enter("dan", "eu");
            await Operator("realm set eu --players-max 1");
            await UntilAllRealms("only eu is full", realm => realm.IsFull == (realm.Name == "eu"));
            Client eve = NewClient(_inAsia);
            long shown = 0;
            var entering = eve.EnterAsync("eve", Password, new EnterOptions { Realm = "eu", InLine = place => shown = place });
            await Until("eve has a place", () => shown > 0 || entering.IsCompleted);
            Equal("1 1 False", shown + " " + eve.PlaceInLine + " " + entering.IsCompleted);
            await Operator("realm set eu --players-max 9");
            (await entering).OrThrow();
            Equal("eu False", eve.Realm + " " + eve.PlaceInLine.HasValue);
        }
    }
}
