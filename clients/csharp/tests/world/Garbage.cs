// Measures what is allocated for each tick, while a game walks and reads everything in sight.
//
// The game's thread is counted to the byte. Mono has no such count for a process, so all threads are measured by how often a
// small nursery is collected: one collection more is 7 bytes a tick, and the smallest object has 16.
// The gateway is a stand-in that sends ticks as fast as they are read. The latitude of player 2 counts them.
using System;
using System.Diagnostics;
using System.Net.WebSockets;
using System.Threading;
using System.Threading.Tasks;
using static BlueMarble.Tests.Program;

namespace BlueMarble.Tests
{
    internal static class Garbage
    {
        private const int Windows = 9;
        private const int TicksInWindow = 1000;
        // Mono is started with this.
        private const int NurseryBytes = 64 * 1024;

        private static readonly Stopwatch Clock = Stopwatch.StartNew();
        private static float _sum;
        private static object _litter;

        /// <summary>`how`: `own` for the library's socket, `system` for `ClientWebSocket`, `littering` for a game that allocates, `map` for one on a map.</summary>
        public static Task Run(string gateway, string how) => Test("the bytes for each tick are measured", async () =>
        {
            var options = new ClientOptions { CheckCertificate = (sender, certificate, chain, errors) => true };
            if (how == "system") options.OpenSocket = address => new SystemSocket(address);
            Client client = NewClient(new[] { gateway }, options);
            int changes = 0;
            client.Position.ThingChanged += thing => changes++;
            (await client.EnterAsync("ann", Password)).OrThrow();
            (await (how == "map" ? client.Position.EnterMapAsync() : client.Position.EnterAsync(default(Place)))).OrThrow();
            await Until("everything is in sight", () => client.Position.Figures.Count > 0 && client.Position.Others.Count > 0 && client.Position.Things.Count > 0);
            await Task.Yield();
            bool litters = how == "littering";
            Play(client, litters);
            GC.Collect();
            int collections = GC.CollectionCount(0);
            int ticks = 0;
            // A slow moment makes a queue grow once, so the median counts.
            var own = new double[Windows];
            for (int window = 0; window < Windows; window++)
            {
                long before = GC.GetAllocatedBytesForCurrentThread();
                int played = Play(client, litters);
                own[window] = (double)(GC.GetAllocatedBytesForCurrentThread() - before) / played;
                ticks += played;
            }
            double all = (double)(GC.CollectionCount(0) - collections) * NurseryBytes / ticks;
            Array.Sort(own);
            Console.WriteLine("figures " + JsonValue.Object().With("gameThread", own[Windows / 2]).With("allThreads", all)
                .With("players", client.Position.Others.Count).With("things", client.Position.Things.Count).With("changes", changes));
        });

        // Returns how many ticks have come.
        private static int Play(Client client, bool litters)
        {
            OtherPlayer counter = client.Position.Others.Find(2);
            double beganMs = Clock.Elapsed.TotalMilliseconds;
            int first = counter.Place.Lat;
            for (int seen = first; seen - first < TicksInWindow;)
            {
                if (Clock.Elapsed.TotalMilliseconds - beganMs > PatienceMs) throw new Exception("waited in vain for ticks");
                if (client.Position.Map != null) PlayOnMap(client.Position);
                else client.Position.MoveTo(default(Place).Offset(5 * Math.Sin(Clock.Elapsed.TotalSeconds), 0));
                client.Pump();
                foreach (OtherPlayer other in client.Position.Others) _sum += default(Place).MetresTo(other.Place).East + other.Velocity.North;
                foreach (Figure figure in client.Position.Figures) _sum += figure.Pose == null ? (float)(figure.Point.X + figure.Facing.Y) : 0;
                foreach (Thing thing in client.Position.Things) _sum += default(Place).MetresTo(thing.Place).East;
                for (; seen < counter.Place.Lat; seen++) _litter = litters ? new byte[32] : _litter;
                Thread.Sleep(1);
            }
            return counter.Place.Lat - first;
        }

        private static void PlayOnMap(Position position)
        {
            position.Walk(Math.Sin(Clock.Elapsed.TotalSeconds), Math.Cos(Clock.Elapsed.TotalSeconds), 16);
            TilePoint own = position.Point.Value;
            foreach (OtherPlayer other in position.Others) _sum += (float)(other.Point.X + other.TileVelocity.Y);
            foreach (Thing thing in position.Things) _sum += position.Map.CanSee(own, thing.Point) && position.Map.IsFree(thing.Point) ? 1 : 0;
        }

        /// <summary>The least that `ClientWebSocket` needs to carry the client, for comparison.</summary>
        private sealed class SystemSocket : IGameSocket
        {
            private readonly ClientWebSocket _socket = new ClientWebSocket();
            private readonly MessageQueue _incoming = new MessageQueue();
            private byte[] _received = new byte[1024];

            public SystemSocket(Uri address)
            {
                Task.Run(async () =>
                {
                    var bytes = new byte[65536];
                    await _socket.ConnectAsync(address, CancellationToken.None);
                    _incoming.Add((int)SocketMessageKind.Opened, bytes, 0);
                    for (int length = 0; ;)
                    {
                        WebSocketReceiveResult part = await _socket.ReceiveAsync(new ArraySegment<byte>(bytes, length, bytes.Length - length), CancellationToken.None);
                        length += part.Count;
                        if (!part.EndOfMessage) continue;
                        _incoming.Add((int)(part.MessageType == WebSocketMessageType.Text ? SocketMessageKind.Text : SocketMessageKind.Binary), bytes, length);
                        length = 0;
                    }
                });
            }

            public int BufferedBytes => 0;

            public void Send(SocketMessageKind kind, byte[] bytes, int length) => _socket.SendAsync(
                new ArraySegment<byte>(bytes, 0, length), kind == SocketMessageKind.Text ? WebSocketMessageType.Text : WebSocketMessageType.Binary, true, CancellationToken.None).Wait();

            public bool TryReceive(out SocketMessage message)
            {
                bool isThere = _incoming.TryTake(false, ref _received, out int kind, out int length);
                message = new SocketMessage { Kind = (SocketMessageKind)kind, Bytes = _received, Length = length };
                return isThere;
            }

            public void Dispose() => _socket.Abort();
        }
    }
}
