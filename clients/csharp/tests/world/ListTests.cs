// Lists of frames must not change what a pump costs, or when a connection counts as dead.
//
// The gateway is scripted, and the clock moves only when a test moves it. The vectors hold the other rules of lists.
using System.Linq;
using System.Threading.Tasks;
using static BlueMarble.Tests.Program;

namespace BlueMarble.Tests
{
    internal sealed class ListTests
    {
        private const string LoggedIn = "{'kind':'done','value':{'player':1,'session':1,'expiresAtMs':1790000000000,'token':'t','region':'eu'}}";

        private readonly ScriptedGateway _gateway = new ScriptedGateway();
        private readonly Client _client;
        private double _nowMs;

        // The gateway answers the first log-in with `outcome`, in a list.
        private ListTests(string outcome)
        {
            _client = NewClient(new[] { "ws://127.0.0.1:1" }, new ClientOptions { Clock = () => _nowMs, OpenSocket = _gateway.Open });
            _client.ProveAsync(Proof.ByPassword("ann", Password, null));
            _client.Pump();
            _gateway.Receive("[{'id':1,'outcome':" + outcome + "}]");
            _client.Pump();
        }

        public static async Task Run()
        {
            await Check("a pump reads 4,096 frames of a flood, also if they come in lists", () => new ListTests(LoggedIn).Flood());
            await Check("a slow listener doesn't make a heartbeat seem unanswered", () => new ListTests(LoggedIn).SendDuringSlowPump());
            await Check("a slow listener doesn't make a repeated log-in seem unanswered", () => new ListTests("{'kind':'unavailable','retryAfterMs':100}").SendDuringSlowPump());
        }

        private void Flood()
        {
            int heard = 0;
            _client.On("news", value => heard++);
            for (int list = 0; list < 20; list++) _gateway.Receive("[" + string.Join(",", Enumerable.Repeat("{'push':'news'}", 256)) + "]");
            _client.Pump();
            Equal(4096, heard);
            _client.Pump();
            Equal(20 * 256, heard);
        }

        // The gateway answers only the frames that have left before the listener blocks the game.
        private void SendDuringSlowPump()
        {
            int sentBefore = _gateway.Sent.Count;
            _nowMs += 10000;
            _client.CallAsync("any.call", cancel: new System.Threading.CancellationToken(true)).ContinueWith(ended =>
            {
                if (_gateway.Sent.Count > sentBefore) _gateway.Receive("{'id':2,'outcome':" + LoggedIn + "}");
                _nowMs += 13000;
            }, TaskContinuationOptions.ExecuteSynchronously);
            _client.Pump();
            Equal(23000, _nowMs);
            _client.Pump();
            Equal(false, _gateway.IsDropped);
        }
    }
}
