// What a game can rely on, played against a world of real processes that has the auction of the examples.
using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using static BlueMarble.Tests.Program;

namespace BlueMarble.Tests
{
    internal sealed class WorldTests
    {
        private static readonly Place Paris = Place.FromDegrees(48.8566, 2.3522);

        private readonly string _foreignSession;
        private readonly string[] _gateways;

        /// <summary>The words are a token that another world has signed, then the gateways west, east and spare.</summary>
        public WorldTests(string[] words)
        {
            _foreignSession = JsonValue.Object().With("token", words[0]).ToString();
            _gateways = words.Skip(1).ToArray();
        }

        public async Task Run()
        {
            await Test("answers and pushes arrive on the thread that pumps, also for a call from another thread", OnMainThread);
            await Test("a guest is remembered in a file, links the account, and changes the password while playing", Guest);
            await Test("a wrong password, a token of another world and a store that fails each get a typed answer", CannotEnter);
            await Test("a game that is older or newer than its world gets a typed answer, and goes on", OtherVersion);
            await Test("a stored session that is older than its last command repeats no command number", StaleSession);
            await Test("a canceled command is uncertain once it was sent, and a disposed client answers at once", Canceled);
            await Test("a listener that throws keeps no other from running, and the pump throws its exception", ThrowingListener);
            await Test("a player who logs in elsewhere or is signed out stays out", Replaced);
            await Test("a regional command at one is answered with its position, and a query can wait for it", Regional);
            await Test("a player who runs too fast is put back, and one who walks over an edge is in the next region", Walks);
            await Test("a phone that slept while its gateway died gets its answers, its list, its place and its things back", Sleeps);
        }

        private static async Task<long> GoldOf(Client client) => (await client.CallAsync("holdings.mine")).OrThrow()["gold"].AsLong;

        private async Task OnMainThread()
        {
            Client ann = await Player(_gateways, "ann"), ben = await Player(_gateways.Reverse().ToArray(), "ben");
            var threads = new List<int>();
            ben.On("trade.received", push => threads.Add(Thread.CurrentThread.ManagedThreadId));
            Pumped.Remove(ann);
            Task<Outcome<JsonValue, string>> giving = null;
            await Task.Run(() => { giving = ann.CallAsync("trade.give", Gift(ben.Player, 5)); });
            Task noted = giving.ContinueWith(done => threads.Add(Thread.CurrentThread.ManagedThreadId), TaskContinuationOptions.ExecuteSynchronously);
            await Until("ben has the push", () => threads.Count == 1);
            Equal(false, giving.IsCompleted);
            Pumped.Add(ann);
            await noted;
            Equal(995, giving.Result.Value["gold"].AsLong);
            Equal(true, threads.All(thread => thread == Thread.CurrentThread.ManagedThreadId));
            Equal("not-enough-gold", (await ann.CallAsync("trade.give", Gift(ben.Player, 5000))).Refusal);
        }

