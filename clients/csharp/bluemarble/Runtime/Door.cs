// The door as one player sees it: the announcement, maintenance, the lowest version, and their ban or mute.
//
// `Session` reads it from the push `door`. Times are Unix milliseconds.
using System;
using System.Text.RegularExpressions;

namespace BlueMarble
{
    /// <summary>Why the world keeps a player out.</summary>
    public enum DoorRefusal
    {
        /// <summary>The door lets the player in.</summary>
        None,
        /// <summary>Only staff can play now.</summary>
        Maintenance,
        /// <summary>The game is older than <see cref="Door.LowestVersion"/>.</summary>
        ClientTooOld,
    }

    /// <summary>All that a player should know about entering the world and speaking in it. Each part is null while it doesn't apply.</summary>
    public sealed class Door
    {
        internal const string Push = "door";
        private const int VersionMax = 64;

        private static readonly string[] Parts = { "announcement", "maintenance", "lowestVersion", "refusal", "ban", "mute" };
        internal static readonly Door Open = new Door(JsonValue.Null);

        internal Door(JsonValue value)
        {
            Json = JsonValue.Object();
            foreach (string part in Parts) Json.With(part, value[part]);
            Announcement = value["announcement"].IsNull ? null : new DoorAnnouncement(value["announcement"]);
            Maintenance = value["maintenance"].IsNull ? null : new DoorMaintenance(value["maintenance"]);
            LowestVersion = value["lowestVersion"].AsString;
            Refusal = RefusalOf(value["refusal"].AsString);
            Ban = value["ban"].IsNull ? null : new ShownSanction(value["ban"]);
            Mute = value["mute"].IsNull ? null : new ShownSanction(value["mute"]);
        }

        /// <summary>The text that staff show to all players.</summary>
        public DoorAnnouncement Announcement { get; }

        /// <summary>The maintenance that is on, or planned.</summary>
        public DoorMaintenance Maintenance { get; }

        /// <summary>The world admits only games of this version or a later one.</summary>
        public string LowestVersion { get; }

        /// <summary>Why the world keeps this player out now. A client that was logged in returns by itself.</summary>
        public DoorRefusal Refusal { get; }

        /// <summary>A banned player stays connected, and can only read their sanctions and appeal.</summary>
        public ShownSanction Ban { get; }

        /// <summary>A muted player can send no text that others see.</summary>
        public ShownSanction Mute { get; }

        internal JsonValue Json { get; }

        internal static DoorRefusal RefusalOf(string reason) =>
            reason == "maintenance" ? DoorRefusal.Maintenance : reason == "client-too-old" ? DoorRefusal.ClientTooOld : DoorRefusal.None;

        internal static long? TimeIn(JsonValue value) => value.IsNull ? (long?)null : value.AsLong;

        internal static string CheckedVersion(string version)
        {
            if (version == null) return null;
            if (version.Length <= VersionMax && Regex.IsMatch(version, @"^v?[0-9]{1,10}(\.[0-9]{1,10}){0,3}([-+ ].*)?\z")) return version;
            throw new ArgumentException("Version must be text with one to four numbers, such as \"1.4.2\".");
        }
    }

    /// <summary>A text from staff for all players.</summary>
    public sealed class DoorAnnouncement
    {
        internal DoorAnnouncement(JsonValue value)
        {
            Text = value["text"].AsString;
            UntilMs = Door.TimeIn(value["untilMs"]);
        }

        /// <summary>Show it as plain text, and not as rich text.</summary>
        public string Text { get; }

        /// <summary>It disappears at this time. It's null if staff must end it.</summary>
        public long? UntilMs { get; }
    }

    /// <summary>Maintenance that is on, or planned.</summary>
    public sealed class DoorMaintenance
    {
        internal DoorMaintenance(JsonValue value)
        {
            Text = value["text"].AsString;
            StartsAtMs = value["startsAtMs"].AsLong;
            ExpectedEndMs = Door.TimeIn(value["expectedEndMs"]);
            IsOn = value["isOn"].AsBool;
        }

        /// <summary>Staff explain it with this text.</summary>
        public string Text { get; }

        /// <summary>From this time on, only staff can play.</summary>
        public long StartsAtMs { get; }

        /// <summary>Staff expect to open the world at this time. It's only an estimate, and null if they gave none.</summary>
        public long? ExpectedEndMs { get; }

        /// <summary>It's false while the maintenance is only planned.</summary>
        public bool IsOn { get; }
    }

    /// <summary>A ban or mute, as its player sees it.</summary>
    public sealed class ShownSanction
    {
        internal ShownSanction(JsonValue value)
        {
            Reason = value["reason"].AsString;
            UntilMs = Door.TimeIn(value["untilMs"]);
            CanAppeal = value["canAppeal"].AsBool;
            Number = value["number"].AsLong;
        }

        /// <summary>Staff have given this reason.</summary>
        public string Reason { get; }

        /// <summary>It ends at this time. It's null if it's permanent.</summary>
        public long? UntilMs { get; }

        /// <summary>Whether <c>moderation.appeal</c> would take an appeal now. It turns true a moment after the sanction appears.</summary>
        public bool CanAppeal { get; }

        /// <summary>Pass it to <c>moderation.appeal</c>. It's 0 unless the player can appeal.</summary>
        public long Number { get; }
    }
}
