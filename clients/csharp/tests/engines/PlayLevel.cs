// Plays on a level with an engine's `Vector3`, and prints what the engine and the world see.
//
// test/processes/csharp/csharp-levels.test.ts builds it once for Unity and once for Godot. The gateway is a script.
using System;
using System.Collections.Generic;
using System.Text;
#if GODOT
using Godot;
#else
using UnityEngine;
#endif

namespace BlueMarble.Tests
{
    internal sealed class PlayLevel : IGameSocket
    {
        private const string Keep = "{'push':'position.map','value':{'id':7,'name':'keep','origin':{'lat':0,'lon':0},'doors':[],'speed':5,'body':{}," +
            "'place':{'lat':-270,'lon':90,'up':20000200}}}";

        private readonly Queue<SocketMessage> _arrived = new Queue<SocketMessage>();
        private readonly byte[] _update = new byte[27];
        // Player 13 stands at x 5, y 1 and z -2, and walks along the file's X.
        private readonly byte[] _tick = { 8, 0, 0, 0, 0, 13, 0, 0, 0, 180, 0, 0, 0, 194, 1, 0, 0, 0, 0, 90, 0, 100, 45, 49, 1, 0, 0, 0, 0 };
        private readonly Client _client;
        private int _nowMs;

        private PlayLevel()
        {
            _client = new Client(new ClientOptions { Clock = () => _nowMs, Device = new MemoryDeviceStore(), OpenSocket = url => this }, "ws://a.invalid/v1/ws");
            _arrived.Enqueue(new SocketMessage { Kind = SocketMessageKind.Opened });
        }

        public int BufferedBytes => 0;

        public void Send(SocketMessageKind kind, byte[] bytes, int length)
        {
            if (kind == SocketMessageKind.Binary) Array.Copy(bytes, _update, length);
            else Answer(JsonValue.Parse(Encoding.UTF8.GetString(bytes, 0, length)));
        }

        public bool TryReceive(out SocketMessage message)
        {
            bool hasOne = _arrived.Count > 0;
            message = hasOne ? _arrived.Dequeue() : default(SocketMessage);
            return hasOne;
        }

        public void Dispose()
        {
        }

        private static void Main() => new PlayLevel().Play();

#if GODOT
        private static string Shown(Vector3 vector) => vector.X + " " + vector.Y + " " + vector.Z;
#else
        private static string Shown(Vector3 vector) => vector.x + " " + vector.y + " " + vector.z;
#endif

        private void Play()
        {
            Position position = _client.Position;
            _client.ProveAsync(Proof.ByPassword("ann", "correct horse", null));
            Pump(5, 0);
            position.EnterMapAsync();
            position.FigureCame += figure => { };
            Pump(5, 0);
            Console.WriteLine("appears at " + Shown(position.LevelPoint.Value));
            Receive(SocketMessageKind.Binary, _tick);
            Pump(1, 0);
            Console.WriteLine("sees " + Shown(position.Figures.Find(13).LevelPoint) + " facing " + Shown(position.Figures.Find(13).LevelFacing));
            position.MoveTo(new Vector3(4.1f, 2.3f, 7.7f));
            Pump(2, 100);
            Console.WriteLine("stands at " + Shown(position.LevelPoint.Value) + " and sends lon " + BitConverter.ToInt32(_update, 13));
            Run(100);
            long before = GC.GetAllocatedBytesForCurrentThread();
            Run(1000);
            Console.WriteLine("allocates " + (GC.GetAllocatedBytesForCurrentThread() - before));
        }

        private void Run(int frames)
        {
            for (int frame = 0; frame < frames; frame++)
            {
                Vector3 feet = _client.Position.LevelPoint.Value;
                _client.Position.MoveTo(new Vector3(frame % 50 * 0.08f, frame % 20 * 0.1f, 3));
                foreach (Figure figure in _client.Position.Figures) feet = figure.IsMoving ? figure.LevelPoint : figure.LevelFacing;
                foreach (OtherPlayer other in _client.Position.Others) feet = other.LevelVelocity;
                if (frame % 10 == 0) Receive(SocketMessageKind.Binary, _tick);
                Pump(1, 16);
            }
        }

        private void Pump(int times, int ms)
        {
            for (; times > 0; times--)
            {
                _nowMs += ms;
                _client.Pump();
            }
        }

        private void Answer(JsonValue frame)
        {
            string call = frame["call"].AsString;
            if (call == "position.appear") Receive(Keep);
            string value = call == "account.logIn" ? "{'player':12,'session':40,'expiresAtMs':1790000000000,'token':'t40','region':'eu'}" : "{'region':'eu','tickMs':100}";
            Receive("{'id':" + frame["id"] + ",'outcome':{'kind':'done','value':" + value + "}}");
        }

        private void Receive(string text) => Receive(SocketMessageKind.Text, Encoding.UTF8.GetBytes(text.Replace('\'', '"')));

        private void Receive(SocketMessageKind kind, byte[] bytes) => _arrived.Enqueue(new SocketMessage { Kind = kind, Bytes = bytes, Length = bytes.Length });
    }
}
