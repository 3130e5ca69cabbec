// The part of the session that keeps the door, as the latest gateway has shown it.
using System;

namespace BlueMarble
{
    internal sealed partial class Session
    {
        private const int DoorPauseMsMax = 60000;

        private readonly string _version;
        // The last connection on which a gateway has shown the door, and the pause that it has asked for.
        private Link _doorLink;
        private long _doorPauseMs = RetryAfterMs;

        public event Action<Door> DoorChanged;

        public Door Door { get; private set; } = Door.Open;

        private void HeardOfDoor(Link link, JsonValue value)
        {
            _doorLink = link;
            _doorPauseMs = Math.Min(Math.Max(value["retryAfterMs"].AsLong, RetryAfterMs), DoorPauseMsMax);
            ShowDoor(new Door(value));
        }

        private void ShowDoor(Door door)
        {
            if (door.Json.ToString() == Door.Json.ToString()) return;
            Door = door;
            _callbacks.Enqueue(() => DoorChanged?.Invoke(door));
        }
    }
}
