// The browser's WebSocket, for Unity's WebGL builds, which have neither threads nor .NET's sockets.
//
// `Platform` opens it. `Plugins/WebGL/BlueMarble.jslib` is its other half, and holds the messages until they are read.
// It polls, because the way to call C# from JavaScript differs between releases of Unity.
// Only numbers and byte arrays cross. IL2CPP passes such an array as a pointer into the heap, so nothing is allocated.
#if UNITY_WEBGL && !UNITY_EDITOR
using System;
using System.Runtime.InteropServices;
using System.Text;

namespace BlueMarble
{
    internal sealed class BrowserSocket : IGameSocket
    {
        private readonly int _number;
        private byte[] _received = new byte[1024];

        public BrowserSocket(Uri gateway)
        {
            byte[] address = Encoding.UTF8.GetBytes(gateway.AbsoluteUri);
            _number = BlueMarbleOpen(address, address.Length);
        }

        public int BufferedBytes => BlueMarbleBufferedBytes(_number);

        public void Send(SocketMessageKind kind, byte[] bytes, int length) => BlueMarbleSend(_number, (int)kind, bytes, length);

        public bool TryReceive(out SocketMessage message)
        {
            message = default(SocketMessage);
            int length = BlueMarbleNextLength(_number);
            if (length < 0) return false;
            if (_received.Length < length) _received = new byte[Math.Max(length, 2 * _received.Length)];
            // The kind, or the close code.
            int tag = BlueMarbleTake(_number, _received);
            bool isClosed = tag >= (int)SocketMessageKind.Closed;
            message = new SocketMessage { Kind = isClosed ? SocketMessageKind.Closed : (SocketMessageKind)tag, Bytes = _received, Length = length, CloseCode = isClosed ? tag : 0 };
            return true;
        }

        public void Dispose() => BlueMarbleClose(_number);

        [DllImport("__Internal")]
        private static extern int BlueMarbleOpen(byte[] address, int length);

        [DllImport("__Internal")]
        private static extern void BlueMarbleSend(int number, int kind, byte[] bytes, int length);

        [DllImport("__Internal")]
        private static extern int BlueMarbleBufferedBytes(int number);

        [DllImport("__Internal")]
        private static extern int BlueMarbleNextLength(int number);

        [DllImport("__Internal")]
        private static extern int BlueMarbleTake(int number, byte[] into);

        [DllImport("__Internal")]
        private static extern void BlueMarbleClose(int number);
    }
}
#endif
