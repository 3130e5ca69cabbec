// The four ways in which a call ends. docs/guarantees.md says what each of them allows.
//
// Every task of this library completes with an outcome. None faults and none is canceled, so a task that
// nobody awaits hides no exception.
using System;

namespace BlueMarble
{
    /// <summary>How a call ended.</summary>
    public enum OutcomeKind
    {
        /// <summary>It happened, exactly once.</summary>
        Done,
        /// <summary>It didn't happen. <see cref="Outcome.Reason"/> says why.</summary>
        Rejected,
        /// <summary>It didn't happen. You can try again later.</summary>
        Unavailable,
        /// <summary>It may have happened. Read the state before you try again.</summary>
        Uncertain,
    }

    /// <summary>The outcome of a call, with its value as JSON.</summary>
    public class Outcome
    {
        internal static readonly Outcome InDoubt = new Outcome(OutcomeKind.Uncertain);

        internal Outcome(OutcomeKind kind)
        {
            Kind = kind;
            Json = JsonValue.Null;
        }

        internal Outcome(Outcome other)
        {
            Kind = other.Kind;
            Json = other.Json;
            Reason = other.Reason;
            Detail = other.Detail;
            Field = other.Field;
            Cause = other.Cause;
            RetryAfterMs = other.RetryAfterMs;
            Order = other.Order;
            Epoch = other.Epoch;
            PlaceInLine = other.PlaceInLine;
        }

        /// <summary>How the call ended.</summary>
        public OutcomeKind Kind { get; }

        /// <summary>Whether the call happened.</summary>
        public bool IsDone => Kind == OutcomeKind.Done;

        /// <summary>The value as the world sent it, also with fields that your generated types don't have.</summary>
        public JsonValue Json { get; internal set; }

        /// <summary>Why the call was rejected, such as <c>not-enough-gold</c>. Null for the other kinds.</summary>
        public string Reason { get; internal set; }

        /// <summary>A sentence for developers, or null.</summary>
        public string Detail { get; internal set; }

        /// <summary>With <c>bad-arguments</c>: the argument that breaks a limit, such as <c>name</c>. It's empty for all of them together, and otherwise null.</summary>
        public string Field { get; internal set; }

        /// <summary>How long to wait before you repeat an unavailable call.</summary>
        public int RetryAfterMs { get; internal set; }

        /// <summary>The position in the log that decided the command, or that the query saw.</summary>
        public long? Order { get; internal set; }

        /// <summary>The epoch of the region that answered. Compare it before <see cref="Order"/>.</summary>
        public long? Epoch { get; internal set; }

        /// <summary>The place of an unavailable log-in in the line. 1 is next.</summary>
        public long? PlaceInLine { get; internal set; }

        /// <summary>The call that is done, if the outcome came from one.</summary>
        internal Cause? Cause { get; set; }

        /// <summary>A sentence for your log.</summary>
        public override string ToString()
        {
            string detail = Detail == null ? "" : " (" + Detail + ")";
            switch (Kind)
            {
                case OutcomeKind.Done: return "done";
                case OutcomeKind.Rejected: return "rejected: " + Reason + detail;
                case OutcomeKind.Unavailable: return "unavailable: it didn't happen, so try again later" + detail;
                default: return "uncertain: it may have happened, so read the state before you try again" + detail;
            }
        }

        internal bool IsRejectedFor(string reason) => Kind == OutcomeKind.Rejected && Reason == reason;

        internal Outcome WithDetail(string detail) => new Outcome(this) { Detail = detail };

        internal static Outcome Done(JsonValue value) => new Outcome(OutcomeKind.Done) { Json = value };

        internal static Outcome Rejected(string reason, string detail = null, string field = null) =>
            new Outcome(OutcomeKind.Rejected) { Reason = reason, Detail = detail, Field = field };

        internal static Outcome BadArguments(FormatException error) => Rejected("bad-arguments", error.Message, (error as LimitException)?.Field);

        internal static Outcome Unavailable(int retryAfterMs, string detail = null) =>
            new Outcome(OutcomeKind.Unavailable) { RetryAfterMs = retryAfterMs, Detail = detail };
    }

    /// <summary>The outcome of a call, with a typed value and a typed refusal.</summary>
    public sealed class Outcome<TValue, TRefusal> : Outcome
    {
        private readonly string _call;

        internal Outcome(Outcome outcome, Call<TValue, TRefusal> call) : base(outcome)
        {
            _call = call.Name;
            if (IsDone) Value = call.ReadValue(Json);
            if (Kind == OutcomeKind.Rejected) Refusal = call.ReadRefusal(Reason);
        }

        /// <summary>What the call returned, if it is done.</summary>
        public TValue Value { get; }

        /// <summary>Why the call was rejected: <c>None</c> if it wasn't, <c>Other</c> for a reason outside of the call's own list.</summary>
        public TRefusal Refusal { get; }

        /// <summary>Returns the value, or throws a <see cref="CallException"/> if the call isn't done.</summary>
        public TValue OrThrow()
        {
            if (!IsDone) throw new CallException(_call, this);
            return Value;
        }
    }

    /// <summary>Thrown by <c>OrThrow</c> for a call that isn't done.</summary>
    public sealed class CallException : Exception
    {
        internal CallException(string call, Outcome outcome) : base(call + " ended as " + outcome)
        {
            Outcome = outcome;
        }

        /// <summary>How the call ended.</summary>
        public Outcome Outcome { get; }
    }

    /// <summary>The value of a call that returns nothing.</summary>
    public struct Nothing
    {
    }

    /// <summary>The refusal of a call that has no reasons of its own.</summary>
    public enum NoRefusal
    {
        /// <summary>The call wasn't rejected.</summary>
        None,
        /// <summary>A reason that any call can have. See <see cref="Outcome.Reason"/>.</summary>
        Other,
    }
}
