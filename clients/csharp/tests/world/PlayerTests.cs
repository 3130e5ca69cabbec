// Checks the rules that no vector can hold.
//
// A C# client outlives its player, so a log-out must leave nothing to the next one. In TypeScript each log-in has a new client.
// The gateway is scripted, and the clock moves only when a test moves it.
using System;
using System.Threading;
using System.Threading.Tasks;
using static BlueMarble.Tests.Program;

namespace BlueMarble.Tests
{
    internal sealed class PlayerTests
    {
        private const string Entered = "{'region':'eu','tickMs':100,'sightMetres':200}";
        private static readonly string[] Addresses = { "ws://127.0.0.1:1" };
        // A tick that shows player 5.
        private static readonly byte[] Tick = { 5, 0, 0, 0, 0, 5, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0 };

        private readonly ScriptedGateway _gateway = new ScriptedGateway();
        private readonly IDeviceStore _device = new MemoryDeviceStore();
        private Client _client;
        private double _nowMs;

        private PlayerTests()
        {
            Restart();
            LogIn(1);
        }

        private bool IsRemembered => new DeviceKeys(_device, Gateways.Of(Addresses)).Players().Count > 0;

        public static async Task Run()
        {
            await Check("a log-out clears the screen, and the next log-in doesn't enter by itself", () => new PlayerTests().ClearScreen());
            await Check("the player after a log-out gets no result of the former one", () => new PlayerTests().HideResults(true));
            await Check("the player of another log-in gets no result of the former one, and doesn't see their neighbours", () => new PlayerTests().HideResults(false));
            await Check("a log-out that is canceled at once forgets the player", () => new PlayerTests().Forget(game => { }, true));
            await Check("a disposed client's log-out forgets the player", () => new PlayerTests().Forget(game => game._client.Dispose()));
            await Check("a log-out before the first log-in forgets the player", () => new PlayerTests().Forget(game => game.Restart()));
            await Check("a log-out ends a log-in that is under way", () => new PlayerTests().Forget(game => game.Restart().EnterAsync()));
            await Check("a pose with NaN is reported, and the last pose stays", () => new PlayerTests().RefuseNaN());
            await Check("a watch with NaN is refused", () => new PlayerTests().RefuseWatch());
            await Check("a wait gives up on a watch that never catches up", () => new PlayerTests().GiveUpOnStuckWatch());
            await Check("a thing's way ends on the same unit, whatever fraction the clock has", EndWays);
            await Check("a player's proofs name their address", () => new PlayerTests().ReadAddress());
        }

        private static void EndWays()
        {
            for (double atMs = 0.1; atMs < 1000; atMs *= 1.1)
            {
                var way = new Way { Track = new Track { North = 1000, East = -1000, AtMs = atMs }, LastsMs = 200 };
                Equal(new Place(200, -200), way.At(5000));
            }
        }

        private Client Restart() => _client = NewClient(Addresses, new ClientOptions { Clock = () => _nowMs, Device = _device, OpenSocket = _gateway.Open });

        private void Pump()
        {
            for (int frame = 0; frame < 4; frame++) _client.Pump();
        }

        private void Answer(string call, string value)
        {
            Pump();
            _gateway.Receive("{'id':" + _gateway.Last(call)["id"] + ",'outcome':{'kind':'done','value':" + value + "}}");
            Pump();
        }

        private void LogIn(int player)
        {
            _gateway.Sent.Clear();
            _client.ProveAsync(Proof.ByPassword("player" + player, Password, new DeviceKeys(_device, Gateways.Of(Addresses))));
            Answer("account.logIn", "{'player':" + player + ",'session':1,'token':'t','region':'eu','isRemembered':true}");
            Equal(player, _client.Player);
        }

        private void LogOut()
        {
            _client.LogOutAsync();
            Answer("account.logOut", "null");
        }

        private void Enter()
        {
            _client.Position.EnterAsync(default(Place));
            Answer("position.enter", Entered);
            _gateway.Receive(SocketMessageKind.Binary, Tick);
            Pump();
            Equal(1, _client.Position.Others.Count);
        }

        private void ClearScreen()
        {
            int drawn = 0;
            _client.Position.FigureCame += figure => drawn++;
            _client.Position.FigureWent += figure => drawn--;
            _client.Position.SetPose(JsonValue.Object().With("aim", 1));
            Enter();
            Equal(2, drawn);
            LogOut();
            Equal("0 0 True True", string.Join(" ", drawn, _client.Position.Others.Count, _client.Position.Place == null, _client.Position.Pose == null));
            LogIn(1);
            Equal(null, _gateway.Last("position.enter"));
        }

        private void HideResults(bool logsOut)
        {
            string heard = "";
            Action listen = () => _client.Watch("holdings.mine", null, shown => heard += shown.Json);
            Enter();
            listen();
            Answer("watch", "null");
            _gateway.Receive("{'push':'watched','value':{'as':1,'watch':1,'state':'s','value':7}}");
            Pump();
            if (logsOut) LogOut();
            else LogIn(2);
            listen();
            Pump();
            Equal("7 0", heard + " " + _client.Position.Others.Count);
        }

        private void Forget(Action<PlayerTests> before, bool isCanceled = false)
        {
            before(this);
            Equal(true, IsRemembered);
            Task ended = _client.LogOutAsync(cancel: new CancellationToken(isCanceled));
            Pump();
            Equal("True False", ended.IsCompleted + " " + IsRemembered);
            Equal(true, _client.State == ClientState.LoggedOut || _client.State == ClientState.Closed);
        }

        private void RefuseNaN()
        {
            string mistake = null;
            _client.Position.PoseRefused += sentence => mistake = sentence;
            Enter();
            _client.Position.SetPose(JsonValue.Object().With("aim", 1));
            Pump();
            _nowMs += 100;
            _client.Position.SetPose(JsonValue.Object().With("aim", double.NaN));
            Pump();
            Contains("NaN", mistake);
            Equal(1, _gateway.Last("position.pose")["args"]["aim"].AsLong);
        }

        private void RefuseWatch()
        {
            string field = null;
            _client.Watch("auction.lots", JsonValue.Object().With("from", double.NaN), shown => field = shown.Field);
            Pump();
            Equal("from", field);
            Equal(null, _gateway.Last("watch"));
        }

        // After a break the gateway confirms the round, but never the watch that is held.
        private void GiveUpOnStuckWatch()
        {
            _client.Watch("auction.lots", null, shown => { });
            Answer("watch", "null");
            Task<bool> synced = _client.SyncedAsync(Outcome.Done(JsonValue.Null));
            _gateway.Receive(SocketMessageKind.Closed, new byte[0]);
            Pump();
            _nowMs += 2000;
            Answer("account.resume", "{'player':1,'session':1,'token':'t','region':'eu'}");
            Answer("watch", "null");
            JsonValue round = _gateway.Sent.FindAll(frame => frame["call"].AsString == "catchUp")[1];
            _gateway.Receive("{'id':" + round["id"] + ",'outcome':{'kind':'done','value':[]}}");
            for (int second = 0; second <= 25; second++, _nowMs += 1000)
            {
                Equal(false, synced.IsCompleted);
                Answer("catchUp", "[1]");
            }
            Equal(false, !synced.IsCompleted || synced.Result);
        }

        private void ReadAddress()
        {
            Task<Outcome<Proofs, NoRefusal>> asked = _client.Account.ProofsAsync();
            Answer("account.proofs", "{'identities':[{'issuer':'steam','subject':'7'},{'issuer':'mailto:','subject':'ann@example.com'}]}");
            Equal("ann@example.com", asked.Result.Value.Email);
        }
    }
}
