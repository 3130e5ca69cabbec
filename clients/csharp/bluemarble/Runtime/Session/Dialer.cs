// Which gateway the client dials next, and when: all in turn, with pauses that grow while none is good.
//
// `Session` reports how each connection ended. A gateway whose connection held for a while is tried once more first.
using System;
using System.Collections.Generic;
using System.Linq;

namespace BlueMarble
{
    internal static class Gateways
    {
        private const string Path = "/v1/ws";
        private const string ReadsLists = "lists=1";
        // Those of a default world.
        private static readonly string[] Local = { "ws://127.0.0.1:7406", "ws://127.0.0.1:7407", "ws://127.0.0.1:7408", "ws://127.0.0.1:7409" };

        /// <summary>Without addresses: those in BLUEMARBLE_URL, else the world on this machine.</summary>
        public static IReadOnlyList<Uri> Of(string[] addresses)
        {
            if (addresses == null || addresses.Length == 0)
            {
                string named = Environment.GetEnvironmentVariable("BLUEMARBLE_URL");
                addresses = string.IsNullOrEmpty(named) ? Local : named.Split(',');
            }
            return addresses.SelectMany(ToDial).ToList();
        }

        /// <summary>A path that ends in a slash is a prefix. A proxy may serve the gateway at that very path, so that comes second.</summary>
        public static Uri[] ToDial(string address)
        {
            Uri whole = Parse(address);
            if (!whole.AbsolutePath.EndsWith("/", StringComparison.Ordinal)) return new[] { whole };
            return new[] { new Uri(whole.Scheme + "://" + whole.Authority + PrefixOf(whole) + Path + whole.Query), whole };
        }

        /// <summary>The path below which a gateway's own paths begin, without a slash at its end.</summary>
        public static string PrefixOf(Uri gateway)
        {
            string path = gateway.AbsolutePath;
            string end = new[] { "/", Path }.FirstOrDefault(each => path.EndsWith(each, StringComparison.Ordinal)) ?? path;
            return path.Substring(0, path.Length - end.Length);
        }

        /// <summary>How a device's store names a gateway. It leaves the query out, which may hold a secret.</summary>
        public static string StoredAddress(Uri gateway) => gateway.Authority + gateway.AbsolutePath;

        /// <summary>Adds to the query that this client reads lists of frames.</summary>
        public static Uri AskingForLists(Uri gateway)
        {
            string query = gateway.Query.TrimStart('?');
            if (Array.IndexOf(query.Split('&'), ReadsLists) >= 0) return gateway;
            return new Uri(gateway.GetLeftPart(UriPartial.Path) + "?" + query + (query == "" ? "" : "&") + ReadsLists);
        }

        public static bool IsOnThisMachine(string storedAddress) => Uri.TryCreate("http://" + storedAddress, UriKind.Absolute, out Uri uri) && uri.IsLoopback;

        public static Uri Parse(string address)
        {
            string scheme = Uri.TryCreate(address?.Trim(), UriKind.Absolute, out Uri uri) && uri.Host != "" ? uri.Scheme.Replace("http", "ws") : "";
            if (scheme != "ws" && scheme != "wss")
            {
                throw new ArgumentException("\"" + address + "\" is not the address of a world. Write it as wss://play.example.com or ws://127.0.0.1:7408.");
            }
            return new Uri(scheme + "://" + uri.Authority + (uri.AbsolutePath == "/" ? Path : uri.AbsolutePath) + uri.Query);
        }
    }

    internal sealed class Dialer
    {
        private const int BackoffMsMin = 50;
        private const int BackoffMsMax = 2000;
        // For DNS, TCP, TLS and the upgrade together. The first try is short, since another gateway may be quicker. Each try that
        // runs out of time gives the next one more, since the player's network may be slow.
        private static readonly int[] OpeningsMs = { 3000, 10000, 20000 };

        // The client follows a full gateway's advice at most this often, so that gateways can't pass it round in circles.
        private const int MoveEveryMs = 10000;

        // The game's own addresses, which the client never forgets.
        private readonly IReadOnlyList<Uri> _given;
        private IReadOnlyList<Uri> _gateways;
        private double _movedAtMs = double.NegativeInfinity;
        private readonly Func<double> _jitter;
        private int _at;
        private int _leads;
        private int _failures;
        // Connections that couldn't be opened since the last one that could.
        private int _unopened;
        // Those of them that failed before their time was over.
        private int _refused;
        private int _timedOut;

