// Decides when this player's place is sent. The game moves the player at once, and the region predicts the same way.
//
// `Position` drives it. An update leaves only when that prediction is off by 0.3 m, and once a second during a walk.
// Nothing queues: an update holds the newest place.
using System;

namespace BlueMarble
{
    internal sealed class MotionLane
    {
        private const double StrayMetres = 0.3005;
        private const int HeartbeatMs = 1000;
        // If the game moves a player less often, nobody can say whether they walk or leap.
        private const int StepMsMax = 500;
        // The part of a tick in which updates leave: late enough to be fresh, and early enough for the region's next frame.
        private const double SendFrom = 0.5;
        private const double SendUntil = 0.65;
        // Commands may send one extra update in each tick, after a burst of this many. Gateways drop more than that.
        private const int ExtraBurst = 10;
        private const double Never = double.PositiveInfinity;

        // The last place that the game reported, and two earlier ones, each about a tick older. The way since is the velocity.
        private Track? _step;
        private Track? _newerAnchor;
        private Track? _olderAnchor;
        private Climb _climb;
        private double _everyMs;
        // Where the player entered last. After a break, that can be water.
        private Place? _lastEntry;
        // Where the game itself last made the player enter.
        private Place? _start;
        // What the region predicts this player by. Null if it needs an update.
        private Track? _sent;
        // Since when it needs one. Frames may skip the best time to send, so a later move must not put the update off.
        private double _strayedAtMs;
        // A stop is sent twice, since a region takes silence for a lost connection only during a walk.
        private bool _repeatsStop;
        // 0 while no region has the player over this connection.
        private double _tickMs;
        private double _tickAtMs = double.NegativeInfinity;
        private double _sentAtMs = double.NegativeInfinity;
        private uint _sequence;
        // Each update for a command moves this time on by a tick.
        private double _extraAtMs = double.NegativeInfinity;
        // The last update that left before the world put the player somewhere on a map.
        private uint? _outdated;

        public bool IsInRegion => _tickMs > 0;

        /// <summary>Null while the player isn't in the world and doesn't want to be.</summary>
        public Place? Place => _step?.Place;

        /// <summary>Where to enter again once a connection is proven, or null.</summary>
        public Place? Reentry => _tickMs > 0 ? null : Place;

        private bool IsPlaceSent => _sent != null && _sent.Value.Place == Place;

        public void Entered(Place place, double tickMs, double nowMs)
        {
            Stand(place, nowMs);
            _lastEntry = place;
            _start = place;
            _tickMs = tickMs;
        }

        /// <summary>A region has the player again: at `landed`, or by a walk over its edge.</summary>
        public void Reentered(double tickMs, Place? landed)
        {
            _sent = null;
            _strayedAtMs = _step?.AtMs ?? 0;
            _lastEntry = landed ?? _lastEntry;
            _tickMs = tickMs;
        }

        /// <summary>`refused` is water. Returns where the player stands in its place, or null if there is no other place.</summary>
        public Correction? Ashore(Place refused, double nowMs)
        {
            if (_lastEntry == refused) _lastEntry = _start;
            if (_lastEntry == null || _lastEntry.Value == refused) return null;
            Corrected(_lastEntry.Value, nowMs);
            return new Correction { Sequence = _sequence, Place = _lastEntry.Value, Reason = CorrectionReason.NotInTheWorld };
        }

        public void Interrupted()
        {
            _tickMs = 0;
            _tickAtMs = double.NegativeInfinity;
        }

        public void Left()
        {
            _step = null;
            _tickMs = 0;
        }

        public void MoveTo(Place place, PlayerMap map, double nowMs)
        {
            if (_step == null) return;
            Track last = _step.Value;
            Track newest = _newerAnchor ?? last;
            _step = Track.Standing(place, nowMs);
            if (place.HasHeight) _climb.Note(_step.Value);
            _everyMs = nowMs - last.AtMs;
            if (_everyMs > StepMsMax)
            {
                _newerAnchor = _olderAnchor = null;
            }
            else if (nowMs - newest.AtMs >= _tickMs)
            {
                _newerAnchor = _step;
                _olderAnchor = newest;
            }
            else if (_newerAnchor == null)
            {
                _newerAnchor = _olderAnchor = last;
            }
            if (_sent == null) return;
            Place predicted = _sent.Value.At(nowMs);
            // The region sees only straight lines between updates, and its prediction stops at a wall.
            bool isClear = map == null || map.CanStepBetween(_sent.Value.Place, place) && map.CanStepBetween(_sent.Value.Place, predicted);
            // Rules see a player beyond a one-way edge only after an update from there.
            bool canReturn = map?.Lines.Grid.Edges == null || map.CanStepBetween(place, _sent.Value.Place);
            if (isClear && canReturn && predicted.DistanceTo(place) < StrayMetres) return;
            _sent = null;
            _strayedAtMs = nowMs;
        }

