// Messages between a socket's thread and the game's, in one buffer that is used again and again.
//
// `NetSocket` has one for each direction. Once the buffer has grown to what a game needs, nothing is allocated.
using System;
using System.Threading;

namespace BlueMarble
{
    internal sealed class MessageQueue
    {
        // The tag and the length.
        private const int HeadBytes = 8;

        private readonly object _gate = new object();
        private byte[] _buffer = new byte[4096];
        private int _from;
        private int _to;
        private bool _isEnded;

        public int Bytes
        {
            get { lock (_gate) return _to - _from; }
        }

        /// <summary>Makes `bytes` hold at least `length`, and keeps what it has.</summary>
        public static void Grow(ref byte[] bytes, int length)
        {
            if (bytes.Length < length) Array.Resize(ref bytes, Math.Max(length, 2 * bytes.Length));
        }

        /// <summary>Does nothing after `End`.</summary>
        public void Add(int tag, byte[] bytes, int length)
        {
            lock (_gate)
            {
                if (_isEnded) return;
                int needed = HeadBytes + length;
                // Moving only after half was read keeps the cost of each message the same in a long queue.
                if (_to + needed > _buffer.Length && _from >= _to - _from)
                {
                    Buffer.BlockCopy(_buffer, _from, _buffer, 0, _to - _from);
                    _to -= _from;
                    _from = 0;
                }
                Grow(ref _buffer, _to + needed);
                LittleEndian.Write32(_buffer, _to, tag);
                LittleEndian.Write32(_buffer, _to + 4, length);
                Buffer.BlockCopy(bytes, 0, _buffer, _to + HeadBytes, length);
                _to += needed;
                Monitor.PulseAll(_gate);
            }
        }

        /// <summary>Copies the oldest message into `bytes`. With `waits`, it returns false only after `End`.</summary>
        public bool TryTake(bool waits, ref byte[] bytes, out int tag, out int length)
        {
            lock (_gate)
            {
                while (waits && _from == _to && !_isEnded) Monitor.Wait(_gate);
                tag = length = 0;
                if (_from == _to) return false;
                tag = LittleEndian.Read32(_buffer, _from);
                length = LittleEndian.Read32(_buffer, _from + 4);
                Grow(ref bytes, length);
                Buffer.BlockCopy(_buffer, _from + HeadBytes, bytes, 0, length);
                _from += HeadBytes + length;
                Monitor.PulseAll(_gate);
                return true;
            }
        }

        /// <summary>Blocks while the queue holds more than this.</summary>
        public void WaitUntilBelow(int bytes)
        {
            lock (_gate)
            {
                while (_to - _from > bytes && !_isEnded) Monitor.Wait(_gate);
            }
        }

        public void End()
        {
            lock (_gate)
            {
                _isEnded = true;
                Monitor.PulseAll(_gate);
            }
        }
    }
}
