// Live queries: results arrive and change, also after a broken connection and at another gateway.
//
// `Client.Watch` adds them. Each query is watched once, however many listeners it has. A new connection gets each
// query again with the name of the result that is here, so that the gateway sends only what has changed.
// Each listener gets a copy of its own, and may change it.
using System;
using System.Collections.Generic;

namespace BlueMarble
{
    internal sealed class Watches
    {
        // The client waits this long before it repeats a watch that the gateway couldn't begin.
        private const int AgainMs = 2000;

        private readonly Session _session;
        private readonly MainThread _main;
        private readonly List<Query> _queries = new List<Query>();
        // By the numbers of the gateway that is connected now.
        private readonly Dictionary<long, Query> _numbers = new Dictionary<long, Query>();
        private long _count;
        private long _player;

        public Watches(Session session, MainThread main)
        {
            _session = session;
            _main = main;
            CatchUps = new CatchUps(session, _queries, query =>
            {
                if (!query.IsRefused) ShowResult(query);
            });
            session.Pushed += (push, value) =>
            {
                if (push == "watched") Received(value);
                else if (push == KnownCalls.Push) _queries.ForEach(CallsChanged);
            };
            session.StateChanged += state =>
            {
                _numbers.Clear();
                if (_player != session.LastPlayer) ForgetResults();
                _player = session.LastPlayer;
                // The next pump asks, after the player has entered again. Otherwise the gateway would show its own region first.
                if (state == ClientState.Ready) _queries.ForEach(query => query.AskAtMs = double.NegativeInfinity);
                CatchUps.StateChanged();
            };
        }

        public CatchUps CatchUps { get; }

        public IDisposable Watch(string call, JsonValue args, Action<Outcome> notify)
        {
            string text;
            try
            {
                text = Request.Checked(args).ToString();
            }
            catch (FormatException error)
            {
                return Unsendable(Outcome.BadArguments(error), notify);
            }
            Query query = _queries.Find(each => each.Call == call && each.Args == text);
            // One method may listen twice.
            Action<Outcome> listener = shown => notify(shown);
            if (query == null) _queries.Add(query = new Query { As = ++_count, Call = call, Args = text });
            query.Listeners.Add(listener);
            if (query.Shown != null) Post(query, listener, query.Shown);
            if (query.Listeners.Count == 1)
            {
                CheckKnown(query);
                Ask(query);
            }
            return new Subscription(_main, () =>
            {
                query.Listeners.Remove(listener);
                if (query.Listeners.Count > 0) return;
                _queries.Remove(query);
                Unwatch(query.As);
                CatchUps.Release(query);
            });
        }

        /// <summary>The watches stay, but no further listener gets a result of the former player.</summary>
        public void ForgetResults()
        {
            foreach (Query query in _queries)
            {
                if (query.Shown == query.Result || query.Shown?.IsDone == true) query.Shown = null;
                query.Result = null;
                query.State = null;
            }
        }

        public void Pump()
        {
            for (int at = 0; at < _queries.Count; at++)
            {
                if (_queries[at].AskAtMs <= _session.NowMs) Ask(_queries[at]);
            }
            CatchUps.Pump();
        }

        private IDisposable Unsendable(Outcome refusal, Action<Outcome> listener)
        {
            var query = new Query();
            query.Listeners.Add(listener);
            Show(query, refusal);
            return new Subscription(_main, query.Listeners.Clear);
        }

        private void Ask(Query query)
        {
            query.AskAtMs = double.PositiveInfinity;
            // The session repeats what is under way on a new connection by itself.
            if (query.IsUnderWay || _session.State == ClientState.Closed) return;
            query.IsUnderWay = true;
            JsonValue args = JsonValue.Object().With("as", query.As).With("call", query.Call).With("args", JsonValue.Parse(query.Args)).With("state", query.State).With("edits", true);
            _session.Call("watch", CallFacts.Read, args, null, outcome =>
            {
                query.IsUnderWay = false;
                query.IsRefused = outcome.Kind == OutcomeKind.Rejected;
                if (outcome.IsDone) return;
                bool isFinal = outcome.Kind == OutcomeKind.Rejected && outcome.Reason != KnownCalls.Unknown && outcome.Reason != Session.NotLoggedIn;
                if (isFinal) Refuse(query, outcome);
                if (!isFinal) query.AskAtMs = _session.NowMs + AgainMs;
            });
        }

