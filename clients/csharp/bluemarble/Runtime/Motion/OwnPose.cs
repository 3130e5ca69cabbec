// Sends the player's pose when it has changed, at most ten times a second, and again after each entry.
//
// `Position` owns one. Nothing queues: a call holds the newest pose.
using System;

namespace BlueMarble
{
    internal sealed class OwnPose
    {
        private const int EveryMs = 100;

        private readonly Session _session;
        private readonly Action<string> _refused;
        private readonly Action<Outcome> _answered;
        private string _text;
        private string _sentText;
        private double _sentAtMs = double.NegativeInfinity;
        private bool _isReported;

        public OwnPose(Session session, Action<string> refused)
        {
            _session = session;
            _refused = refused;
            _answered = Answered;
        }

        public JsonValue Pose { get; private set; }

        /// <summary>Keeps a copy, because a game may change its object in place. A pose that can't be sent leaves the last one.</summary>
        public void Set(JsonValue pose)
        {
            string text = pose.ToString();
            // NaN is written as null, too.
            if (text == _text && !text.Contains("null")) return;
            try
            {
                Pose = Request.Checked(pose);
                _text = text;
            }
            catch (FormatException error)
            {
                Answered(Outcome.BadArguments(error));
            }
        }

        public void Forget()
        {
            Pose = null;
            _text = null;
        }

        /// <summary>The gateway may lack the pose, because the player has entered or the world's code has changed.</summary>
        public void Repeat() => _sentText = null;

        /// <summary>Call it only while a region has the player.</summary>
        public void SendDue(double nowMs)
        {
            if (_text == null || _text == _sentText || nowMs < _sentAtMs + EveryMs) return;
            _sentText = _text;
            _sentAtMs = nowMs;
            _session.Call("position.pose", CallFacts.Position, Pose, null, _answered);
        }

        // Nobody awaits a pose, so an event reports a mistake, once.
        private void Answered(Outcome outcome)
        {
            if (outcome.IsDone) return;
            if (outcome.Kind != OutcomeKind.Rejected || outcome.Reason == "too-fast") Repeat();
            if (_isReported || !(outcome.IsRejectedFor("bad-arguments") || outcome.IsRejectedFor(KnownCalls.Unknown))) return;
            _isReported = true;
            _refused("Nobody sees this pose: " + (outcome.Detail ?? "the gateway is too old"));
        }
    }
}
