// What a session takes along to another gateway or process: its token, and the writes that only one disk had.
//
// A gateway that dies takes its memory of those writes with it. So the client hands them in when it resumes, and the
// next gateway reports whether a failover has lost them.
using System;
using System.Collections.Generic;

namespace BlueMarble
{
    /// <summary>Commands of this player that a failover has lost. They were acknowledged with <see cref="Ack.One"/>.</summary>
    public sealed class RegionLost
    {
        internal const string Push = "region-lost";

        internal RegionLost(JsonValue value)
        {
            Region = value["region"].AsString;
            Epoch = value["epoch"].AsLong;
            From = value["from"].AsLong;
            To = value["to"].AsLong;
        }

        /// <summary>The region that lost them.</summary>
        public string Region { get; }

        /// <summary>The <see cref="Outcome.Epoch"/> of the lost commands.</summary>
        public long Epoch { get; }

        /// <summary>The lowest <see cref="Outcome.Order"/> that is lost.</summary>
        public long From { get; }

        /// <summary>The highest one.</summary>
        public long To { get; }
    }

    internal sealed class LogPosition
    {
        public string Region;
        public long Epoch;
        public long Order;
    }

    /// <summary>The highest position of each region and epoch.</summary>
    internal sealed class AckedAtOne
    {
        // A gateway takes no more. Beyond, the oldest is forgotten.
        private const int PositionsMax = 64;

        private readonly List<LogPosition> _positions = new List<LogPosition>();

        public void Note(LogPosition position)
        {
            LogPosition known = _positions.Find(each => each.Region == position.Region && each.Epoch == position.Epoch);
            if (known != null && known.Order >= position.Order) return;
            _positions.Remove(known);
            _positions.Add(position);
            if (_positions.Count > PositionsMax) _positions.RemoveAt(0);
        }

        public void Forget(RegionLost lost) => _positions.RemoveAll(each => each.Region == lost.Region && each.Epoch == lost.Epoch && each.Order <= lost.To);

        /// <summary>Null if there are none.</summary>
        public JsonValue ToJson() => _positions.Count == 0 ? null :
            JsonValue.List(_positions, each => JsonValue.Object().With("region", each.Region).With("epoch", each.Epoch).With("order", each.Order));
    }

    internal sealed class StoredSession
    {
        private static readonly DateTime UnixEpoch = new DateTime(1970, 1, 1, 0, 0, 0, DateTimeKind.Utc);

        public StoredSession(string token, AckedAtOne atOne, long nextNumber)
        {
            Token = token;
            AtOne = atOne;
            NextNumber = nextNumber;
        }

        public string Token { get; }

        public AckedAtOne AtOne { get; }

        /// <summary>Lower command numbers are used up.</summary>
        public long NextNumber { get; }

        /// <summary>Null for a text that is no stored session.</summary>
        public static StoredSession Parse(string text)
        {
            JsonValue given = JsonText.ParseOrNull(text);
            if (given["token"].AsString == null) return null;
            var atOne = new AckedAtOne();
            foreach (JsonValue each in given["atOne"].Items)
            {
                atOne.Note(new LogPosition { Region = each["region"].AsString, Epoch = each["epoch"].AsLong, Order = each["order"].AsLong });
            }
            // A phone ends a game without notice, so the text may be older than the last command. A number that is used
            // again would get that command's answer. The clock's microseconds lie above all of them.
            long microseconds = (DateTime.UtcNow - UnixEpoch).Ticks / 10;
            return new StoredSession(given["token"].AsString, atOne, Math.Max(given["nextNumber"].AsLong, microseconds));
        }

        public override string ToString() =>
            JsonValue.Object().With("token", Token).WithOptional("atOne", AtOne.ToJson()).With("nextNumber", NextNumber).ToString();
    }
}
