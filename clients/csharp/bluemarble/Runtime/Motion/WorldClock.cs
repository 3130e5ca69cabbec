// Estimates the world's time and the ping, from round trips to the gateway.
//
// `Position` owns one. It asks nothing until the game reads it, so other games pay nothing.
// The fastest round trip says the most about the difference of two clocks (Cristian 1989).
using System;
using System.Collections.Generic;

namespace BlueMarble
{
    internal sealed class WorldClock
    {
        // With 30 ms of jitter, the fastest of so many answers is about 2 ms late.
        private const int SamplesMax = 16;
        // The first samples follow each other quickly.
        private const int FirstSamples = 4;
        private const int FirstEveryMs = 250;
        private const int EveryMs = 2000;
        // Two clocks drift apart by less than this while a sample is kept.
        private const int DriftMs = 10;
        // After a smaller correction the clock waits, so that it doesn't run backwards.
        private const int SetBackMs = 1000;

        private readonly Session _session;
        // Oldest first.
        private readonly List<Sample> _samples = new List<Sample>();
        private double? _aheadMs;
        private int _pingMs;
        private bool _isWanted;
        private bool _isAsking;
        private double _askAtMs;
        private long _lastMs;

        public WorldClock(Session session)
        {
            _session = session;
            session.StateChanged += LinkChanged;
        }

        public long Now
        {
            get
            {
                _isWanted = true;
                long nowMs = _aheadMs == null ? DeviceMs : Place.Round(_session.NowMs + _aheadMs.Value);
                if (nowMs > _lastMs || nowMs < _lastMs - SetBackMs) _lastMs = nowMs;
                return _lastMs;
            }
        }

        /// <summary>Screens show the world as the fastest frames bring it. So only the way back counts, and no half of a trip.</summary>
        public long ShownMs
        {
            get
            {
                if (_samples.Count == 0) return Now;
                double aheadMs = double.NegativeInfinity;
                foreach (Sample sample in _samples) aheadMs = Math.Max(aheadMs, sample.AheadMs - sample.TripMs / 2);
                return Place.Round(_session.NowMs + aheadMs);
            }
        }

        public int PingMs
        {
            get
            {
                _isWanted = true;
                return _pingMs;
            }
        }

        private static long DeviceMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

        /// <summary>Call it only while calls flow.</summary>
        public void Pump(double nowMs)
        {
            if (_isWanted && !_isAsking && _askAtMs <= nowMs) Ask(nowMs);
        }

        // Another gateway has another ping.
        private void LinkChanged(ClientState state)
        {
            _askAtMs = 0;
            if (_samples.Count > 0) KeepLast(1);
        }

        private void Ask(double askedAtMs)
        {
            _isAsking = true;
            _session.Call("position.time", CallFacts.Position, null, null, outcome =>
            {
                _isAsking = false;
                double nowMs = _session.NowMs, tripMs = nowMs - askedAtMs;
                if (outcome.IsDone && outcome.Json.Kind == JsonKind.Number) Add(tripMs, outcome.Json.AsDouble + tripMs / 2 - nowMs);
                _askAtMs = nowMs + (_samples.Count < FirstSamples ? FirstEveryMs : EveryMs);
            });
        }

        // If no delay explains the difference to an earlier sample, a clock was set or the device has slept.
        private void Add(double tripMs, double aheadMs)
        {
            _samples.RemoveAll(each => Math.Abs(each.AheadMs - aheadMs) > (each.TripMs + tripMs) / 2 + DriftMs);
            _samples.Add(new Sample { TripMs = tripMs, AheadMs = aheadMs });
            KeepLast(SamplesMax);
        }

        private void KeepLast(int count)
        {
            _samples.RemoveRange(0, Math.Max(0, _samples.Count - count));
            List<double> trips = _samples.ConvertAll(each => each.TripMs);
            trips.Sort();
            _aheadMs = _samples.Find(each => each.TripMs == trips[0]).AheadMs;
            _pingMs = (int)Place.Round(trips[trips.Count / 2]);
        }

        private struct Sample
        {
            public double TripMs;
            // The world's time minus the client's.
            public double AheadMs;
        }
    }
}
