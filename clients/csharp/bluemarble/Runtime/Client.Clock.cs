// The part of `Client` that knows the world's time and the ping.
namespace BlueMarble
{
    public sealed partial class Client
    {
        /// <summary>
        /// The world's time in Unix milliseconds, as rules have it in <c>now</c>. The first read starts the measuring. Until the
        /// answer, one ping later, you get the device's time.
        /// </summary>
        public long Now
        {
            get { lock (_main.Gate) return Position.Clock.Now; }
        }

        /// <summary>The usual time of a round trip to the gateway. It's 0 until one ping after the first read.</summary>
        public int PingMs
        {
            get { lock (_main.Gate) return Position.Clock.PingMs; }
        }
    }
}