        private void Unwatch(long number) => _session.Call("unwatch", CallFacts.Read, JsonValue.Object().With("as", number), null, outcome => { });

        // A published file may take the query out, bring it, or take the arguments that were refused.
        private void CallsChanged(Query query)
        {
            CheckKnown(query);
            if ((query.IsRefused || query.Shown != query.Result) && _session.Calls.MayHave(query.Call)) Ask(query);
        }

        private void CheckKnown(Query query)
        {
            if (!_session.Calls.MayHave(query.Call)) Refuse(query, KnownCalls.Missing(query.Call));
        }

        private void Refuse(Query query, Outcome refusal)
        {
            if (query.Shown == null || !query.Shown.IsRejectedFor(refusal.Reason)) Show(query, refusal);
        }

        private void Received(JsonValue frame)
        {
            long watch = frame["watch"].AsLong;
            if (!frame["as"].IsNull)
            {
                Query begun = _queries.Find(each => each.As == frame["as"].AsLong);
                if (begun == null)
                {
                    // The game gave it up while this frame was under way.
                    _numbers.Remove(watch);
                    Unwatch(frame["as"].AsLong);
                    return;
                }
                if (_numbers.TryGetValue(begun.Number, out Query former) && former == begun) _numbers.Remove(begun.Number);
                _numbers[begun.Number = watch] = begun;
            }
            if (!_numbers.TryGetValue(watch, out Query query)) return;
            query.State = frame["state"].AsString;
            JsonValue refused = frame["refused"];
            JsonValue before = query.Result?.Json ?? JsonValue.Null;
            if (!refused.IsNull) query.Result = Outcome.Rejected(refused["reason"].AsString ?? "", refused["detail"].AsString);
            else if (frame.Fields.ContainsKey("value")) query.Result = Outcome.Done(frame["value"]);
            else if (!frame["edits"].IsNull && query.Result?.IsDone == true) query.Result = Outcome.Done(Edits.Edited(before, frame["edits"]));
            else if (!frame["gone"].IsNull && !frame["put"].IsNull && before.Kind == JsonKind.List) query.Result = Outcome.Done(Edits.Patched(before, frame["gone"], frame["put"]));
            ShowResult(query);
        }

        private void ShowResult(Query query)
        {
            if (query.IsHeld || query.Result == null || query.Result == query.Shown) return;
            // The listeners of a query that the world lacks have heard that already.
            if (_session.Calls.MayHave(query.Call)) Show(query, query.Result);
        }

        private static JsonValue CopyOf(JsonValue value)
        {
            if (value.Kind == JsonKind.List) return JsonValue.List(value.Items, CopyOf);
            return value.Kind == JsonKind.Object ? JsonValue.Record(value.Fields, CopyOf) : value;
        }

        private void Show(Query query, Outcome shown)
        {
            query.Shown = shown;
            foreach (Action<Outcome> listener in query.Listeners) Post(query, listener, shown);
        }

        private void Post(Query query, Action<Outcome> listener, Outcome shown)
        {
            _main.Post(() =>
            {
                bool isOn;
                lock (_main.Gate) isOn = query.Listeners.Contains(listener);
                if (isOn) listener(new Outcome(shown) { Json = CopyOf(shown.Json) });
            });
        }

        internal sealed class Query
        {
            public readonly List<Action<Outcome>> Listeners = new List<Action<Outcome>>();
            public long As;
            // The gateway's latest number for it.
            public long Number;
            public string Call;
            public string Args;
            // The gateway's name for the result that is here.
            public string State;
            // The result of that name. Changes apply to it.
            public Outcome Result;
            // Listeners have heard this last: the result, or why the query can't be watched.
            public Outcome Shown;
            public bool IsUnderWay;
            // The gateway has refused the watch itself, so it sends nothing.
            public bool IsRefused;
            // The game has waited for it to include a command.
            public bool HasCaughtUp;
            // A new gateway may start with an older result, so listeners get none until it has caught up.
            public bool IsHeld;
            public double HeldAtMs;
            public double AskAtMs = double.PositiveInfinity;
        }
    }
}
