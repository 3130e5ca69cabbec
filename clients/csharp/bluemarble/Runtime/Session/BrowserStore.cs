// Keeps a second copy of the device's key in the browser's localStorage, for Unity's WebGL builds.
//
// Unity stores PlayerPrefs under the build's address, and hosts give each upload another path. localStorage belongs to the whole site.
#if UNITY_WEBGL && !UNITY_EDITOR
using System.Runtime.InteropServices;
using System.Text;

namespace BlueMarble
{
    internal sealed class BrowserStore : IDeviceStore
    {
        private readonly IDeviceStore _ofThisPath;
        private readonly string _name;

        public BrowserStore(IDeviceStore ofThisPath, string name)
        {
            _ofThisPath = ofThisPath;
            _name = name.Replace('\n', ' ');
        }

        /// <summary>A path that has a player keeps that player. A new path gets the one that was stored last.</summary>
        public string Read()
        {
            string own = _ofThisPath.Read(), shared = ReadShared();
            if (string.IsNullOrEmpty(own)) return shared;
            if (shared.Length == 0) WriteShared(own);
            return own;
        }

        public void Write(string text)
        {
            WriteShared(text);
            _ofThisPath.Write(text);
        }

        private string ReadShared()
        {
            for (int room = Encoding.UTF8.GetByteCount(_name); ; )
            {
                var bytes = new byte[room];
                int length = BlueMarbleLoad(bytes, Encoding.UTF8.GetBytes(_name, 0, _name.Length, bytes, 0), room);
                if (length <= room) return Encoding.UTF8.GetString(bytes, 0, length);
                room = length;
            }
        }

        private void WriteShared(string text)
        {
            byte[] bytes = Encoding.UTF8.GetBytes(_name + "\n" + text);
            BlueMarbleStore(bytes, bytes.Length);
        }

        [DllImport("__Internal")]
        private static extern int BlueMarbleLoad(byte[] bytes, int nameLength, int room);

        [DllImport("__Internal")]
        private static extern void BlueMarbleStore(byte[] bytes, int length);
    }
}
#endif
