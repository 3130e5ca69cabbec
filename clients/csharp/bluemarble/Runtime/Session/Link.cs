// One connection to a gateway, and whether it lives. Nothing reports it when a phone changes networks.
//
// `Session` has at most one. Once the gateway has sent a list of frames, text frames wait for `Flush` and leave as one list.
using System;
using System.IO;
using System.Text;

namespace BlueMarble
{
    internal enum LinkStage { Opening, Open, Proven }

    internal sealed class Link
    {
        public const int ListFramesMax = 256;
        // A gateway closes the connection for a longer message.
        private const int ListBytesMax = 16 * 1024;
        // A gateway answers calls within 5 s, and log-ins, which wait for a slow hash, within 10 s.
        private const int AnswerMsMax = 6000;
        private const int LoginAnswerMsMax = 12000;
        private const int HeartbeatAfterMs = 10000;
        // A slower transfer is taken for a dead connection.
        private const double BytesPerMsMin = 10;
        private const double Never = double.PositiveInfinity;

        private readonly double _opensByMs;
        // An opening bracket, and the frames that wait with commas between them.
        private readonly MemoryStream _list = new MemoryStream();
        private byte[] _first;
        private int _unsent;
        private double _heardAtMs;
        private double _heartbeatAtMs = Never;
        private double _arrivesByMs = double.NegativeInfinity;

        public Link(IGameSocket socket, double nowMs, double openingMs)
        {
            Socket = socket;
            _opensByMs = nowMs + openingMs;
            _heardAtMs = nowMs;
        }

        public IGameSocket Socket { get; }

        public LinkStage Stage { get; set; }

        public double ProvenAtMs { get; private set; } = Never;

        /// <summary>The gateway has sent a list. Only then may the client send one.</summary>
        public bool TakesLists { get; set; }

        public void Send(JsonValue frame)
        {
            byte[] bytes = Encoding.UTF8.GetBytes(frame.ToString());
            if (_unsent == ListFramesMax || _list.Length + bytes.Length + ",]".Length > ListBytesMax) Flush();
            if (_unsent++ == 0) _first = bytes;
            _list.WriteByte((byte)(_unsent == 1 ? '[' : ','));
            _list.Write(bytes, 0, bytes.Length);
            if (!TakesLists) Flush();
        }

        /// <summary>The wait for a heartbeat's or a log-in's answer begins now, so a slow listener must not hold its frame back.</summary>
        public void SendNow(JsonValue frame)
        {
            Send(frame);
            Flush();
        }

        /// <summary>Sends the frames that wait, and returns their number. A lone frame leaves as it is.</summary>
        public int Flush()
        {
            int count = _unsent;
            if (count == 0) return 0;
            _list.WriteByte((byte)']');
            if (count == 1) Socket.Send(SocketMessageKind.Text, _first, _first.Length);
            else Socket.Send(SocketMessageKind.Text, _list.GetBuffer(), (int)_list.Length);
            _list.SetLength(0);
            _unsent = 0;
            return count;
        }

        public void Proven(double nowMs)
        {
            Stage = LinkStage.Proven;
            ProvenAtMs = nowMs;
        }

        public void Heard(double nowMs)
        {
            _heardAtMs = nowMs;
            _heartbeatAtMs = Never;
        }

        /// <summary>A long answer is on its way, and a socket shows none of it before it has all.</summary>
        public void Announced(long bytes, double nowMs) => _arrivesByMs = nowMs + bytes / BytesPerMsMin;

        public void HeartbeatSent(double nowMs) => _heartbeatAtMs = nowMs;

        /// <summary>`awaitingSinceMs` is of the oldest call without an answer, or infinity.</summary>
        public double HeartbeatDueAtMs(double awaitingSinceMs) => awaitingSinceMs == Never && _heartbeatAtMs == Never ? _heardAtMs + HeartbeatAfterMs : Never;

        /// <summary>When it is given up, if nothing arrives until then.</summary>
        public double DeadAtMs(double awaitingSinceMs)
        {
            if (Stage == LinkStage.Opening) return _opensByMs;
            if (Stage == LinkStage.Open) return awaitingSinceMs + LoginAnswerMsMax;
            return Math.Max(Math.Min(awaitingSinceMs, _heartbeatAtMs), Math.Max(_heardAtMs, _arrivesByMs)) + AnswerMsMax;
        }
    }
}
