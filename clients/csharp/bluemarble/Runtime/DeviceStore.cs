// Where a game remembers its player on this device: one text, which `DeviceKeys` reads and writes.
//
// Anybody who reads that text can play as the player.
using System.IO;
using System.Text;

namespace BlueMarble
{
    /// <summary>Keeps one secret text on this device. Implement it to use a keychain or a console's save data.</summary>
    public interface IDeviceStore
    {
        /// <summary>The text, or null or empty if there is none.</summary>
        string Read();

        /// <summary>Replaces the text. It must be saved when this returns.</summary>
        void Write(string text);
    }

    /// <summary>Forgets the player when the program ends.</summary>
    public sealed class MemoryDeviceStore : IDeviceStore
    {
        private string _text;

        /// <inheritdoc/>
        public string Read() => _text;

        /// <inheritdoc/>
        public void Write(string text) => _text = text;
    }

    /// <summary>Remembers the player in a file. Choose a folder that only this user can read.</summary>
    public sealed class FileDeviceStore : IDeviceStore
    {
        private readonly string _path;

        /// <summary>One file holds one player.</summary>
        public FileDeviceStore(string path)
        {
            _path = Path.GetFullPath(path);
        }

        /// <inheritdoc/>
        public string Read() => File.Exists(_path) ? File.ReadAllText(_path) : null;

        /// <inheritdoc/>
        public void Write(string text)
        {
            // A program that ends meanwhile leaves the former text.
            string next = _path + ".new";
            byte[] bytes = Encoding.UTF8.GetBytes(text);
            Directory.CreateDirectory(Path.GetDirectoryName(_path));
            using (FileStream file = File.Create(next))
            {
                file.Write(bytes, 0, bytes.Length);
                file.Flush(true);
            }
            if (File.Exists(_path)) File.Replace(next, _path, null);
            else File.Move(next, _path);
        }
    }
}
