// The account call that the client has to make next, with its repeats.
//
// `Session` holds at most one. One that the game asked for ends in time. One that the client makes by itself, after a
// connection broke or a session ended, is repeated until it's decided.
using System;
using System.Collections.Generic;

namespace BlueMarble
{
    /// <summary>The game, while it waits for a log-in.</summary>
    internal sealed class Asker
    {
        public double AtMs;
        public Action<long> InLine;
        public string Realm;
        public bool WaitsAtDoor;
        public Action<Outcome> Settle;
    }

    internal sealed class Login
    {
        private const int RetryMsMin = 50;
        private const int PrematureMs = 250;
        // A place in the line outlives a broken connection for this long.
        private const int PlaceMs = 300000;
        // A gateway may keep the first call for some seconds before it reports a place.
        private const int FirstPlaceMs = 30000;
        // A world that isn't there is reported soon: most often it wasn't started.
        private const int ReachMs = 1000;

        private readonly Limits _limits;
        private double _askedAtMs;
        private readonly HashSet<Uri> _tried = new HashSet<Uri>();
        private double _deadlineMs;
        private double _unavailableAtMs;
        private long _frame;
        private double _sentAtMs;
        private bool _mayHaveHappened;
        private int _doubts;

        public Login(Proof proof, Limits limits, Asker asker = null)
        {
            Proof = proof;
            Asker = asker;
            Realm = asker?.Realm;
            _limits = limits;
            _askedAtMs = asker?.AtMs ?? double.PositiveInfinity;
            _deadlineMs = _askedAtMs + Math.Max(Waits ? FirstPlaceMs : 0, limits.DeadlineMs);
            _unavailableAtMs = _askedAtMs + Math.Max(Waits ? FirstPlaceMs : 0, limits.UnavailableMs);
        }

        public Proof Proof { get; private set; }

        /// <summary>A new player wants to live in this realm.</summary>
        public string Realm { get; set; }

        /// <summary>The last token, if the client logs in by itself. With it, a password from memory undoes no sign-out.</summary>
        public string Renews { get; set; }

        /// <summary>Null if nobody waits for this log-in.</summary>
        public Asker Asker { get; }

        public double RetryAtMs { get; private set; }

        public bool IsAwaiting => _frame != 0;

        public double AwaitingSinceMs => IsAwaiting ? _sentAtMs : double.PositiveInfinity;

        /// <summary>How it ends undecided.</summary>
        public Outcome GivenUp => _mayHaveHappened || IsAwaiting ? Outcome.InDoubt : Outcome.Unavailable(RetryMsMin);

        private bool Waits => Asker?.InLine != null;

        public double GivesUpAtMs(bool isOutOfReach) => isOutOfReach ? Math.Min(_deadlineMs, _askedAtMs + ReachMs) : _deadlineMs;

        /// <summary>The next try for the same asker. Its time begins now, since the former one may have stood in line for long.</summary>
        public Login With(Proof next, double nowMs)
        {
            if (Asker != null) Asker.AtMs = nowMs;
            return new Login(next, _limits, Asker);
        }

        /// <summary>The frame to send. `calls` is the version of the world's description that the client has.</summary>
        public JsonValue Attempt(long frame, double nowMs, string slip, string calls, string version)
        {
            JsonValue args = Request.Checked(Proof.Args());
            _frame = frame;
            _sentAtMs = nowMs;
            return JsonValue.Object().With("id", frame).With("call", Proof.Call).With("args", args).WithOptional("commandId", Proof.Nonce)
                .WithOptional("slip", Proof.IsResumption ? null : slip).With("calls", calls).WithOptional("device", Proof.Device).WithOptional("realm", Realm)
                .WithOptional("version", version).WithOptional("renews", Proof.HasPassword ? Renews : null).With("holdings", true)
                .With("reads", JsonValue.List("coded-tiles", "nested-edits", Door.Push));
        }

        /// <summary>False if the log-in must be repeated.</summary>
        public bool IsDecidedBy(long frame, Outcome outcome, double nowMs, Func<double> jitter)
        {
            if (frame != _frame) return false;
            _frame = 0;
            if (outcome.Kind == OutcomeKind.Rejected && Proof.IsPremature(outcome))
            {
                RetryAtMs = nowMs + PrematureMs;
                return false;
            }
            if (outcome.IsDone || outcome.Kind == OutcomeKind.Rejected) return true;
            if (outcome.Kind == OutcomeKind.Uncertain)
            {
                _mayHaveHappened = true;
                RetryAtMs = nowMs + Dialer.BackoffMs(_doubts++, jitter);
                return false;
            }
            RetryAtMs = nowMs + Math.Max(outcome.RetryAfterMs, RetryMsMin);
            if (Waits && outcome.PlaceInLine != null) _unavailableAtMs = _deadlineMs = nowMs + PlaceMs;
            return RetryAtMs > _unavailableAtMs && !_mayHaveHappened;
        }

        /// <summary>Whether the door has refused `frame`, and the log-in waits. It then has no deadline.</summary>
        public bool WaitsAtDoor(long frame, Outcome outcome, double retryAtMs)
        {
            DoorRefusal refusal = outcome.Kind == OutcomeKind.Rejected ? Door.RefusalOf(outcome.Reason) : DoorRefusal.None;
            if (frame != _frame || refusal == DoorRefusal.None) return false;
            if (Asker != null && !(Asker.WaitsAtDoor && refusal == DoorRefusal.Maintenance)) return false;
            _frame = 0;
            RetryAtMs = retryAtMs;
            _askedAtMs = _deadlineMs = _unavailableAtMs = double.PositiveInfinity;
            return true;
        }

        /// <summary>This gateway has decided nothing. Once the time for repeats is over, each further address gets one try.</summary>
        public Uri NextAddress(Uri gateway, IReadOnlyList<Uri> given)
        {
            _tried.Add(gateway);
            if (RetryAtMs <= _askedAtMs + _limits.UnavailableMs) return null;
            foreach (Uri each in given)
            {
                if (_tried.Add(each)) return each;
            }
            return null;
        }

        /// <summary>The session is open, and goes on by `resumption`. A registration has happened, so it can't end as unavailable.</summary>
        public void SentOn(Proof resumption, double nowMs)
        {
            _mayHaveHappened |= Proof.Nonce != null;
            _unavailableAtMs = Math.Max(_unavailableAtMs, nowMs + _limits.UnavailableMs);
            _frame = 0;
            Proof = resumption;
        }

        public void LinkLost()
        {
            _mayHaveHappened |= IsAwaiting;
            _frame = 0;
            RetryAtMs = 0;
        }
    }
}