        private async Task Guest()
        {
            string file = Path.Combine(AppDomain.CurrentDomain.BaseDirectory, "device", "player.json");
            Func<Client> device = () => NewClient(_gateways, new ClientOptions { Device = new FileDeviceStore(file) });
            Client first = device();
            LoggedIn guest = (await first.EnterAsync()).OrThrow();
            Equal("may-not-give", (await first.CallAsync("trade.give", Gift(1, 1))).Reason);
            first.Dispose();

            // A world that doesn't know the device names its guest, and keeps the store as it is.
            var lost = new MemoryDeviceStore();
            JsonValue stored = JsonText.ParseOrNull(File.ReadAllText(file));
            string unknown = JsonText.ParseOrNull(stored.ToString()).With("device", DeviceKeys.RandomHex(16)).With("addresses", JsonValue.List((JsonValue)"live.invalid/v1/ws")).ToString();
            lost.Write(unknown);
            Client refused = NewClient(new[] { "wss://live.invalid" }, new ClientOptions { Device = lost, OpenSocket = url => new NetSocket(Gateways.Parse(_gateways[0]), null) });
            var refusal = await refused.EnterAsync();
            Equal("SignedOut guest " + guest.Player, refusal.Refusal + " " + refusal.Detail);
            Equal(unknown, lost.Read());
            Equal(true, (await refused.EnterAsync(new EnterOptions { ReplaceLostGuest = true })).OrThrow().Player > guest.Player);
            refused.Dispose();

            // Earlier releases stored only these fields.
            JsonValue released = JsonValue.Object();
            foreach (string field in new[] { "player", "device", "keyNumber", "key", "next", "older", "isGuest" }) released.With(field, stored[field]);
            File.WriteAllText(file, released.ToString());
            Client again = device();
            Equal(guest.Player, (await again.EnterAsync()).OrThrow().Player);
            Equal(AccountRefusal.NameTaken, (await again.Account.LinkAsync("ann", Password)).Refusal);
            (await again.Account.LinkAsync("gus", Password)).OrThrow();
            (await again.CallAsync("trade.give", Gift(1, 1))).OrThrow();
            Equal(false, again.Account.IsGuest);
            (await again.Account.ChangePasswordAsync(Password, "battery staple")).OrThrow();
            Proofs proofs = (await again.Account.ProofsAsync()).OrThrow();
            Equal("gus 1 True", proofs.Name + " " + proofs.Devices.Count + " " + proofs.Devices[0].IsThis);
            again.Dispose();

            Equal(guest.Player, (await device().EnterAsync()).OrThrow().Player);
            Equal(guest.Player, (await NewClient(_gateways).LogInAsync("gus", "battery staple")).OrThrow().Player);

            // A newcomer's form learns which field is wrong, as a guest's does.
            var tooShort = await NewClient(_gateways).SignUpAsync("hal", "cat");
            Equal("BadArguments password", tooShort.Refusal + " " + tooShort.Field);
            Equal("name", (await NewClient(_gateways).LogInAsync("Hal!", Password)).Field);
        }

        private async Task CannotEnter()
        {
            Client client = NewClient(_gateways, new ClientOptions { Device = new FileDeviceStore(AppDomain.CurrentDomain.BaseDirectory) });
            Equal("not-logged-in", (await client.CallAsync("holdings.mine")).Reason);
            Equal(EnterRefusal.WrongCredentials, (await client.EnterAsync("ann", "not her password")).Refusal);
            Equal(EnterRefusal.BadArguments, (await client.RegisterAsync("A!", Password)).Refusal);
            Equal(EnterRefusal.TokenInvalid, (await client.ResumeAsync(_foreignSession)).Refusal);
            Equal(EnterRefusal.TokenInvalid, (await client.ResumeAsync("{\"tok")).Refusal);
            Equal(EnterRefusal.DeviceStoreFailed, (await client.EnterAsync()).Refusal);
            Equal(EnterRefusal.UnknownService, (await client.EnterAsync(new Ticket("steam", "abc"))).Refusal);
            Equal(EnterRefusal.WrongCode, (await client.EnterByCodeAsync("1-7KQF-9XMB-2TRC-0WHE", "new and long")).Refusal);
            Equal(ClientState.LoggedOut, client.State);
            var entered = await client.EnterAsync("ann", Password);
            Equal(true, entered.IsDone && entered.Json["token"].IsNull);
        }

        private async Task OtherVersion()
        {
            Client ann = await Player(_gateways, "ann");
            Equal("True False", ann.Has("auction.bid") + " " + ann.Has("pets.feed"));
            Equal("unknown-call", (await ann.CallAsync("pets.feed")).Reason);
            var changed = await ann.CallAsync("trade.give", Gift(2, 1).With("note", "hi"));
            Equal("bad-arguments", changed.Reason);
            Contains("note", changed.Detail);
            Equal("a number must not be NaN or infinite", (await ann.CallAsync("holdings.mine", JsonValue.Object().WithOptional("gold", double.NaN))).Detail);
            Equal("a number must not be NaN or infinite", (await ann.CallAsync("holdings.mine", JsonValue.List(1L, double.NegativeInfinity))).Detail);
            Equal("bad-arguments", (await ann.CallAsync("auction.open", JsonValue.Object().With("title", new string('a', 20000)))).Reason);
            Equal("bad-arguments", (await ann.CallAsync("auction.open", JsonValue.Object().With("title", "half \ud83d"))).Reason);
            var reasons = new List<string>();
            ann.Watch("pets.all", null, shown => reasons.Add(shown.Reason));
            ann.Watch("trade.offers", null, shown => reasons.Add(shown.Reason));
            await Until("both watches are refused", () => reasons.Contains("unknown-call") && reasons.Contains("not-watchable"));
            Equal(ClientState.Ready, ann.State);
        }

