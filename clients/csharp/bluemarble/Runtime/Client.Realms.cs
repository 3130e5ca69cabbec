// Lists a world's realms, and lets the player travel between them.
//
// `Session.Realms.cs` follows a gateway that sends the player on.
using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace BlueMarble
{
    /// <summary>Why a player stays in their realm. With <c>TravelRefused</c>, the detail has the reason of the game's rule.</summary>
    public enum RealmRefusal { None, Other, UnknownRealm, RealmClosed, RealmFull, RealmAway, TravelRefused }

    /// <summary>A realm with its load, which may be some seconds old, and its ping from this device.</summary>
    public sealed class ListedRealm
    {
        internal ListedRealm(JsonValue value)
        {
            Name = value["name"].AsString;
            IsFull = value["state"].AsString == "full";
            IsAway = value["state"].AsString == "away";
            Players = value["players"].AsLong;
            PlayersMax = value["playersMax"].AsLong;
            Waiting = value["waiting"].AsLong;
            if (!value["pingMs"].IsNull) PingMs = value["pingMs"].AsLong;
        }

        /// <summary>The realm's name, such as <c>asia</c>.</summary>
        public string Name { get; }

        /// <summary>Whether further players have to queue.</summary>
        public bool IsFull { get; }

        /// <summary>Whether the gateway can't reach this realm.</summary>
        public bool IsAway { get; }

        /// <summary>The number of taken seats.</summary>
        public long Players { get; }

        /// <summary>The number of all seats.</summary>
        public long PlayersMax { get; }

        /// <summary>The number of players in the queue.</summary>
        public long Waiting { get; }

        /// <summary>The time of a round trip to the realm, or null if it didn't answer within two seconds.</summary>
        public long? PingMs { get; }
    }

    public sealed partial class Client
    {
        private const int ArrivalStepMs = 50;
        private const int ArrivalMsMax = 15000;

        private static readonly Call<IReadOnlyList<ListedRealm>, NoRefusal> ListRealms = new Call<IReadOnlyList<ListedRealm>, NoRefusal>(
            "session.realms", CallKind.Query, Guarantee.Ephemeral, value => value.ToList(realm => new ListedRealm(realm)), reason => NoRefusal.Other);

        private static readonly Call<Nothing, RealmRefusal> Travel =
            new Call<Nothing, RealmRefusal>("session.travel", CallKind.Command, Guarantee.Linearizable, value => new Nothing(), RealmRefusalOf);

        private static readonly Outcome StillTravelling = Outcome.Unavailable(1000, "another travel is under way");

        private bool _isTravelling;

        /// <summary>The player's realm. It's null before the log-in, and in a world without realms.</summary>
        public string Realm => _session.Realm;

        /// <summary>Returns the world's realms with their loads and pings. It needs no log-in. A world without realms has none.</summary>
        public Task<Outcome<IReadOnlyList<ListedRealm>, NoRefusal>> RealmsAsync(CancellationToken cancel = default(CancellationToken))
        {
            return _main.Run(ListRealms, cancel, settle =>
            {
                Action<Outcome, Uri> listed = (outcome, gateway) =>
                {
                    if (outcome.IsDone) _session.AddPings(outcome.Json, gateway, realms => settle(Outcome.Done(realms)));
                    else settle(outcome);
                };
                if (_session.State != ClientState.Ready) return _sideCalls.Ask(Proof.Asking(ListRealms.Name, null), listed);
                return _session.Call(ListRealms.Name, CallFacts.CatchUp, null, null, outcome => listed(outcome, _session.Gateway));
            });
        }

        /// <summary>
        /// Moves the player to another realm with all that they own, and completes once they play there. Watches, position and
        /// things go on by themselves. Meanwhile, another travel is unavailable. A cancel ends only the wait, as uncertain.
        /// </summary>
        public Task<Outcome<Nothing, RealmRefusal>> TravelAsync(string realm, CancellationToken cancel = default(CancellationToken))
        {
            var facts = new CallFacts(Travel.Kind, Travel.Guarantee);
            return _main.Run(Travel, cancel, settle =>
            {
                if (_isTravelling)
                {
                    settle(StillTravelling);
                    return null;
                }
                Action<Outcome> settleOnce = outcome =>
                {
                    settle?.Invoke(outcome);
                    settle = null;
                };
                JsonValue args = JsonValue.Object().With("realm", realm);
                _isTravelling = true;
                _session.Call(Travel.Name, facts, args, null, answer => AwaitArrival(realm, answer, settleOnce));
                return () => settleOnce(Outcome.InDoubt.WithDetail(Session.CanceledDetail));
            });
        }

        // A travel whose answer was lost is done if the player arrives.
        private void AwaitArrival(string realm, Outcome answer, Action<Outcome> settle)
        {
            double untilMs = _session.NowMs + ArrivalMsMax;
            double lookAtMs = _session.NowMs;
            _session.RepeatUntilTrue(() =>
            {
                if (_session.NowMs < lookAtMs && State != ClientState.Closed) return false;
                lookAtMs = _session.NowMs + ArrivalStepMs;
                bool isInDoubt = answer.Kind == OutcomeKind.Uncertain;
                bool isDone = answer.IsDone || (isInDoubt && Realm == realm);
                bool waits = State == ClientState.Ready ? isDone && (Realm != realm || Position.IsReentering) : State == ClientState.Connecting && (isDone || isInDoubt);
                if (waits && _session.NowMs < untilMs) return false;
                _isTravelling = false;
                settle(isDone ? Outcome.Done(JsonValue.Null) : answer);
                return true;
            });
        }

        private static RealmRefusal RealmRefusalOf(string reason)
        {
            switch (reason)
            {
                case "unknown-realm": return RealmRefusal.UnknownRealm;
                case "realm-closed": return RealmRefusal.RealmClosed;
                case "realm-full": return RealmRefusal.RealmFull;
                case "realm-away": return RealmRefusal.RealmAway;
                case "travel-refused": return RealmRefusal.TravelRefused;
                default: return RealmRefusal.Other;
            }
        }
    }
}
