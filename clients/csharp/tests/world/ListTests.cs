// Lists of frames must not change what a pump costs, or when a connection counts as dead.
//
// The gateway is scripted, and the clock moves only when a test moves it. The vectors hold the other rules of lists.
using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using static BlueMarble.Tests.Program;

namespace BlueMarble.Tests
{
    internal sealed class ListTests : IGameSocket
    {
        private const string LoggedIn = "{'kind':'done','value':{'player':1,'session':1,'expiresAtMs':1790000000000,'token':'t','region':'eu'}}";

        private readonly Queue<SocketMessage> _arrived = new Queue<SocketMessage>();
        private readonly Client _client;
        private double _nowMs;
        private int _sent;
        private bool _isDropped;

        // The gateway answers the first log-in with `outcome`, in a list.
        private ListTests(string outcome)
        {
            _client = NewClient(new[] { "ws://127.0.0.1:1" }, new ClientOptions { Clock = () => _nowMs, OpenSocket = address => this });
            _client.ProveAsync(Proof.ByPassword("ann", Password, null));
            _arrived.Enqueue(new SocketMessage { Kind = SocketMessageKind.Opened });
            _client.Pump();
            Receive("[{'id':1,'outcome':" + outcome + "}]");
            _client.Pump();
        }

        public int BufferedBytes => 0;

        public static async Task Run()
        {
            await Check("a pump reads 4,096 frames of a flood, also if they come in lists", () => new ListTests(LoggedIn).Flood());
            await Check("a slow listener doesn't make a heartbeat seem unanswered", () => new ListTests(LoggedIn).SendDuringSlowPump());
            await Check("a slow listener doesn't make a repeated log-in seem unanswered", () => new ListTests("{'kind':'unavailable','retryAfterMs':100}").SendDuringSlowPump());
        }

        public void Send(SocketMessageKind kind, byte[] bytes, int length) => _sent++;

        public bool TryReceive(out SocketMessage message)
        {
            bool hasOne = _arrived.Count > 0;
            message = hasOne ? _arrived.Dequeue() : default(SocketMessage);
            return hasOne;
        }

        public void Dispose() => _isDropped = true;

        private static Task Check(string sentence, Action run) => Test(sentence, () =>
        {
            run();
            return Task.CompletedTask;
        });

        private void Receive(string text)
        {
            byte[] bytes = Encoding.UTF8.GetBytes(text.Replace('\'', '"'));
            _arrived.Enqueue(new SocketMessage { Kind = SocketMessageKind.Text, Bytes = bytes, Length = bytes.Length });
        }

        private void Flood()
        {
            int heard = 0;
            _client.On("news", value => heard++);
            for (int list = 0; list < 20; list++) Receive("[" + string.Join(",", Enumerable.Repeat("{'push':'news'}", 256)) + "]");
            _client.Pump();
            Equal(4096, heard);
            _client.Pump();
            Equal(20 * 256, heard);
        }

        // The gateway answers only the frames that have left before the listener blocks the game.
        private void SendDuringSlowPump()
        {
            int sentBefore = _sent;
            _nowMs += 10000;
            _client.CallAsync("any.call", cancel: new System.Threading.CancellationToken(true)).ContinueWith(ended =>
            {
                if (_sent > sentBefore) Receive("{'id':2,'outcome':" + LoggedIn + "}");
                _nowMs += 13000;
            }, TaskContinuationOptions.ExecuteSynchronously);
            _client.Pump();
            Equal(23000, _nowMs);
            _client.Pump();
            Equal(false, _isDropped);
        }
    }
}
