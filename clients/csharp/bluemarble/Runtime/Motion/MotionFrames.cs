// The bytes of motion frames: updates to the gateway, and ticks, corrections and things from it.
//
// docs/reference/motion.md has every byte. Frames are read where they lie, so nothing is allocated.
// Invariant: a frame that is cut, too long, or has a place that isn't on Earth is refused whole.
using System;
using System.Text;

namespace BlueMarble
{
    /// <summary>Why the world has put the player back.</summary>
    public enum CorrectionReason
    {
        /// <summary>The player can't be there: they moved faster than 12 m/s, or the world has them appear at a spawn point.</summary>
        TooFast = 1,
        /// <summary>The region beyond the edge is full.</summary>
        OutsideRegion = 2,
        /// <summary>The region has lost the player, or they were at sea when the connection broke. The client enters again.</summary>
        NotInTheWorld = 3,
        /// <summary>A rule has moved the player, such as through a portal. Only on a map.</summary>
        Moved = 4,
        /// <summary>A wall, water or a closed door is in the way. Only on a map.</summary>
        Blocked = 5,
    }

    /// <summary>The world didn't take a move. The player stands at <see cref="Place"/>.</summary>
    public struct Correction
    {
        /// <summary>Where the player stands.</summary>
        public Place Place { get; internal set; }

        /// <summary>The same place in tiles, if the player is on a map.</summary>
        public TilePoint Point { get; internal set; }

        /// <summary>The same place, if the player is on a level.</summary>
        public LevelPoint LevelPoint { get; internal set; }

        /// <summary>Why.</summary>
        public CorrectionReason Reason { get; internal set; }

        internal uint Sequence { get; set; }
    }

    internal static class LittleEndian
    {
        public static short Read16(byte[] bytes, int at) => unchecked((short)(bytes[at] | bytes[at + 1] << 8));

        public static int Read32(byte[] bytes, int at) => bytes[at] | bytes[at + 1] << 8 | bytes[at + 2] << 16 | bytes[at + 3] << 24;

        public static ushort ReadUnsigned16(byte[] bytes, int at) => unchecked((ushort)Read16(bytes, at));

        public static uint ReadUnsigned32(byte[] bytes, int at) => unchecked((uint)Read32(bytes, at));

        public static void Write16(byte[] bytes, int at, int number)
        {
            bytes[at] = (byte)(number & 255);
            bytes[at + 1] = (byte)(number >> 8 & 255);
        }

        public static void Write32(byte[] bytes, int at, int number)
        {
            Write16(bytes, at, number);
            Write16(bytes, at + 2, number >> 16);
        }
    }

    internal static class MotionFrames
    {
        public const int LevelUpdateBytes = 27;

        public static int LengthOfUpdate(byte[] frame) => frame[0] == 4 ? 21 : LevelUpdateBytes;

        public static void WriteUpdate(byte[] frame, uint sequence, Track track)
        {
            frame[0] = (byte)(track.Place.HasHeight ? 7 : 4);
            LittleEndian.Write32(frame, 1, unchecked((int)sequence));
            LittleEndian.Write32(frame, 5, unchecked((int)(long)track.AtMs));
            LittleEndian.Write32(frame, 9, track.Place.Lat);
            LittleEndian.Write32(frame, 13, track.Place.Lon);
            LittleEndian.Write16(frame, 17, track.North);
            LittleEndian.Write16(frame, 19, track.East);
            LittleEndian.Write32(frame, 21, track.Place.Up);
            LittleEndian.Write16(frame, 25, track.Rise);
        }

        public static bool TryReadCorrection(byte[] bytes, int length, out Correction correction)
        {
            bool isOne = (length == 14 ? bytes[0] == 3 : length == 18 && bytes[0] == 9) && ArePlaces(bytes, 5, 1, 0) && bytes[13] >= 1 && bytes[13] <= 5;
            correction = !isOne ? default(Correction) :
                new Correction { Sequence = LittleEndian.ReadUnsigned32(bytes, 1), Place = PlaceAt(bytes, 5, length == 14 ? 0 : LittleEndian.Read32(bytes, 14)), Reason = (CorrectionReason)bytes[13] };
            return isOne;
        }

        public static bool ArePlaces(byte[] bytes, int at, int count, int stride)
        {
            for (; count > 0; count--, at += stride)
            {
                if (!Place.IsOnEarth(LittleEndian.Read32(bytes, at), LittleEndian.Read32(bytes, at + 4))) return false;
            }
            return true;
        }

        public static Place PlaceAt(byte[] bytes, int at, int up) => new Place(LittleEndian.Read32(bytes, at), LittleEndian.Read32(bytes, at + 4), up);
    }

    /// <summary>The players in sight, as of one time of the region's clock.</summary>
    internal struct TickFrame
    {
        private const int HeadBytes = 5;
        private const int FlatKind = 5;
        private const int LevelKind = 8;

        private byte[] _bytes;

        public int Count { get; private set; }

        public uint TimeMs => LittleEndian.ReadUnsigned32(_bytes, 1);

        private int PlayerBytes => _bytes[0] == LevelKind ? 24 : 16;

