// One call of the game, from when it's made until it's settled, and the text frame of each attempt.
//
// `CallBook` keeps them.
using System;
using System.Collections.Generic;
using System.Globalization;
using System.Text;

namespace BlueMarble
{
    /// <summary>How a call is repeated, and who answers it.</summary>
    internal sealed class CallFacts
    {
        public static readonly CallFacts Read = new CallFacts(CallKind.Query, Guarantee.Linearizable);
        // A gateway answers it even while it's cut off, so that answer is no reason to stay there.
        public static readonly CallFacts CatchUp = new CallFacts(CallKind.Query, Guarantee.Ephemeral);
        public static readonly CallFacts Account = new CallFacts(CallKind.Query, Guarantee.Linearizable) { MayChange = true };
        public static readonly CallFacts Position = new CallFacts(CallKind.Query, Guarantee.Ephemeral) { MayChange = true };

        public CallFacts(CallKind kind, Guarantee guarantee)
        {
            MayChange = HasCommandId = kind == CallKind.Command;
            IsRegional = guarantee == Guarantee.Regional;
            NeedsLog = IsRegional || guarantee == Guarantee.Linearizable;
        }

        public bool HasCommandId { get; }

        public bool MayChange { get; private set; }

        public bool IsRegional { get; }

        public bool NeedsLog { get; }
    }

    /// <summary>Arguments that a player's input can have caused, and that can't be sent.</summary>
    internal sealed class LimitException : FormatException
    {
        public LimitException(string message, string field) : base(message)
        {
            Field = field;
        }

        public string Field { get; }
    }

    internal sealed class Request
    {
        // Leaves room in a frame of 16 KiB for the other fields.
        private const int ArgsBytesMax = 16 * 1024 - 512;
        private const int NameMax = 64;
        private const int MsOldMax = 60000;

        public readonly CallFacts Facts;
        public readonly Action<Outcome> Settle;
        public LinkedListNode<Request> Waiting;
        public double MadeAtMs;
        public double SentAtMs;
        public double RetryAtMs;
        // Within the session, from 1. 0 until a command is sent for the first time.
        public long Number;
        // The frame whose answer is awaited, or 0.
        public long Frame;
        public readonly string NamedRegion;
        public string Region;
        // The update that has the player's place at the call.
        public uint? Step;
        // An attempt may have been applied although no decision came back.
        public bool MayHaveHappened;
        public int Doubts;
        public bool IsSettled;

        private readonly string _name;
        private readonly JsonValue _args;
        private readonly string _ack;
        private readonly JsonValue _bound;

        /// <summary>Throws a `FormatException` for a call at which a gateway would close the connection, again at each repeat.</summary>
        public Request(string name, CallFacts facts, JsonValue args, CallOptions options, Action<Outcome> settle)
        {
            Facts = facts;
            Settle = outcome =>
            {
                if (outcome.IsDone) outcome.Cause = new Cause { Call = name, Region = facts.IsRegional ? Region : null };
                settle(outcome);
            };
            Region = NamedRegion = options?.Region;
            if (!IsName(name) || (Region != null && !IsName(Region))) throw new FormatException("names of calls and regions have 1 to " + NameMax + " characters");
            _name = name;
            _args = Checked(args);
            if (options == null) return;
            if (options.Ack != null) _ack = options.Ack == Ack.One ? "one" : options.Ack == Ack.All ? "all" : "quorum";
            _bound = BoundOf(options.MsOld, options.After);
        }

        public bool IsInDoubt => MayHaveHappened || (Frame != 0 && Facts.MayChange);

        public bool IsEntryOrExit => _name == "position.enter" || _name == "position.appear" || _name == "position.leave";

        /// <summary>A copy, so that a repeat has the same arguments whatever the game does to them.</summary>
        public static JsonValue Checked(JsonValue args)
        {
            string text = (args ?? JsonValue.Null).ToString();
            if (Encoding.UTF8.GetByteCount(text) > ArgsBytesMax) throw new LimitException("the arguments do not fit in a frame", "");
            if (args != null && text.Contains("null") && args.HasNotFinite) throw new LimitException("a number must not be NaN or infinite", NotFiniteField(args, ""));
            return JsonValue.Parse(text);
        }

        public JsonValue ToFrame(long session, long answeredBelow)
        {
            JsonValue frame = JsonValue.Object().With("id", Frame).With("call", _name).With("args", _args);
            if (Facts.HasCommandId)
            {
                frame.With("commandId", session.ToString(CultureInfo.InvariantCulture) + "." + Number.ToString(CultureInfo.InvariantCulture));
                frame.With("answeredBelow", answeredBelow);
            }
            if (Step != null) frame.With("step", Step.Value);
            return frame.WithOptional("region", Region).WithOptional("ack", _ack).WithOptional("bound", _bound);
        }

        // Returns the path of the first NaN or infinity, such as `lines[2].gold`.
        private static string NotFiniteField(JsonValue value, string path)
        {
            for (int at = 0; at < value.Items.Count; at++)
            {
                if (value.Items[at].HasNotFinite) return NotFiniteField(value.Items[at], path + "[" + at.ToString(CultureInfo.InvariantCulture) + "]");
            }
            foreach (KeyValuePair<string, JsonValue> field in value.Fields)
            {
                if (field.Value.HasNotFinite) return NotFiniteField(field.Value, path == "" ? field.Key : path + "." + field.Key);
            }
            return path;
        }

        private static bool IsName(string text) => text.Length > 0 && text.Length <= NameMax;

        private static JsonValue BoundOf(int? msOld, Outcome after)
        {
            if (after == null && msOld == null) return null;
            if (after == null && msOld >= 0 && msOld <= MsOldMax) return JsonValue.Object().With("msOld", msOld.Value);
            if (msOld == null && after.Epoch != null && after.Order != null) return JsonValue.Object().With("epoch", after.Epoch.Value).With("order", after.Order.Value);
            throw new FormatException("give either MsOld from 0 to " + MsOldMax + ", or After with an outcome of a region");
        }
    }
}