        private async Task StaleSession()
        {
            Client before = await Player(_gateways, "sam");
            string stored = before.StoredSession;
            (await before.CallAsync("trade.give", Gift(1, 10))).OrThrow();
            before.Dispose();
            Client after = NewClient(_gateways);
            (await after.ResumeAsync(stored)).OrThrow();
            (await after.CallAsync("trade.give", Gift(1, 100))).OrThrow();
            Equal(890, await GoldOf(after));
        }

        private async Task Canceled()
        {
            Client cal = await Player(_gateways, "cal");
            var source = new CancellationTokenSource();
            var sent = cal.CallAsync("trade.give", Gift(1, 1), null, source.Token);
            var read = cal.CallAsync("holdings.mine", null, null, source.Token);
            source.Cancel();
            var unsent = cal.CallAsync("trade.give", Gift(1, 100), null, source.Token);
            Equal("Uncertain Unavailable Unavailable", (await sent).Kind + " " + (await read).Kind + " " + (await unsent).Kind);
            Equal(true, await GoldOf(cal) >= 999);

            source = new CancellationTokenSource();
            Client late = NewClient(_gateways);
            var entering = late.EnterAsync("cal", Password, null, source.Token);
            source.Cancel();
            Equal("Unavailable LoggedOut", (await entering).Kind + " " + late.State);

            var last = cal.CallAsync("trade.give", Gift(1, 1));
            cal.Dispose();
            Equal(OutcomeKind.Uncertain, last.IsCompleted ? last.Result.Kind : OutcomeKind.Done);
            Task[] closed = { cal.CallAsync("holdings.mine"), cal.EnterAsync(), cal.Position.EnterAsync(Paris), cal.Account.ProofsAsync() };
            Equal(true, closed.All(task => task.Status == TaskStatus.RanToCompletion));
            Contains("disposed", (await cal.CallAsync("holdings.mine")).ToString());
            cal.Position.MoveTo(Paris);
            cal.Watch("auction.lots", null, shown => { }).Dispose();
            cal.Pump();
            cal.Dispose();
        }

        private async Task ThrowingListener()
        {
            Client ann = await Player(_gateways, "ann"), ben = await Player(_gateways, "ben");
            Pumped.Remove(ben);
            int received = 0;
            ben.On("trade.received", push => { throw new InvalidOperationException("a bug of the game"); });
            ben.On("trade.received", push => received++);
            (await ann.CallAsync("trade.give", Gift(ben.Player, 1))).OrThrow();
            string thrown = null;
            await Until("the pump throws", () =>
            {
                try { ben.Pump(); }
                catch (InvalidOperationException error) { thrown = error.Message; }
                return thrown != null;
            });
            Equal("a bug of the game 1", thrown + " " + received);
            Pumped.Add(ben);
            Equal(true, await GoldOf(ben) > 1000);
        }

        private async Task Replaced()
        {
            Client first = await Player(_gateways, "rex"), second = await Player(_gateways, "rex");
            await Until("the first is replaced", () => first.State == ClientState.Replaced);
            Equal(1000, await GoldOf(second));
            await Operator("player sign-out rex --why stolen");
            await Until("the second is out", () => second.State == ClientState.LoggedOut);
            Equal("not-logged-in", (await second.CallAsync("holdings.mine")).Reason);
        }

