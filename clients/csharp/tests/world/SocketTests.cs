// The library's own WebSocket, against a server that does what each path says: see the test that starts this.
using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using static BlueMarble.Tests.Program;

namespace BlueMarble.Tests
{
    internal static class SocketTests
    {
        /// <summary>`secure` has a certificate that no system trusts. Nothing listens at `vacant`.</summary>
        public static async Task Run(string plain, string secure, string vacant)
        {
            await Test("messages of every length come back as they were sent, also over TLS", async () =>
            {
                await Echoes(new NetSocket(new Uri(plain + "/echo"), null));
                await Echoes(new NetSocket(new Uri(secure + "/echo"), (sender, certificate, chain, errors) => certificate.Subject.Contains("play.example.org")));
            });
            await Test("a message in parts arrives whole, and a ping between them is answered", async () =>
                Equal("Opened; Text 300000; Text 4; Closed 4006", await Story(plain + "/parts")));
            await Test("a frame that is cut in half ends the connection, and none of it arrives", async () =>
                Equal("Opened; Text 5; Closed 1006", await Story(plain + "/cut")));
            await Test("a frame that announces a terabyte ends the connection", async () =>
                Equal("Opened; Closed 1006", await Story(plain + "/huge")));
            await Test("a game that doesn't pump for a while loses no message", async () =>
            {
                using (var socket = new NetSocket(new Uri(plain + "/flood"), null))
                {
                    await Operator("wait until the flood is held back");
                    Equal(true, (await Story(socket)).EndsWith("; Binary 65536; Closed 1000", StringComparison.Ordinal));
                }
            });
            await Test("a gateway that is full, absent or not trusted ends a log-in with a sentence", async () =>
            {
                Outcome[] ends = await Task.WhenAll(new[] { plain + "/full", vacant, secure + "/echo" }.Select(gateway => NewClient(new[] { gateway }).EnterAsync()));
                foreach (Outcome end in ends) Equal(OutcomeKind.Unavailable, end.Kind);
                Contains("no gateway answers at " + vacant + "/v1/ws", ends[1].Detail);
                Contains("503", await Why(plain + "/full"));
                // Each runtime has its own words.
                Contains("certificate", (await Why(secure + "/echo")).ToLowerInvariant());
            });
            await Test("an address that is none is refused when the client is made", () =>
            {
                foreach (string address in new[] { "", "play.example.com", "localhost:7406", "ftp://play.example.com", null })
                {
                    string thrown = null;
                    try { new Client(new[] { address }).Dispose(); }
                    catch (ArgumentException error) { thrown = error.Message; }
                    Contains("Write it as wss://play.example.com", thrown);
                }
                Equal("wss://play.example.com/v1/ws", Gateways.Parse("https://play.example.com").ToString());
                Equal("wss://example.com/game/v1/ws?v=2 wss://example.com/game/?v=2", string.Join(" ", Gateways.Of(new[] { "https://example.com/game/?v=2" })));
                Equal("https://example.com/game/v1/log-in/google", new BrowserLogIn("wss://example.com/game/v1/ws", "google", "mygame:/").Address.Split('?')[0]);
                Equal("https://example.com/v1/log-in/google", new BrowserLogIn("wss://example.com/own", "google", "mygame:/").Address.Split('?')[0]);
                Equal("ws://[::1]:7406/own?key=1", Gateways.Parse(" ws://[::1]:7406/own?key=1").ToString());
                return Task.CompletedTask;
            });
            await Test("a program ends although it has left a connection open", async () =>
                Equal(SocketMessageKind.Opened, (await Next(new NetSocket(new Uri(plain + "/echo"), null))).Kind));
            await Test("a program ends although its connections are just closing", async () =>
            {
                NetSocket[] sockets = Enumerable.Range(0, 200).Select(each => new NetSocket(new Uri(plain + "/echo"), null)).ToArray();
                foreach (NetSocket socket in sockets) Equal(SocketMessageKind.Opened, (await Next(socket)).Kind);
                foreach (NetSocket socket in sockets) socket.Dispose();
            });
        }

        private static async Task<SocketMessage> Next(IGameSocket socket)
        {
            var message = default(SocketMessage);
            await Until("something arrives", () => socket.TryReceive(out message));
            return message;
        }

        private static async Task Echoes(IGameSocket socket)
        {
            using (socket)
            {
                SocketMessage first = await Next(socket);
                Equal("Opened", first.Kind + Encoding.UTF8.GetString(first.Bytes, 0, first.Length));
                byte[][] sent = new[] { 0, 1, 125, 126, 127, 4096, 16384 }.Select(length => Platform.FillRandom(new byte[length])).ToArray();
                foreach (byte[] bytes in sent) socket.Send(SocketMessageKind.Binary, bytes, bytes.Length);
                foreach (byte[] bytes in sent)
                {
                    SocketMessage echo = await Next(socket);
                    Equal(Convert.ToBase64String(bytes), Convert.ToBase64String(echo.Bytes, 0, echo.Length));
                }
            }
        }

        private static async Task<string> Why(string address)
        {
            using (var socket = new NetSocket(new Uri(address), null))
            {
                SocketMessage end = await Next(socket);
                return Encoding.UTF8.GetString(end.Bytes, 0, end.Length);
            }
        }

        private static async Task<string> Story(string address)
        {
            using (var socket = new NetSocket(new Uri(address), null)) return await Story(socket);
        }

        private static async Task<string> Story(IGameSocket socket)
        {
            var story = new List<string>();
            for (SocketMessage next = await Next(socket); ; next = await Next(socket))
            {
                if (next.Kind == SocketMessageKind.Closed) return string.Join("; ", story) + "; Closed " + next.CloseCode;
                story.Add(next.Kind == SocketMessageKind.Opened ? "Opened" : next.Kind + " " + next.Length);
            }
        }
    }
}
