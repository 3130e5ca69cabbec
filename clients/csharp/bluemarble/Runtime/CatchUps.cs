// Waits until watches include a command, by the gateway's `catchUp`.
//
// `Watches` owns one, and `Client.SyncedAsync` asks it.
// 1. One round at a time serves all who wait. Those who come later share the next one.
// 2. A watch that has caught up never goes back. After a break it's held until the new gateway has caught up, too.
using System;
using System.Collections.Generic;
using System.Linq;
using Query = BlueMarble.Watches.Query;

namespace BlueMarble
{
    /// <summary>A command, and the region that ran a regional one.</summary>
    internal struct Cause
    {
        public string Call;
        public string Region;
    }

    internal sealed class CatchUps
    {
        private const int AgainMs = 250;
        // A gateway may refuse to catch up during an upgrade. Its watches nearly always have a change after this time.
        private const int UnconfirmedMs = 500;
        // A wait gives up on a watch that has been held so long.
        private const int StuckMs = 25000;
        private const int TriesMax = 6;
        private const int CausesMax = 16;

        private static readonly Outcome Confirmed = Outcome.Done(JsonValue.Null);

        private readonly Session _session;
        private readonly List<Query> _queries;
        private readonly Action<Query> _show;
        private readonly List<Pause> _pauses = new List<Pause>();
        private readonly List<Waiter> _next = new List<Waiter>();
        // Null between rounds.
        private List<Waiter> _round;
        // The gateway has confirmed the round, but a watch is still held.
        private bool _awaitsRelease;

        /// <summary>`show` gives the listeners the result of a watch that was held.</summary>
        public CatchUps(Session session, List<Query> queries, Action<Query> show)
        {
            _session = session;
            _queries = queries;
            _show = show;
        }

        private bool IsOver => _session.State != ClientState.Ready && _session.State != ClientState.Connecting;

        /// <summary>Settles as done once all watches show the command. Returns what gives the wait up.</summary>
        public Action Synced(Outcome command, Action<Outcome> settle)
        {
            if (!command.IsDone)
            {
                settle(command);
                return null;
            }
            var waiter = new Waiter { Cause = command.Cause, Settle = settle };
            _next.Add(waiter);
            BeginRound();
            return () => waiter.End(false);
        }

        public void StateChanged()
        {
            if (IsOver) EndPauses(double.PositiveInfinity);
            if (_session.State != ClientState.Ready) return;
            foreach (Query query in _queries.FindAll(each => each.HasCaughtUp && !each.IsHeld))
            {
                query.IsHeld = true;
                query.HeldAtMs = _session.NowMs;
                // The next pump sends the watch first.
                After(0, () => CatchUpHeld(query));
            }
        }

        public void Pump()
        {
            if (_pauses.Count > 0) EndPauses(_session.NowMs);
            if (_awaitsRelease && _queries.Exists(IsStuck)) EndRound(false);
        }

        /// <summary>The watch has caught up, or has ended.</summary>
        public void Release(Query query)
        {
            if (!query.IsHeld) return;
            query.IsHeld = false;
            _show(query);
            if (_awaitsRelease) EndRound(true);
        }

        private bool IsStuck(Query query) => query.IsHeld && _session.NowMs - query.HeldAtMs >= StuckMs;

        private void CatchUpHeld(Query query) => Ask(new List<Query> { query }, new List<Cause>(), behind =>
        {
            if (behind == null) After(UnconfirmedMs, () => Release(query));
            else if (behind.Count > 0) After(AgainMs, () => CatchUpHeld(query));
            else Release(query);
        });

        private void BeginRound()
        {
            if (_round != null || _next.Count == 0) return;
            _round = new List<Waiter>(_next);
            _next.Clear();
            List<Cause> causes = _round.Where(each => each.Cause != null).Select(each => each.Cause.Value).Distinct().ToList();
            if (_queries.Count == 0) EndRound(true);
            else Try(new List<Query>(_queries), causes, 1);
        }

        private void Try(List<Query> queries, List<Cause> causes, int tries) => Ask(queries, causes, behind =>
        {
            if (behind != null && behind.Count > 0 && tries < TriesMax) After(2 * tries * AgainMs, () => Try(behind, causes, tries + 1));
            else EndRound(behind != null && behind.Count == 0);
        });

        private void EndRound(bool isConfirmed)
        {
            _awaitsRelease = isConfirmed && _queries.Exists(each => each.IsHeld);
            if (_awaitsRelease) return;
            foreach (Waiter waiter in _round) waiter.End(isConfirmed && !IsOver);
            _round = null;
            BeginRound();
        }

        // `then` gets the watches that are still behind, or null if this gateway can't say.
        private void Ask(List<Query> queries, List<Cause> causes, Action<List<Query>> then)
        {
            Predicate<Query> isWanted = query => !query.IsRefused && _queries.Contains(query);
            foreach (Query query in queries) query.HasCaughtUp = true;
            JsonValue args = JsonValue.Object().With("watches", JsonValue.List(queries.FindAll(isWanted), query => (JsonValue)query.As))
                .With("after", JsonValue.List(causes.Take(CausesMax), cause => JsonValue.Object().With("call", cause.Call).With("region", cause.Region)));
            List<Cause> rest = causes.Skip(CausesMax).ToList();
            _session.Call("catchUp", CallFacts.CatchUp, args, null, outcome =>
            {
                List<long> behind = outcome.Json.ToList(number => number.AsLong);
                if (outcome.Kind == OutcomeKind.Rejected || IsOver) then(null);
                else if (outcome.IsDone && behind.Count == 0 && rest.Count > 0) Ask(queries, rest, then);
                else then(queries.FindAll(query => isWanted(query) && (!outcome.IsDone || rest.Count > 0 || behind.Contains(query.As))));
            });
        }

        // A pause ends early if the player is logged out, because the game may never pump again.
        private void After(int ms, Action then)
        {
            if (IsOver) then();
            else _pauses.Add(new Pause { UntilMs = _session.NowMs + ms, Then = then });
        }

        private void EndPauses(double nowMs)
        {
            for (int at = 0; at < _pauses.Count;)
            {
                Pause pause = _pauses[at++];
                if (pause.UntilMs > nowMs) continue;
                _pauses.RemoveAt(--at);
                pause.Then();
            }
        }

        private struct Pause
        {
            public double UntilMs;
            public Action Then;
        }

        private sealed class Waiter
        {
            public Cause? Cause;
            public Action<Outcome> Settle;

            public void End(bool isSynced)
            {
                Settle?.Invoke(isSynced ? Confirmed : Outcome.InDoubt);
                Settle = null;
            }
        }
    }
}