        public Dialer(IReadOnlyList<Uri> gateways, Func<double> jitter)
        {
            _gateways = _given = gateways;
            _jitter = jitter;
        }

        public Uri Gateway => _gateways[_at];

        public IReadOnlyList<Uri> Given => _given;

        public double DialAtMs { get; private set; }

        public bool HasOthers => _gateways.Count > 1;

        public bool HasTriedAll => _refused >= _gateways.Count;

        /// <summary>How long the next connection may take to open.</summary>
        public int OpeningMs => OpeningsMs[Math.Min(_timedOut, OpeningsMs.Length - 1)];

        /// <summary>Why the latest connection ended, if anybody said so.</summary>
        public string LastError { get; set; }

        /// <summary>For a developer whose log-in has timed out.</summary>
        public string WhyUnreached => _unopened == 0 ? LastError :
            "no gateway answers at " + string.Join(", ", _gateways) + (LastError == null ? "" : ": " + LastError.TrimEnd('.')) + ". Check the address, or start a world with `npx bluemarble up`";

        /// <summary>The pause after so many failures: it doubles, and half of it is drawn, so that clients don't all return at once.</summary>
        public static double BackoffMs(int failures, Func<double> jitter)
        {
            double whole = Math.Min(BackoffMsMin << Math.Min(failures, 16), BackoffMsMax);
            return Math.Floor(whole / 2 * (1 + jitter()) + 0.5);
        }

        /// <summary>Somebody waits who didn't before: no pause, and each gateway gets another chance.</summary>
        public void Hurry(double nowMs)
        {
            DialAtMs = nowMs;
            _unopened = _refused = 0;
        }

        /// <summary>The gateway in use has named others, which come next. True if a newcomer should go there now.</summary>
        public bool Learn(JsonValue list, double nowMs)
        {
            List<Uri> named = NamedGateways.Usable(list, Gateway);
            _gateways = new[] { Gateway }.Concat(named).Concat(_given).Distinct().ToList();
            _at = 0;
            if (!list["isFull"].AsBool || named.Count == 0 || nowMs - _movedAtMs < MoveEveryMs) return false;
            _movedAtMs = nowMs;
            return true;
        }

        /// <summary>The connection has ended, and the player belongs at these gateways. Without any, the game's addresses go on in turn.</summary>
        public void Lead(List<Uri> named)
        {
            _gateways = named.Concat(_given).Distinct().ToList();
            _at = named.Count > 0 ? 0 : _leads = (_leads + 1) % _gateways.Count;
        }

        public void Reached()
        {
            _unopened = _refused = _timedOut = 0;
            LastError = null;
        }

        public void Ended(Link link, bool goesElsewhere, double nowMs)
        {
            bool hasHeld = nowMs - link.ProvenAtMs >= BackoffMsMax;
            if (link.Stage == LinkStage.Opening)
            {
                _unopened++;
                if (link.DeadAtMs(nowMs) <= nowMs) _timedOut++;
                else _refused++;
            }
            _failures = hasHeld ? 0 : _failures + 1;
            if (!hasHeld || goesElsewhere) _at = (_at + 1) % _gateways.Count;
            DialAtMs = nowMs + BackoffMs(_failures, _jitter);
        }
    }

    /// <summary>
    /// When to leave a gateway that answers but gets nothing decided: it may be cut off from its world. If the fault isn't the
    /// gateway's, another one does no better, so each further change waits longer.
    /// </summary>
    internal sealed class Patience
    {
        // Longer than an election, and shorter than an unavailable call is repeated.
        private const int FruitlessMsMax = 4000;
        private const int PauseMsMin = 8000;
        private const int PauseMsMax = 120000;

        private double _fruitlessSinceMs = double.PositiveInfinity;
        private double _pauseMs;
        private double _notBeforeMs = double.NegativeInfinity;

        public void Decided() => _fruitlessSinceMs = double.PositiveInfinity;

        /// <summary>True if another gateway shall be tried now.</summary>
        public bool Undecided(double askedAtMs, double nowMs)
        {
            _fruitlessSinceMs = Math.Min(_fruitlessSinceMs, askedAtMs);
            if (nowMs - _fruitlessSinceMs < FruitlessMsMax || nowMs < _notBeforeMs) return false;
            _pauseMs = nowMs - _notBeforeMs < PauseMsMax ? Math.Min(_pauseMs * 2, PauseMsMax) : PauseMsMin;
            _notBeforeMs = nowMs + _pauseMs;
            _fruitlessSinceMs = double.PositiveInfinity;
            return true;
        }
    }
}
