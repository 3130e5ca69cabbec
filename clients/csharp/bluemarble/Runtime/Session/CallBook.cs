// The calls that aren't settled yet: their numbers, repeats, deadlines and limits.
//
// `Session` owns one, and hands in the time and the answers.
// B1. A call leaves the book exactly once, with its outcome.
// B2. A command keeps its number as long as its session lives, and no number is used for two commands.
// B3. Only a call that can't have happened ends as unavailable. Everything else that stays undecided is uncertain.
// B4. After a break, calls for the player's region wait until the player has entered again. Other calls pass them.
using System;
using System.Collections.Generic;

namespace BlueMarble
{
    internal sealed class CallBook
    {
        public const string SessionOver = "session-expired";
        private const int RetryMsMin = 20;
        // A gateway closes the connection for one more.
        private const int OutstandingMax = 64;
        // How far numbers may run ahead of the oldest unanswered one: a log remembers no more.
        private const int NumbersAheadMax = 256;

        private static readonly Outcome Unavailable = Outcome.Unavailable(500);

        private readonly Limits _limits;
        private readonly Func<long> _nextFrame;
        private readonly Func<double> _jitter;
        private readonly Action<Action<Outcome>, Outcome> _settle;
        // These calls have had their turn, oldest first.
        private readonly List<Request> _active = new List<Request>();
        private readonly LinkedList<Request> _waiting = new LinkedList<Request>();
        // Oldest first. A call that was settled meanwhile stays until its answer comes.
        private readonly List<Request> _inFlight = new List<Request>();
        private long _session;

        public CallBook(Limits limits, Func<long> nextFrame, Func<double> jitter, Action<Action<Outcome>, Outcome> settle)
        {
            _limits = limits;
            _nextFrame = nextFrame;
            _jitter = jitter;
            _settle = settle;
        }

        /// <summary>Where regional calls go that name no region. If null, to `Home`, which the log-in has named.</summary>
        public string StandsIn { get; set; }

        public string Home { get; set; }

        /// <summary>While it's set, a rule wouldn't find the player in `StandsIn`.</summary>
        public bool AwaitsEntry { get; set; }

        public long NextNumber { get; private set; } = 1;

        public bool IsAwaiting => _inFlight.Count > 0;

        /// <summary>Whether a call has had its turn, and has no outcome yet.</summary>
        public bool IsBusy => IsAwaiting || _active.Count > 0;

        public double AwaitingSinceMs => IsAwaiting ? _inFlight[0].SentAtMs : double.PositiveInfinity;

        private bool HasRoom => Math.Max(_active.Count, _inFlight.Count) < OutstandingMax && NextNumber - AnsweredBelow() < NumbersAheadMax;

        public void Add(Request call, double nowMs)
        {
            call.MadeAtMs = nowMs;
            if (_waiting.Count < _limits.WaitingMax) call.Waiting = _waiting.AddLast(call);
            else Settle(call, Unavailable.WithDetail(_waiting.Count + " calls are waiting already"));
        }

        public void SendDue(Link link, double nowMs)
        {
            foreach (Request call in _active)
            {
                if (call.Frame == 0 && call.RetryAtMs <= nowMs && !IsHeld(call)) Attempt(call, link, nowMs);
            }
            for (Request call = NextInTurn(); call != null; call = NextInTurn())
            {
                _waiting.Remove(call.Waiting);
                call.Waiting = null;
                _active.Add(call);
                // The call keeps its region. Another one would take a repeat for a new command, and has other rows.
                if (call.Facts.IsRegional && call.Region == null) call.Region = StandsIn ?? Home;
                if (!IsHeld(call)) Attempt(call, link, nowMs);
            }
        }

        /// <summary>The latest frames have waited for the end of a pump. A slow listener must not make the gateway seem silent.</summary>
        public void Flushed(int count, double nowMs)
        {
            for (int at = Math.Max(_inFlight.Count - count, 0); at < _inFlight.Count; at++) _inFlight[at].SentAtMs = nowMs;
        }

        /// <summary>When `frame` was sent, if a log must decide it. Null if a gateway can.</summary>
        public double? LogAskedAtMs(long frame)
        {
            Request call = InFlight(frame);
            return call != null && call.Facts.NeedsLog ? call.SentAtMs : (double?)null;
        }

        /// <summary>True if the answer says that the session is over. Unknown frames are ignored.</summary>
        public bool Answered(long frame, Outcome outcome, double nowMs)
        {
            Request call = InFlight(frame);
            if (call == null) return false;
            _inFlight.Remove(call);
            call.Frame = 0;
            bool isOver = outcome.IsRejectedFor(SessionOver);
            if (call.IsSettled) return isOver;
            // This attempt wasn't applied. If an earlier one may have been, nobody can find out any more.
            if (isOver) ForgetNumber(call);
            else Weigh(call, outcome, nowMs);
            return isOver;
        }

        /// <summary>The gateway has answered all that it took, so the frames in flight haven't happened.</summary>
        public void Untaken()
        {
            foreach (Request call in _inFlight) call.Frame = 0;
            _inFlight.Clear();
        }

        /// <summary>What was in flight may have happened, and is due again on the next connection.</summary>
        public void LinkLost()
        {
            foreach (Request call in _inFlight)
            {
                call.Frame = 0;
                call.MayHaveHappened = call.Facts.MayChange;
                call.RetryAtMs = 0;
            }
            _inFlight.Clear();
        }

