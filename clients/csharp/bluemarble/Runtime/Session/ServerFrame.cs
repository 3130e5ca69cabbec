// A text frame from a gateway: the answer to a call, a push, or the error before a connection is closed.
//
// `Session` reads each one. Fields that it doesn't know are ignored, since a later release may add some.
using System;
using System.Collections.Generic;
using System.Linq;

namespace BlueMarble
{
    internal sealed class ServerFrame
    {
        private const int RetryAfterMsMax = 60000;
        private const int SlipMax = 256;

        public long Id;
        public Outcome Outcome;
        /// <summary>Where a region decided the command, if a single disk had it.</summary>
        public LogPosition AtOne;
        public string Slip;
        public string Push;
        public JsonValue Value;
        public string Error;

        /// <summary>Returns the unchecked frames of a text message. Throws a `FormatException` for a list that is empty or too long.</summary>
        public static IReadOnlyList<JsonValue> FramesIn(JsonValue message)
        {
            if (message.Kind != JsonKind.List) return new[] { message };
            if (message.Items.Count > 0 && message.Items.Count <= Link.ListFramesMax) return message.Items;
            throw new FormatException("A gateway sent a list of " + message.Items.Count + " frames.");
        }

        /// <summary>Throws a `FormatException` for what no gateway sends.</summary>
        public static ServerFrame Of(JsonValue given)
        {
            if (given["push"].AsString != null) return new ServerFrame { Push = given["push"].AsString, Value = given["value"] };
            if (given["w"].Kind == JsonKind.List) return new ServerFrame { Push = "watched", Value = WatchedOf(given["w"]) };
            if (given["error"].AsString != null) return new ServerFrame { Error = given["error"].AsString };
            if (!given["id"].IsCount) throw new FormatException("A gateway sent an answer without an id.");
            var frame = new ServerFrame { Id = given["id"].AsLong, Outcome = OutcomeOf(given["outcome"]) };
            string slip = given["outcome"]["slip"].AsString;
            if (!string.IsNullOrEmpty(slip) && slip.Length <= SlipMax) frame.Slip = slip;
            JsonValue atOne = given["atOne"];
            if (atOne.IsNull) return frame;
            if (string.IsNullOrEmpty(atOne["region"].AsString) || !atOne["epoch"].IsCount || frame.Outcome.Order == null)
            {
                throw new FormatException("A gateway sent an answer at a position that is none.");
            }
            frame.AtOne = new LogPosition { Region = atOne["region"].AsString, Epoch = atOne["epoch"].AsLong, Order = frame.Outcome.Order.Value };
            return frame;
        }

        // The short form of the push `watched`.
        private static JsonValue WatchedOf(JsonValue list) =>
            JsonValue.Object().With("watch", list[0]).With("state", list[1]).With("edits", JsonValue.List(list.Items.Skip(2), edit => edit));

        private static Outcome OutcomeOf(JsonValue given)
        {
            switch (given["kind"].AsString)
            {
                case "done":
                    return Positioned(Outcome.Done(given["value"]), given);
                case "rejected":
                    if (given["reason"].AsString == null) throw new FormatException("A gateway sent a refusal without a reason.");
                    return Positioned(Outcome.Rejected(given["reason"].AsString, given["detail"].AsString, given["field"].AsString), given);
                case "unavailable":
                    Outcome later = Outcome.Unavailable((int)Math.Min(CountIn(given["retryAfterMs"]) ?? 0, RetryAfterMsMax), given["detail"].AsString);
                    later.PlaceInLine = CountIn(given["place"]);
                    return later;
                case "uncertain":
                    return Outcome.InDoubt;
                default:
                    throw new FormatException("A gateway sent an outcome of an unknown kind.");
            }
        }

        private static Outcome Positioned(Outcome outcome, JsonValue given)
        {
            outcome.Order = CountIn(given["order"]);
            outcome.Epoch = CountIn(given["epoch"]);
            return outcome;
        }

        private static long? CountIn(JsonValue value) => value.IsCount ? value.AsLong : (long?)null;
    }
}
