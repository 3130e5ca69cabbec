// A gateway whose frames a test writes. It serves all sockets of one client in turn.
using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;

namespace BlueMarble.Tests
{
    internal sealed class ScriptedGateway : IGameSocket
    {
        private readonly Queue<SocketMessage> _arrived = new Queue<SocketMessage>();

        /// <summary>The client's calls, oldest first.</summary>
        public List<JsonValue> Sent { get; } = new List<JsonValue>();

        public bool IsDropped { get; private set; }

        public int BufferedBytes => 0;

        public IGameSocket Open(Uri address)
        {
            _arrived.Clear();
            _arrived.Enqueue(new SocketMessage { Kind = SocketMessageKind.Opened });
            return this;
        }

        /// <summary>Single quotes stand for double ones.</summary>
        public void Receive(string text) => Receive(SocketMessageKind.Text, Encoding.UTF8.GetBytes(text.Replace('\'', '"')));

        public void Receive(SocketMessageKind kind, byte[] bytes) => _arrived.Enqueue(new SocketMessage { Kind = kind, Bytes = bytes, Length = bytes.Length });

        /// <summary>The latest call of this name, or null.</summary>
        public JsonValue Last(string call) => Sent.LastOrDefault(frame => frame["call"].AsString == call);

        public void Send(SocketMessageKind kind, byte[] bytes, int length)
        {
            if (kind == SocketMessageKind.Text) Sent.AddRange(ServerFrame.FramesIn(JsonValue.Parse(Encoding.UTF8.GetString(bytes, 0, length))));
        }

        public bool TryReceive(out SocketMessage message)
        {
            bool hasOne = _arrived.Count > 0;
            message = hasOne ? _arrived.Dequeue() : default(SocketMessage);
            return hasOne;
        }

        public void Dispose() => IsDropped = true;
    }
}
