// The calls of the world, as its gateways have described them. A world that changes its calls describes them again.
//
// `Session` asks here before each call, so a game that is older or newer than its world gets a clear answer.
using System;
using System.Collections.Generic;

namespace BlueMarble
{
    internal sealed class KnownCalls
    {
        public const string Push = "calls";
        public const string Unknown = "unknown-call";
        // Machines are upgraded within minutes.
        private const int UpgradingRetryMs = 1000;

        /// <summary>For a call by name alone. Only a description says whether it may be repeated.</summary>
        public static readonly Outcome Undescribed =
            Outcome.Unavailable(UpgradingRetryMs, "no gateway has described the world's calls yet: await the log-in");

        private static readonly string[] Guarantees = { "linearizable", "regional", "tunable", "convergent", "ephemeral" };

        private Dictionary<string, CallFacts> _calls = new Dictionary<string, CallFacts>();

        /// <summary>Empty before the first description.</summary>
        public string Version { get; private set; } = "";

        /// <summary>The rows of these tables move with their players.</summary>
        public HashSet<string> PlayerTables { get; private set; } = new HashSet<string>();

        /// <summary>Whether the gateway opens a new player's holdings. One of 0.4.0 doesn't.</summary>
        public bool OpensHoldings { get; private set; }

        public bool IsDescribed => Version != "";

        public static Outcome Missing(string call) => Outcome.Rejected(Unknown, "the world has no call " + call + ": update the game, or generate its types again");

        public CallFacts Find(string call) => _calls.TryGetValue(call, out CallFacts facts) ? facts : null;

        public bool MayHave(string call) => !IsDescribed || Find(call) != null;

        /// <summary>While a world is upgraded, some gateways know a call and others don't yet.</summary>
        public Outcome WhyNot(string call) =>
            MayHave(call) ? Outcome.Unavailable(UpgradingRetryMs, "the gateway doesn't know " + call + " yet: the world is older than this game, or is being upgraded") : Missing(call);

        /// <summary>Throws a `FormatException` for what no gateway sends. Ignores features with a guarantee of later releases.</summary>
        public void Read(JsonValue described)
        {
            string version = described["version"].AsString;
            if (string.IsNullOrEmpty(version) || described["features"].Kind != JsonKind.Object) throw new FormatException("A gateway sent a description of calls that is none.");
            var calls = new Dictionary<string, CallFacts>();
            foreach (KeyValuePair<string, JsonValue> feature in described["features"].Fields)
            {
                int guarantee = Array.IndexOf(Guarantees, feature.Value["guarantee"].AsString);
                if (guarantee < 0) continue;
                var command = new CallFacts(CallKind.Command, (Guarantee)guarantee);
                var query = new CallFacts(CallKind.Query, (Guarantee)guarantee);
                foreach (JsonValue name in feature.Value["commands"].Items) calls[feature.Key + "." + name.AsString] = command;
                foreach (JsonValue name in feature.Value["queries"].Items) calls[feature.Key + "." + name.AsString] = query;
            }
            Version = version;
            _calls = calls;
            OpensHoldings = described["opensHoldings"].AsBool;
            PlayerTables = new HashSet<string>(described["playerTables"].ToList(table => table.AsString));
        }
    }
}