        /// <summary>The world has put the player at this place on a map. The next update confirms it.</summary>
        public void Put(Place place, double nowMs)
        {
            Stand(place, nowMs);
            _sent = null;
            _strayedAtMs = nowMs;
            _outdated = _sequence;
        }

        /// <summary>Whether this update left before the last `Put`.</summary>
        public bool IsOutdated(uint sequence) => _outdated != null && unchecked((int)(sequence - _outdated.Value)) <= 0;

        public void Corrected(Place place, double nowMs)
        {
            if (_step != null) Stand(place, nowMs);
        }

        /// <summary>The region made a frame at this time of the client's clock.</summary>
        public void Ticked(double atMs) => _tickAtMs = atMs;

        /// <summary>Writes the update that is due, if there is one. There is at most one for each tick.</summary>
        public bool TryTake(double nowMs, byte[] frame)
        {
            if (_tickMs == 0 || _step == null || DueAtMs(_step.Value) > nowMs) return false;
            Write(_step.Value, nowMs, frame);
            return true;
        }

        /// <summary>Writes an extra update before a command, if the player has moved since the last one.</summary>
        public bool TryFlush(double nowMs, byte[] frame)
        {
            if (_tickMs == 0 || _step == null || IsPlaceSent || _extraAtMs > nowMs) return false;
            _extraAtMs = Math.Max(_extraAtMs, nowMs - ExtraBurst * _tickMs) + _tickMs;
            Write(_step.Value, nowMs, frame);
            return true;
        }

        /// <summary>The number of a recent update that has the player's place. Null if the region's prediction must do.</summary>
        public uint? StepAt(double nowMs) => IsInRegion && IsPlaceSent && nowMs - _sentAtMs < HeartbeatMs ? _sequence : (uint?)null;

        private void Write(Track step, double nowMs, byte[] frame)
        {
            bool isAtRest = _olderAnchor == null || nowMs >= RestsAtMs(step);
            Track track = isAtRest ? step : Track.Between(_olderAnchor.Value, step);
            if (!isAtRest && step.Place.HasHeight) track.Rise = _climb.Rise(_olderAnchor.Value, step);
            _repeatsStop = _sent == null || _sent.Value.IsMoving;
            // A player who stands has been there until now.
            track.AtMs = BlueMarble.Place.Round(track.IsMoving ? step.AtMs : nowMs);
            _sent = track;
            _sentAtMs = nowMs;
            MotionFrames.WriteUpdate(frame, unchecked(++_sequence), track);
        }

        private double DueAtMs(Track step)
        {
            if (_sent == null) return SendAtMs(_strayedAtMs);
            double heartbeatAtMs = _sentAtMs + HeartbeatMs;
            if (_sent.Value.IsMoving) return SendAtMs(Math.Min(heartbeatAtMs, RestsAtMs(step)));
            return _repeatsStop ? SendAtMs(heartbeatAtMs) : Never;
        }

        private void Stand(Place place, double atMs)
        {
            _sent = _step = Track.Standing(place, atMs);
            _newerAnchor = _olderAnchor = null;
            _climb = Climb.From(_step.Value);
            _repeatsStop = false;
        }

        // From then on a player stands whom the game doesn't move any more.
        private double RestsAtMs(Track step) => step.AtMs + Math.Max(_tickMs, 2 * _everyMs);

        private double SendAtMs(double dueAtMs)
        {
            if (dueAtMs - _tickAtMs >= OtherPlayers.ForgetAfterMs) return Math.Max(dueAtMs, _sentAtMs + _tickMs);
            double atMs = Math.Max(dueAtMs, _sentAtMs + _tickMs / 2);
            double ticks = Math.Floor((atMs - _tickAtMs) / _tickMs);
            double part = (atMs - _tickAtMs) / _tickMs - ticks;
            if (part >= SendFrom && part < SendUntil) return atMs;
            return _tickAtMs + ((part < SendFrom ? ticks : ticks + 1) + SendFrom) * _tickMs;
        }
    }
}
