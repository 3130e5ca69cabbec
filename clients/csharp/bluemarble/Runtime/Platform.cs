// Everything that differs between Unity, WebGL, Godot and plain .NET. No other file names an engine.
using System;
using System.Net.Security;
using System.Security.Cryptography;

namespace BlueMarble
{
    internal static class Platform
    {
        // On Mono, `Create` finds these classes by reflection, and code stripping removes them. Newer .NET wants `Create`.
#if NET5_0_OR_GREATER
        private static readonly RandomNumberGenerator Chance = RandomNumberGenerator.Create();

        public static HashAlgorithm Sha1() => SHA1.Create();

        public static HashAlgorithm Sha256() => SHA256.Create();
#else
        private static readonly RandomNumberGenerator Chance = new RNGCryptoServiceProvider();

        public static HashAlgorithm Sha1() => new SHA1Managed();

        public static HashAlgorithm Sha256() => new SHA256Managed();
#endif

        /// <summary>Fills `bytes` so that nobody can guess them.</summary>
        public static byte[] FillRandom(byte[] bytes)
        {
            lock (Chance) Chance.GetBytes(bytes);
            return bytes;
        }

        public static IGameSocket OpenSocket(Uri gateway, RemoteCertificateValidationCallback checkCertificate)
        {
#if UNITY_WEBGL && !UNITY_EDITOR
            return new BrowserSocket(gateway);
#else
            return new NetSocket(gateway, checkCertificate);
#endif
        }

#if UNITY_5_3_OR_NEWER
        public static string DeviceName() => UnityEngine.Application.platform.ToString();

#if UNITY_WEBGL && !UNITY_EDITOR
        public static IDeviceStore DeviceStore() => new BrowserStore(new PlayerPrefsStore(), "bluemarble.player/" + UnityEngine.Application.companyName + "/" + UnityEngine.Application.productName);
#else
        public static IDeviceStore DeviceStore() => new PlayerPrefsStore();
#endif

        private sealed class PlayerPrefsStore : IDeviceStore
        {
            private const string Name = "bluemarble.player";

            public string Read() => UnityEngine.PlayerPrefs.GetString(Name);

            public void Write(string text)
            {
                UnityEngine.PlayerPrefs.SetString(Name, text);
                // Unity saves by itself only when the game quits in order.
                UnityEngine.PlayerPrefs.Save();
            }
        }
#elif GODOT
        public static string DeviceName() => Godot.OS.GetName();

        public static IDeviceStore DeviceStore() => new FileDeviceStore(Godot.ProjectSettings.GlobalizePath("user://bluemarble-player.json"));
#else
        public static string DeviceName() => Environment.OSVersion.Platform.ToString();

        public static IDeviceStore DeviceStore() => new MemoryDeviceStore();
#endif
    }
}
