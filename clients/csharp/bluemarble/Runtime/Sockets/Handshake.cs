// Opens a WebSocket connection: the address, TCP, TLS, and the HTTP upgrade (RFC 6455, section 4.1).
//
// The reader thread of `NetSocket` calls `Connect`, which blocks. Any thread may abort it.
#if !UNITY_WEBGL || UNITY_EDITOR
using System;
using System.IO;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;

namespace BlueMarble
{
    internal sealed class Handshake
    {
        private const string AcceptSuffix = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
        // Common firewalls refuse a request without one.
        private const string UserAgent = "BlueMarble-CSharp";
        private const int HeadBytesMax = 16 * 1024;
        // The client gives a gateway three seconds at first. So a silent IPv6 address leaves time for an IPv4 one.
        private const int AddressMsMax = 1200;
        private const int WriteMsMax = 10000;

        private static readonly object ExitGate = new object();
        private static bool _isExiting;

        private readonly Uri _gateway;
        private readonly RemoteCertificateValidationCallback _checkCertificate;
        private readonly object _gate = new object();
        private Socket _socket;
        private bool _isAborted;

        // Mono's `Close` waits for an I/O thread that stops with the program. A `Close` at that moment would hang the exit.
        static Handshake()
        {
            AppDomain.CurrentDomain.ProcessExit += (sender, unused) =>
            {
                lock (ExitGate) _isExiting = true;
            };
        }

        public Handshake(Uri gateway, RemoteCertificateValidationCallback checkCertificate)
        {
            _gateway = gateway;
            _checkCertificate = checkCertificate;
        }

        private bool IsSecure => _gateway.Scheme == "wss";

        /// <summary>Returns the stream at its first frame. Throws whatever went wrong.</summary>
        public Stream Connect()
        {
            Stream stream = new NetworkStream(ConnectTcp());
            if (IsSecure)
            {
                var tls = new SslStream(stream, false, _checkCertificate);
                tls.AuthenticateAsClient(_gateway.IdnHost);
                stream = tls;
            }
            Upgrade(stream);
            return stream;
        }

        /// <summary>Closes the connection, so that whatever waits on it fails.</summary>
        public void Abort()
        {
            lock (_gate)
            {
                _isAborted = true;
                CloseSocket();
            }
        }

        private void CloseSocket()
        {
            Socket socket = _socket;
            if (socket == null) return;
            _socket = null;
            try
            {
                // This wakes a blocked reader at once. `Close` alone makes Mono wait for it.
                if (socket.Connected) socket.Shutdown(SocketShutdown.Both);
            }
            catch (SocketException)
            {
                // The other side was quicker.
            }
            lock (ExitGate)
            {
                if (!_isExiting) socket.Close();
            }
        }

        private Socket ConnectTcp()
        {
            // Mono knows no default ports for these schemes.
            int port = _gateway.Port > 0 ? _gateway.Port : IsSecure ? 443 : 80;
            IPAddress[] addresses = Dns.GetHostAddresses(_gateway.IdnHost);
            // The families take turns, since a network often lacks one of them as a whole (RFC 8305, section 4).
            int other = Array.FindIndex(addresses, each => each.AddressFamily != addresses[0].AddressFamily);
            if (other > 1) Array.Reverse(addresses, 1, other);
            for (int at = 0; at < addresses.Length; at++)
            {
                bool isLast = at == addresses.Length - 1;
                try
                {
                    Socket socket = NewSocket(addresses[at].AddressFamily);
                    IAsyncResult connecting = socket.BeginConnect(addresses[at], port, null, null);
                    if (!connecting.AsyncWaitHandle.WaitOne(isLast ? WriteMsMax : AddressMsMax)) continue;
                    socket.EndConnect(connecting);
                    return socket;
                }
                catch (SocketException) when (!isLast)
                {
                    // The next address may work.
                }
            }
            throw new IOException("The connection timed out.");
        }

        private Socket NewSocket(AddressFamily family)
        {
            lock (_gate)
            {
                if (_isAborted) throw new IOException("The connection was given up.");
                CloseSocket();
                return _socket = new Socket(family, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true, SendTimeout = WriteMsMax };
            }
        }

        private void Upgrade(Stream stream)
        {
            string key = Convert.ToBase64String(Platform.FillRandom(new byte[16]));
            string host = _gateway.HostNameType == UriHostNameType.Dns ? _gateway.Authority.Replace(_gateway.Host, _gateway.IdnHost) : _gateway.Authority;
            byte[] request = Encoding.ASCII.GetBytes(
                "GET " + _gateway.PathAndQuery + " HTTP/1.1\r\nHost: " + host + "\r\nUser-Agent: " + UserAgent +
                "\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: " + key + "\r\n\r\n");
            stream.Write(request, 0, request.Length);
            string accept;
            using (HashAlgorithm hash = Platform.Sha1()) accept = Convert.ToBase64String(hash.ComputeHash(Encoding.ASCII.GetBytes(key + AcceptSuffix)));
            string[] lines = ReadHead(stream).Split('\n');
            bool isAccepted = lines[0].StartsWith("HTTP/1.1 101", StringComparison.Ordinal) && Array.Exists(lines, line =>
                line.StartsWith("Sec-WebSocket-Accept:", StringComparison.OrdinalIgnoreCase) && line.Substring(line.IndexOf(':') + 1).Trim() == accept);
            if (!isAccepted) throw new IOException("The server opened no WebSocket, and answered \"" + lines[0] + "\".");
        }

        // Byte by byte, so that no frame behind the head is read with it.
        private static string ReadHead(Stream stream)
        {
            var head = new StringBuilder();
            var one = new byte[1];
            while (head.Length < 2 || head[head.Length - 1] != '\n' || head[head.Length - 2] != '\n')
            {
                if (stream.Read(one, 0, 1) == 0 || head.Length > HeadBytesMax) throw new IOException("The server sent no HTTP answer.");
                if (one[0] != '\r') head.Append((char)one[0]);
            }
            return head.ToString();
        }
    }
}
#endif
