// How a client connects, how patient it is, and where it remembers its player.
using System;
using System.Net.Security;

namespace BlueMarble
{
    /// <summary>Settings of a <see cref="Client"/>. The client reads them once, when you make it.</summary>
    public sealed class ClientOptions
    {
        /// <summary>Where this device remembers its player. By default <c>PlayerPrefs</c> in Unity, a file in Godot, and memory elsewhere.</summary>
        public IDeviceStore Device { get; set; }

        /// <summary>The game's version, such as <c>1.4.2</c>. The world compares its numbers with the lowest version that it admits. A game without one is older than any.</summary>
        public string Version { get; set; }

        /// <summary>Keeps name and password in memory, to log in again when the session ends after 24 hours.</summary>
        public bool KeepCredentials { get; set; } = true;

        /// <summary>Lets the world name further gateways, so that one address is enough.</summary>
        public bool FindGateways { get; set; } = true;

        /// <summary>A call that is undecided for this long ends as unavailable or uncertain.</summary>
        public int DeadlineMs { get; set; } = 15000;

        /// <summary>How long the client repeats a call that the world answers with <c>unavailable</c>.</summary>
        public int UnavailableMs { get; set; } = 5000;

        /// <summary>Calls that wait while 64 others are under way. Any further call is unavailable at once.</summary>
        public int WaitingMax { get; set; } = 1024;

        /// <summary>Checks the certificate of a <c>wss:</c> gateway in place of the system, for an authority of your own. WebGL ignores it.</summary>
        public RemoteCertificateValidationCallback CheckCertificate { get; set; }

        /// <summary>Opens a WebSocket, on platforms that demand their own, such as consoles.</summary>
        public Func<Uri, IGameSocket> OpenSocket { get; set; }

        /// <summary>Monotonic milliseconds. Tests replace it.</summary>
        internal Func<double> Clock { get; set; }

        /// <summary>From 0 to 1, for jitter. Tests replace it.</summary>
        internal Func<double> Jitter { get; set; }
    }

    /// <summary>How a player enters the world.</summary>
    public sealed class EnterOptions
    {
        /// <summary>Gets the place in the line while many log in at once, or the realm is full. Without it, the log-in gives up after some seconds.</summary>
        public Action<long> InLine { get; set; }

        /// <summary>Waits for the end of maintenance, which <see cref="Client.Door"/> shows meanwhile. Without it, the log-in is rejected.</summary>
        public bool WaitAtDoor { get; set; }

        /// <summary>The realm for a new player. The default is the nearest with room. A player who has a realm already goes there.</summary>
        public string Realm { get; set; }

        /// <summary>Remembers the player on this device, which also keeps the key of any guest. <c>EnterAsync()</c> then needs no password.</summary>
        public bool Remember { get; set; }

        /// <summary>Makes a new guest if the world refuses the one whom this device remembers. Ask the player first.</summary>
        public bool ReplaceLostGuest { get; set; }
    }
}