        public static bool TryRead(byte[] bytes, int length, out TickFrame frame)
        {
            frame = new TickFrame { _bytes = bytes };
            if (length < HeadBytes || bytes[0] != FlatKind && bytes[0] != LevelKind) return false;
            frame.Count = (length - HeadBytes) / frame.PlayerBytes;
            return (length - HeadBytes) % frame.PlayerBytes == 0 && MotionFrames.ArePlaces(bytes, HeadBytes + 4, frame.Count, frame.PlayerBytes);
        }

        public long PlayerAt(int index) => LittleEndian.ReadUnsigned32(_bytes, HeadBytes + index * PlayerBytes);

        /// <summary>A player who is hidden from now on stands at the South Pole, with a speed that nobody has.</summary>
        public bool HasVanishedAt(int index)
        {
            int at = HeadBytes + index * PlayerBytes;
            return LittleEndian.Read32(_bytes, at + 4) == -900000000 && _bytes[at + 12] == 0 && _bytes[at + 13] == 0x80;
        }

        public Track TrackAt(int index, double atMs)
        {
            int at = HeadBytes + index * PlayerBytes;
            Place place = MotionFrames.PlaceAt(_bytes, at + 4, _bytes[0] == LevelKind ? LittleEndian.Read32(_bytes, at + 16) : 0);
            var track = new Track { Place = place, North = LittleEndian.Read16(_bytes, at + 12), East = LittleEndian.Read16(_bytes, at + 14), AtMs = atMs };
            if (!place.HasHeight) return track;
            track.Rise = LittleEndian.Read16(_bytes, at + 20);
            track.RiseCm = LittleEndian.ReadUnsigned16(_bytes, at + 22);
            return track;
        }
    }

    /// <summary>Where a thing is, and for how long it goes on.</summary>
    internal struct Way
    {
        public Track Track;
        public int UpCentimetres;
        public int LastsMs;

        /// <summary>A player goes on until further news comes.</summary>
        public static Way Endless(Track track) => new Way { Track = track, LastsMs = int.MaxValue };

        /// <summary>The end is exact, because a thing may stop one unit before a wall.</summary>
        public Place At(double nowMs) => Track.After(Math.Max(0, Math.Min(nowMs - Track.AtMs, LastsMs)));
    }

    /// <summary>Things that came, changed or went. Only a frame with rows allocates.</summary>
    internal struct ThingsFrame
    {
        private const int HeadBytes = 8;
        private const int FlatKind = 6;
        private const int RisingKind = 10;

        private byte[] _bytes;

        public int Count { get; private set; }

        /// <summary>`rows` and `gone`, or null.</summary>
        public JsonValue Described { get; private set; }

        public uint TimeMs => LittleEndian.ReadUnsigned32(_bytes, 1);

        /// <summary>This frame and those that go on with it hold everything in sight.</summary>
        public bool IsAll => (_bytes[5] & 1) != 0;

        public bool IsMore => (_bytes[5] & 2) != 0;

        private int ThingBytes => _bytes[0] == RisingKind ? 24 : 22;

        public static bool TryRead(byte[] bytes, int length, out ThingsFrame frame)
        {
            frame = new ThingsFrame { _bytes = bytes, Described = JsonValue.Null };
            if (length < HeadBytes || bytes[0] != FlatKind && bytes[0] != RisingKind) return false;
            frame.Count = LittleEndian.ReadUnsigned16(bytes, 6);
            int end = HeadBytes + frame.Count * frame.ThingBytes;
            if (length < end || !MotionFrames.ArePlaces(bytes, HeadBytes + 4, frame.Count, frame.ThingBytes)) return false;
            if (length == end) return true;
            frame.Described = JsonText.ParseOrNull(Encoding.UTF8.GetString(bytes, end, length - end));
            return frame.Described.Kind == JsonKind.Object && frame.HasPlacesForAllRows();
        }

        public long NumberAt(int index) => LittleEndian.ReadUnsigned32(_bytes, HeadBytes + index * ThingBytes);

        public Way WayAt(int index, double nowMs)
        {
            int at = HeadBytes + index * ThingBytes;
            int lastsMs = LittleEndian.ReadUnsigned16(_bytes, at + 20) * 10;
            int up = LittleEndian.Read32(_bytes, at + 12);
            Track track = Track.Standing(MotionFrames.PlaceAt(_bytes, at + 4, up), nowMs);
            if (lastsMs > 0)
            {
                track.North = LittleEndian.Read16(_bytes, at + 16);
                track.East = LittleEndian.Read16(_bytes, at + 18);
                if (_bytes[0] == RisingKind && track.Place.HasHeight) track.Rise = LittleEndian.Read16(_bytes, at + 22);
            }
            return new Way { Track = track, UpCentimetres = up, LastsMs = lastsMs };
        }

        private bool HasPlacesForAllRows()
        {
            var numbers = new long[Count];
            for (int index = 0; index < Count; index++) numbers[index] = NumberAt(index);
            Array.Sort(numbers);
            foreach (JsonValue row in Described["rows"].Items)
            {
                if (Array.BinarySearch(numbers, row["thing"].AsLong) < 0) return false;
            }
            return true;
        }
    }
}
