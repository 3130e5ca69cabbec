// A WebSocket client (RFC 6455) on .NET's sockets, with one thread that reads and one that writes.
//
// `Platform` opens it everywhere but in WebGL. `ClientWebSocket` would do, but it allocates for each message on Mono.
// Invariant: no exception leaves these threads. Whatever goes wrong ends the connection, and the game reads why.
#if !UNITY_WEBGL || UNITY_EDITOR
using System;
using System.IO;
using System.Net.Security;
using System.Text;
using System.Threading;

namespace BlueMarble
{
    internal sealed class NetSocket : IGameSocket
    {
        // The longest answers have some hundred kilobytes.
        private const int MessageBytesMax = 16 * 1024 * 1024;
        // While the game doesn't pump, reading stops here. The gateway then sends less, and in the end closes the connection.
        private const int UnreadBytesMax = 1024 * 1024;
        private const int StackBytes = 256 * 1024;
        private const int Continuation = 0, Text = 1, Binary = 2, Close = 8, Ping = 9, Pong = 10;
        private const int ControlBytesMax = 125;
        private const int NoCloseCode = 1005;

        private static readonly byte[] NormalClosure = { 1000 >> 8, 1000 & 255 };

        // The tag of an incoming message is its kind, or the close code.
        private readonly MessageQueue _incoming = new MessageQueue();
        private readonly MessageQueue _outgoing = new MessageQueue();
        private readonly Handshake _handshake;
        private readonly byte[] _head = new byte[8];
        private readonly byte[] _control = new byte[ControlBytesMax];
        private byte[] _received = new byte[1024];
        private volatile Stream _stream;

        public NetSocket(Uri gateway, RemoteCertificateValidationCallback checkCertificate)
        {
            _handshake = new Handshake(gateway, checkCertificate);
            Start(Read, "BlueMarble reader");
        }

        public int BufferedBytes => _outgoing.Bytes;

        public void Send(SocketMessageKind kind, byte[] bytes, int length) => _outgoing.Add(kind == SocketMessageKind.Text ? Text : Binary, bytes, length);

        public bool TryReceive(out SocketMessage message)
        {
            bool isThere = _incoming.TryTake(false, ref _received, out int tag, out int length);
            bool isClosed = tag >= (int)SocketMessageKind.Closed;
            message = new SocketMessage { Kind = isClosed ? SocketMessageKind.Closed : (SocketMessageKind)tag, Bytes = _received, Length = length, CloseCode = isClosed ? tag : 0 };
            return isThere;
        }

        public void Dispose()
        {
            _incoming.End();
            _outgoing.Add(Close, NormalClosure, NormalClosure.Length);
            _outgoing.End();
            // Otherwise the writer sends what is left, and then closes.
            if (_stream == null) _handshake.Abort();
        }

        private static void Start(ThreadStart run, string name) => new Thread(run, StackBytes) { IsBackground = true, Name = name }.Start();

        private void Read()
        {
            try
            {
                _stream = _handshake.Connect();
                Start(Write, "BlueMarble writer");
                _incoming.Add((int)SocketMessageKind.Opened, _head, 0);
                ReadMessages(new BufferedStream(_stream, 8192));
            }
            catch (Exception error)
            {
                byte[] why = Encoding.UTF8.GetBytes(error.GetBaseException().Message);
                _incoming.Add(SocketMessage.Broken, why, why.Length);
                _handshake.Abort();
            }
            finally
            {
                Dispose();
            }
        }

        // Returns when the gateway closes the connection.
        private void ReadMessages(Stream stream)
        {
            var message = new byte[1024];
            int length = 0;
            int kind = Continuation;
            while (true)
            {
                _incoming.WaitUntilBelow(UnreadBytesMax);
                Fill(stream, _head, 0, 2);
                bool isLast = (_head[0] & 0x80) != 0;
                int opcode = _head[0] & 0x7f;
                long size = ReadSize(stream, _head[1]);
                if (opcode == Close || opcode == Ping || opcode == Pong)
                {
                    if (!isLast || size > ControlBytesMax) throw new InvalidDataException("The gateway sent a control frame that is none.");
                    if (!ReadControl(stream, opcode, (int)size)) return;
                    continue;
                }
                if (opcode > Binary || (opcode == Continuation) == (kind == Continuation)) throw new InvalidDataException("The gateway sent a frame out of order.");
                if (size > MessageBytesMax - length) throw new InvalidDataException("The gateway sent a message of more than 16 MiB.");
                if (opcode != Continuation) kind = opcode;
                MessageQueue.Grow(ref message, length + (int)size);
                Fill(stream, message, length, (int)size);
                length += (int)size;
                if (!isLast) continue;
                _incoming.Add((int)(kind == Text ? SocketMessageKind.Text : SocketMessageKind.Binary), message, length);
                length = 0;
                kind = Continuation;
            }
        }

        private long ReadSize(Stream stream, byte first)
        {
            if (first < 126) return first;
            int count = first == 126 ? 2 : 8;
            if (first <= 127) Fill(stream, _head, 0, count);
            if (first > 127 || (count == 8 && _head[0] > 127)) throw new InvalidDataException("The gateway sent a masked frame, or a size that is none.");
            long size = 0;
            for (int at = 0; at < count; at++) size = size << 8 | _head[at];
            return size;
        }

        // False for a close frame.
        private bool ReadControl(Stream stream, int opcode, int size)
        {
            Fill(stream, _control, 0, size);
            if (opcode == Ping && _outgoing.Bytes < UnreadBytesMax) _outgoing.Add(Pong, _control, size);
            if (opcode != Close) return true;
            int code = size < 2 ? NoCloseCode : _control[0] << 8 | _control[1];
            int reason = Math.Max(size - 2, 0);
            Buffer.BlockCopy(_control, size - reason, _control, 0, reason);
            _incoming.Add(code < 1000 ? SocketMessage.Broken : code, _control, reason);
            return false;
        }

        private static void Fill(Stream stream, byte[] bytes, int at, int count)
        {
            for (int end = at + count; at < end;)
            {
                int read = stream.Read(bytes, at, end - at);
                if (read == 0) throw new EndOfStreamException("The connection broke.");
                at += read;
            }
        }

        private void Write()
        {
            var message = new byte[1024];
            var frame = new byte[1024];
            var mask = new byte[4];
            try
            {
                while (_outgoing.TryTake(true, ref message, out int opcode, out int length))
                {
                    // The protocol has no message above 16 KiB, so two bytes hold the size.
                    int head = length < 126 ? 2 : 4;
                    MessageQueue.Grow(ref frame, head + 4 + length);
                    frame[0] = (byte)(0x80 | opcode);
                    frame[1] = (byte)(0x80 | Math.Min(length, 126));
                    frame[2] = (byte)(length >> 8);
                    frame[3] = (byte)length;
                    Buffer.BlockCopy(Platform.FillRandom(mask), 0, frame, head, 4);
                    for (int at = 0; at < length; at++) frame[head + 4 + at] = (byte)(message[at] ^ mask[at & 3]);
                    _stream.Write(frame, 0, head + 4 + length);
                }
            }
            catch (Exception)
            {
                // The reader fails too, and reports it. Nothing may block here: Mono ends a program by aborting its threads.
                _outgoing.End();
            }
            finally
            {
                _handshake.Abort();
            }
        }
    }
}
#endif