        /// <summary>Commands of the former session that may have happened end as uncertain.</summary>
        public void BeginSession(long session, long firstNumber)
        {
            if (session == _session)
            {
                // The game may resume a session that this client has used before.
                if (AnsweredBelow() == NextNumber) NextNumber = Math.Max(NextNumber, firstNumber);
                return;
            }
            _session = session;
            NextNumber = firstNumber;
            ForgetNumbers();
        }

        /// <summary>The player is in another realm, which doesn't serve the former region.</summary>
        public void FollowHome()
        {
            if (StandsIn != null) StandsIn = Home;
            foreach (Request call in _active)
            {
                if (call.Region != null) call.Region = call.NamedRegion ?? Home;
            }
        }

        /// <summary>No log that gets the next commands knows the earlier ones. So those that may have happened are uncertain.</summary>
        public void ForgetNumbers()
        {
            foreach (Request call in _active.ToArray())
            {
                if (call.Number > 0) ForgetNumber(call);
            }
        }

        public void Expire(double nowMs)
        {
            double before = nowMs - _limits.DeadlineMs;
            while (_active.Count > 0 && _active[0].MadeAtMs <= before) GiveUp(_active[0], Unavailable);
            while (_waiting.Count > 0 && _waiting.First.Value.MadeAtMs <= before) GiveUp(_waiting.First.Value, Unavailable);
        }

        public void Cancel(Request call)
        {
            if (!call.IsSettled) Settle(call, (call.IsInDoubt ? Outcome.InDoubt : Unavailable).WithDetail(Session.CanceledDetail));
        }

        /// <summary>Settles everything: as `unsent` what can't have happened, and the rest as uncertain.</summary>
        public void Abandon(Outcome unsent)
        {
            StandsIn = null;
            while (_active.Count > 0) GiveUp(_active[0], unsent);
            while (_waiting.Count > 0) GiveUp(_waiting.First.Value, unsent);
        }

        // Held calls may fill all the room. The entry that they wait for then borrows the place of one.
        private Request NextInTurn()
        {
            if (_waiting.Count == 0 || HasRoom) return _waiting.First?.Value;
            if (!AwaitsEntry || Math.Max(_active.Count - 1, _inFlight.Count) >= OutstandingMax || !_active.Exists(IsHeld)) return null;
            foreach (Request call in _waiting)
            {
                if (call.IsEntryOrExit) return call;
            }
            return null;
        }

        private bool IsHeld(Request call) => AwaitsEntry && call.Facts.IsRegional && call.Region == StandsIn;

        private Request InFlight(long frame) => _inFlight.Find(call => call.Frame == frame);

        private long AnsweredBelow()
        {
            long lowest = NextNumber;
            foreach (Request call in _active)
            {
                if (call.Number > 0) lowest = Math.Min(lowest, call.Number);
            }
            return lowest;
        }

        private void Attempt(Request call, Link link, double nowMs)
        {
            if (call.Facts.HasCommandId && call.Number == 0) call.Number = NextNumber++;
            call.Frame = _nextFrame();
            call.SentAtMs = nowMs;
            _inFlight.Add(call);
            link.Send(call.ToFrame(_session, AnsweredBelow()));
        }

        private void Weigh(Request call, Outcome outcome, double nowMs)
        {
            // A log that is full may still apply the very same command later.
            if (outcome.IsRejectedFor("too-many-outstanding") || outcome.IsRejectedFor("too-many-sessions")) outcome = Unavailable;
            if (outcome.Kind == OutcomeKind.Uncertain)
            {
                call.MayHaveHappened = call.Facts.MayChange;
                call.RetryAtMs = nowMs + Dialer.BackoffMs(call.Doubts++, _jitter);
            }
            else if (outcome.Kind == OutcomeKind.Unavailable)
            {
                call.RetryAtMs = nowMs + Math.Max(outcome.RetryAfterMs, RetryMsMin);
                if (!call.MayHaveHappened && call.RetryAtMs > call.MadeAtMs + _limits.UnavailableMs) Settle(call, outcome);
            }
            else
            {
                Settle(call, call.MayHaveHappened && call.Facts.HasCommandId && IsOfGateway(outcome) ? Outcome.InDoubt : outcome);
            }
        }

        // A gateway doesn't know what became of an earlier attempt, and the world may have changed since.
        private static bool IsOfGateway(Outcome outcome) =>
            outcome.Order == null && (outcome.Reason == KnownCalls.Unknown || outcome.Reason == "not-allowed" || outcome.Reason == "bad-arguments");

        private void ForgetNumber(Request call)
        {
            call.Number = 0;
            call.RetryAtMs = 0;
            if (call.MayHaveHappened) Settle(call, Outcome.InDoubt);
        }

        private void GiveUp(Request call, Outcome unsent) => Settle(call, call.IsInDoubt ? Outcome.InDoubt : unsent);

        private void Settle(Request call, Outcome outcome)
        {
            if (call.Waiting != null) _waiting.Remove(call.Waiting);
            else _active.Remove(call);
            call.IsSettled = true;
            _settle(call.Settle, outcome);
        }
    }
}
