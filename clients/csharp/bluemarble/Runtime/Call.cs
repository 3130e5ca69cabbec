// Describes one call of a world to the client: how to repeat it, and how to read its answer.
//
// `bluemarble feature types --csharp` writes one for each call. `Client.CallAsync` and `Client.Watch` take them.
using System;

namespace BlueMarble
{
    /// <summary>Whether a call changes the world.</summary>
    public enum CallKind
    {
        /// <summary>It changes something, so the client repeats it under the same command ID.</summary>
        Command,
        /// <summary>It only reads.</summary>
        Query,
    }

    /// <summary>The guarantee of a feature.</summary>
    public enum Guarantee { Linearizable, Regional, Tunable, Convergent, Ephemeral }

    /// <summary>How many disks must have a regional command before it's answered.</summary>
    public enum Ack { One, Quorum, All }

    /// <summary>A call with the types of its value and its refusals.</summary>
    public sealed class Call<TValue, TRefusal>
    {
        /// <param name="name"><c>feature.call</c></param>
        /// <param name="kind">Used until a gateway has described the world's calls.</param>
        /// <param name="guarantee">Used until then, too.</param>
        /// <param name="readValue">Must not throw.</param>
        /// <param name="readRefusal">Gets the reason of a rejection. Must not throw.</param>
        public Call(string name, CallKind kind, Guarantee guarantee, Func<JsonValue, TValue> readValue, Func<string, TRefusal> readRefusal)
        {
            Name = name ?? throw new ArgumentNullException(nameof(name));
            Kind = kind;
            Guarantee = guarantee;
            ReadValue = readValue ?? throw new ArgumentNullException(nameof(readValue));
            ReadRefusal = readRefusal ?? throw new ArgumentNullException(nameof(readRefusal));
        }

        /// <summary><c>feature.call</c></summary>
        public string Name { get; }

        internal CallKind Kind { get; }

        internal Guarantee Guarantee { get; }

        internal Func<JsonValue, TValue> ReadValue { get; }

        internal Func<string, TRefusal> ReadRefusal { get; }
    }

    /// <summary>What a regional or tunable call may say besides its arguments.</summary>
    public sealed class CallOptions
    {
        /// <summary>The region that answers. By default the one where the player is, else the one that the log-in has named.</summary>
        public string Region { get; set; }

        /// <summary>How safe a command must be. By default as its feature declares.</summary>
        public Ack? Ack { get; set; }

        /// <summary>The answer to a query is at most this old: 0 to 60,000.</summary>
        public int? MsOld { get; set; }

        /// <summary>The answer to a query includes this earlier outcome of the same region.</summary>
        public Outcome After { get; set; }
    }
}
