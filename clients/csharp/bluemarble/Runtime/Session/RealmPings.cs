// Measures the ping of each realm in a list, on connections of its own.
//
// `Session` pumps it, so a ping is exact only to one frame of the game.
using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;

namespace BlueMarble
{
    internal sealed class RealmPings
    {
        // Further addresses get no ping.
        private const int PingsMax = 32;
        private const int PingMsMax = 2000;
        // A realm counts as nearer only by more than this, so that noise doesn't scatter neighbours.
        private const int NearerMs = 20;
        // Every gateway answers it by itself.
        private static readonly byte[] Frame = Encoding.UTF8.GetBytes("{\"id\":1,\"call\":\"position.of\",\"args\":{\"players\":[]}}");

        private readonly List<JsonValue> _realms;
        private readonly Dictionary<string, Probe> _probes = new Dictionary<string, Probe>();
        private readonly double _untilMs;

        public RealmPings(JsonValue list, Uri dialled, Func<Uri, IGameSocket> open, double nowMs)
        {
            _untilMs = nowMs + PingMsMax;
            _realms = list["realms"].Items.Where(realm => realm.Kind == JsonKind.Object).ToList();
            foreach (string address in _realms.Select(AddressOf).Distinct())
            {
                JsonValue named = JsonValue.Object().With("here", list["here"]).With("others", JsonValue.List(address));
                Uri gateway = NamedGateways.Usable(named, dialled).FirstOrDefault();
                if (gateway != null && _probes.Count < PingsMax) _probes[address] = new Probe { Socket = open(gateway) };
            }
        }

        /// <summary>Returns the first realm that is about as near as the nearest.</summary>
        public static string Nearest(JsonValue realms)
        {
            Func<JsonValue, double> pingOf = realm => realm["pingMs"].IsNull ? double.PositiveInfinity : realm["pingMs"].AsDouble;
            double bestMs = realms.Items.Select(pingOf).DefaultIfEmpty().Min();
            return realms.Items.FirstOrDefault(realm => pingOf(realm) <= bestMs + NearerMs)?["name"].AsString;
        }

        /// <summary>True once all connections have ended.</summary>
        public bool Pump(double nowMs, bool mustEnd)
        {
            foreach (Probe probe in _probes.Values)
            {
                while (probe.Socket != null && probe.Socket.TryReceive(out SocketMessage message)) probe.Receive(message.Kind, nowMs);
                if (mustEnd || nowMs >= _untilMs) probe.End();
            }
            return _probes.Values.All(probe => probe.Socket == null);
        }

        public JsonValue Realms() =>
            JsonValue.List(_realms, realm => _probes.TryGetValue(AddressOf(realm), out Probe probe) ? realm.WithOptional("pingMs", probe.PingMs) : realm);

        private static string AddressOf(JsonValue realm) => realm["pingUrl"].AsString ?? "";

        private sealed class Probe
        {
            public IGameSocket Socket;
            public JsonValue PingMs;
            private double _sentAtMs;

            public void Receive(SocketMessageKind kind, double nowMs)
            {
                if (kind == SocketMessageKind.Opened)
                {
                    _sentAtMs = nowMs;
                    Socket.Send(SocketMessageKind.Text, Frame, Frame.Length);
                    return;
                }
                if (kind == SocketMessageKind.Text) PingMs = Math.Round(nowMs - _sentAtMs);
                End();
            }

            public void End()
            {
                Socket?.Dispose();
                Socket = null;
            }
        }
    }
}