        private async Task Regional()
        {
            Client ann = await Player(_gateways, "ann");
            Equal("east", (await ann.Position.EnterAsync(Paris)).OrThrow().Region);
            var gathered = await ann.CallAsync("crafting.gather", JsonValue.Object().With("material", "wood"), new CallOptions { Ack = Ack.One });
            Equal(true, gathered.IsDone && gathered.Epoch != null);
            Contains("wood", (await ann.CallAsync("crafting.mine", null, new CallOptions { After = gathered })).OrThrow().ToString());
            Equal("bad-arguments", (await ann.CallAsync("crafting.mine", null, new CallOptions { MsOld = -1 })).Reason);
        }

        private async Task Walks()
        {
            Client wes = await Player(_gateways, "wes");
            Place greenwich = Place.FromDegrees(51.4779, 0);
            Equal(PositionRefusal.NotOnLand, (await wes.Position.EnterAsync(Place.FromDegrees(30, -40))).Refusal);
            var regions = new List<string>();
            Correction? back = null;
            wes.Position.Entered += entered => regions.Add(entered.Region);
            wes.Position.Corrected += correction => back = correction;
            (await wes.Position.EnterAsync(greenwich.Offset(-3, 0))).OrThrow();
            wes.Position.MoveTo(greenwich.Offset(-3, 50000));
            await Until("wes is put back", () => back != null);
            Equal(CorrectionReason.TooFast, back.Value.Reason);
            Equal(greenwich.Offset(-3, 0), wes.Position.Place);
            var watch = System.Diagnostics.Stopwatch.StartNew();
            await Until("wes is in the east", () =>
            {
                wes.Position.MoveTo(greenwich.Offset(Math.Min(-3 + 10 * watch.Elapsed.TotalSeconds, 20), 0));
                return regions.Contains("east");
            });
            Equal("west", regions[0]);
        }

        private async Task Sleeps()
        {
            double sleptMs = 0;
            var watch = System.Diagnostics.Stopwatch.StartNew();
            Client phone = NewClient(_gateways, new ClientOptions { Clock = () => watch.Elapsed.TotalMilliseconds + sleptMs });
            (await phone.EnterAsync("pia", Password)).OrThrow();
            Client ben = await Player(_gateways.Skip(1).ToArray(), "ben");
            string titles = null;
            phone.Watch("auction.lots", null, shown => titles = string.Join(",", shown.Value.ToList(lot => lot["title"].AsString)));
            int things = 0;
            phone.Position.ThingCame += thing => things++;
            phone.Position.ThingWent += thing => things--;
            (await phone.Position.EnterAsync(Paris)).OrThrow();
            (await ben.Position.EnterAsync(Paris.Offset(10, 0))).OrThrow();
            (await ben.CallAsync("auction.open", JsonValue.Object().With("title", "a rope"))).OrThrow();
            await Until("the phone has everything", () => titles == "a rope" && things > 0 && phone.Position.Others.Find(ben.Player) != null);
            Equal(10, Math.Round(Paris.MetresTo(phone.Position.Others.Find(ben.Player).Place).East));

            long bens = await GoldOf(ben);
            var giving = phone.CallAsync("trade.give", Gift(ben.Player, 7));
            Pumped.Remove(phone);
            while (await GoldOf(ben) != bens + 7) await Task.Yield();
            await Operator("kill west");
            (await ben.CallAsync("auction.open", JsonValue.Object().With("title", "a lamp \ud83e\ude94"))).OrThrow();
            sleptMs = 60000;
            Pumped.Add(phone);

            Equal(993, (await giving).OrThrow()["gold"].AsLong);
            await Until("the phone has everything again", () => titles == "a rope,a lamp \ud83e\ude94" && phone.Position.Others.Find(ben.Player) != null);
            Equal(993, await GoldOf(phone));
            Equal(things, phone.Position.Things.Count);
            (await phone.Position.LeaveAsync()).OrThrow();
            await Until("the things are gone", () => things == 0);
            await Operator("restart");
        }
    }
}
