// A WebSocket as the client needs it: it never blocks, never throws and never calls back.
//
// `NetSocket` and `BrowserSocket` implement it, and a studio may bring its own for a console.
using System;
using System.Text;

namespace BlueMarble
{
    /// <summary>What has happened on a socket.</summary>
    public enum SocketMessageKind
    {
        /// <summary>The connection is open.</summary>
        Opened = 1,
        /// <summary>A whole text message, as UTF-8.</summary>
        Text = 2,
        /// <summary>A whole binary message.</summary>
        Binary = 3,
        /// <summary>The connection has ended, or couldn't be opened. The bytes may say why, as UTF-8.</summary>
        Closed = 4,
    }

    /// <summary>One thing that has happened on a socket.</summary>
    public struct SocketMessage
    {
        /// <summary>WebSocket's close code for a connection that broke.</summary>
        public const int Broken = 1006;

        /// <summary>What has happened.</summary>
        public SocketMessageKind Kind;

        /// <summary>The message, from index 0. The socket may reuse the array for the next one.</summary>
        public byte[] Bytes;

        /// <summary>How many of the bytes count.</summary>
        public int Length;

        /// <summary>WebSocket's close code, if the connection has ended.</summary>
        public int CloseCode;
    }

    /// <summary>A WebSocket that begins to connect when it's made. Disposing closes it.</summary>
    public interface IGameSocket : IDisposable
    {
        /// <summary>Bytes that wait to be sent.</summary>
        int BufferedBytes { get; }

        /// <summary>Copies a text or binary message and sends it later. Does nothing if the connection has ended.</summary>
        void Send(SocketMessageKind kind, byte[] bytes, int length);

        /// <summary>Takes the oldest thing that has happened. <see cref="SocketMessageKind.Closed"/> is the last one.</summary>
        bool TryReceive(out SocketMessage message);
    }

    /// <summary>Stands for a socket that couldn't even be made.</summary>
    internal sealed class FailedSocket : IGameSocket
    {
        private readonly byte[] _why;

        public FailedSocket(string why)
        {
            _why = Encoding.UTF8.GetBytes(why);
        }

        public int BufferedBytes => 0;

        public void Send(SocketMessageKind kind, byte[] bytes, int length)
        {
        }

        public bool TryReceive(out SocketMessage message)
        {
            message = new SocketMessage { Kind = SocketMessageKind.Closed, CloseCode = SocketMessage.Broken, Bytes = _why, Length = _why.Length };
            return true;
        }

        public void Dispose()
        {
        }
    }
}
