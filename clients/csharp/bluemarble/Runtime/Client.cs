// What a game holds: one player's connection to a world. It keeps the promises of `bluemarble/client`.
//
// The game calls `Pump` once a frame. Tasks complete and events fire only inside `Pump` and `Dispose`, on their thread.
// Calls may begin on any thread. This file is the face: `Session` decides everything about the protocol.
using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace BlueMarble
{
    /// <summary>Whether calls flow.</summary>
    public enum ClientState
    {
        /// <summary>Nobody is logged in. Calls are rejected as <c>not-logged-in</c>.</summary>
        LoggedOut,
        /// <summary>The client looks for a gateway. Calls wait.</summary>
        Connecting,
        /// <summary>Calls flow.</summary>
        Ready,
        /// <summary>The player has logged in elsewhere. Enter again only if the player asks for it.</summary>
        Replaced,
        /// <summary>The client is disposed.</summary>
        Closed,
    }

    /// <summary>One player's connection to a world. Call <see cref="Pump"/> once a frame.</summary>
    public sealed partial class Client : IDisposable
    {
        private readonly Session _session;
        private readonly MainThread _main = new MainThread();
        private readonly Watches _watches;
        private readonly DeviceKeys _keys;
        private readonly SideCalls _sideCalls;
        private readonly Dictionary<string, Action<JsonValue>> _listeners = new Dictionary<string, Action<JsonValue>>();

        /// <summary>Connects once a player enters.</summary>
        /// <param name="gateways">Such as <c>wss://play.example.com</c>, tried in turn. Without any: the world on this machine.</param>
        public Client(params string[] gateways) : this(new ClientOptions(), gateways)
        {
        }

        /// <summary>The same, with settings. Throws an <see cref="ArgumentException"/> for an address that is none.</summary>
        public Client(ClientOptions options, params string[] gateways)
        {
            if (options == null) throw new ArgumentNullException(nameof(options));
            IReadOnlyList<Uri> addresses = Gateways.Of(gateways);
            IDeviceStore store = options.Device ?? Platform.DeviceStore();
            var rank = new HighestRank(store);
            _session = new Session(addresses, options, rank);
            _keys = new DeviceKeys(store, addresses);
            _sideCalls = new SideCalls(() => new Session(addresses, options, rank));
            _watches = new Watches(_session, _main);
            Position = new Position(_session, _main);
            Account = new Account(_session, _main, _keys);
            _session.StateChanged += state => _main.Post(() => StateChanged?.Invoke(state));
            _session.DoorChanged += door => _main.Post(() => DoorChanged?.Invoke(door));
            _session.Pushed += (push, value) => _main.Post(() => Notify(push, value));
        }

        /// <summary>Fires with each new <see cref="State"/>.</summary>
        public event Action<ClientState> StateChanged;

        /// <summary>Fires if a failover has lost commands of this player that were acknowledged with <see cref="Ack.One"/>.</summary>
        public event Action<RegionLost> RegionLost;

        /// <summary>Fires with each new <see cref="Door"/>.</summary>
        public event Action<Door> DoorChanged;

        /// <summary>The announcement, maintenance and lowest version, and the player's ban or mute. It has the facts after a refused log-in, too.</summary>
        public Door Door => _session.Door;

        /// <summary>Whether calls flow.</summary>
        public ClientState State => _session.State;

        /// <summary>The number of the player who is logged in, or 0.</summary>
        public long Player => _session.LoggedIn?.Player ?? 0;

        /// <summary>The player's place in the line of log-ins or of a full realm, also when the client logs in again by itself. 1 is next.</summary>
        public long? PlaceInLine
        {
            get { lock (_main.Gate) return _session.PlaceInLine; }
        }

        /// <summary>Where the player is, and what is in sight.</summary>
        public Position Position { get; }

        /// <summary>How the player logs in.</summary>
        public Account Account { get; }

        /// <summary>
        /// Reads what has arrived, repeats what is due, completes tasks and fires events. Call it once a frame, on the main thread.
        /// If one of your listeners throws, all others still run, and then this method throws the exception.
        /// </summary>
        public void Pump()
        {
            try
            {
                lock (_main.Gate)
                {
                    _session.Pump();
                    Position.Pump();
                    _watches.Pump();
                    _sideCalls.Pump();
                }
                _main.Deliver();
            }
            finally
            {
                lock (_main.Gate) _session.EndPump();
            }
        }

        /// <summary>Makes a typed call. Generated code uses it.</summary>
        /// <remarks>Canceling stops the wait: the outcome is then uncertain if the command may have happened, else unavailable.</remarks>
        public Task<Outcome<TValue, TRefusal>> CallAsync<TValue, TRefusal>(
            Call<TValue, TRefusal> call, JsonValue args, CallOptions options = null, CancellationToken cancel = default(CancellationToken))
        {
            var declared = new CallFacts(call.Kind, call.Guarantee);
            return _main.Run(call, cancel, settle => _session.CallFeature(call.Name, declared, args, options, settle));
        }

        /// <summary>Makes a call by its name, such as <c>trade.give</c>, without generated types. Enter first.</summary>
        public Task<Outcome<JsonValue, string>> CallAsync(
            string name, JsonValue args = null, CallOptions options = null, CancellationToken cancel = default(CancellationToken))
        {
            return _main.Run(Untyped(name), cancel, settle => _session.CallFeature(name, null, args, options, settle));
        }

        /// <summary>Whether the world has this call. True if its gateway doesn't say.</summary>
        public bool Has(string call)
        {
            lock (_main.Gate) return _session.Calls.MayHave(call);
        }

        /// <summary>Listens to a push, such as <c>trade.received</c>, until you dispose the result. A player who is offline misses it.</summary>
        public IDisposable On(string push, Action<JsonValue> listener)
        {
            if (listener == null) throw new ArgumentNullException(nameof(listener));
            bool isOn = true;
            Action<JsonValue> own = value =>
            {
                if (isOn) listener(value);
            };
            lock (_main.Gate) _listeners[push] = ListenersOf(push) + own;
            return new Subscription(_main, () =>
            {
                isOn = false;
                _listeners[push] = ListenersOf(push) - own;
            });
        }

        /// <summary>
        /// Watches a query until you dispose the result. The listener gets the result now and after each change, also after a
        /// broken connection. It gets a rejection while the query has no result. Generated code uses it.
        /// </summary>
        public IDisposable Watch<TValue, TRefusal>(Call<TValue, TRefusal> query, JsonValue args, Action<Outcome<TValue, TRefusal>> listener)
        {
            if (listener == null) throw new ArgumentNullException(nameof(listener));
            lock (_main.Gate) return _watches.Watch(query.Name, args, shown => listener(new Outcome<TValue, TRefusal>(shown, query)));
        }

        /// <summary>Watches a query by its name, without generated types.</summary>
        public IDisposable Watch(string query, JsonValue args, Action<Outcome<JsonValue, string>> listener) => Watch(Untyped(query), args, listener);

        /// <summary>
        /// Waits until the listeners of all watches have a result that includes a command. It's false if the command isn't done,
        /// if the world can't confirm it in time, or if you cancel.
        /// </summary>
        /// <param name="command">The outcome of the command.</param>
        /// <param name="cancel">Stops the wait.</param>
        public Task<bool> SyncedAsync(Outcome command, CancellationToken cancel = default(CancellationToken))
        {
            if (command == null) throw new ArgumentNullException(nameof(command));
            return _main.RunAs(outcome => outcome.IsDone, cancel, settle => _watches.CatchUps.Synced(command, settle));
        }

        /// <summary>
        /// Runs a program that has no frames of its own, such as a test bot. It pumps these clients on the calling thread until
        /// <paramref name="program"/> ends, and each <c>await</c> in it continues on that thread.
        /// </summary>
        public static void Run(Func<Task> program, params Client[] clients) => FrameLoop.Run(program, clients);

        /// <summary>Disconnects for good. The device still remembers the player. Calls under way end as uncertain or unavailable, and later ones as unavailable.</summary>
        public void Dispose()
        {
            lock (_main.Gate)
            {
                _session.Close();
                _sideCalls.Close();
                _main.IsClosed = true;
            }
            _main.Deliver();
        }

        private static Call<JsonValue, string> Untyped(string name) =>
            new Call<JsonValue, string>(name, CallKind.Query, Guarantee.Linearizable, value => value, reason => reason);

        private Action<JsonValue> ListenersOf(string push) => _listeners.TryGetValue(push, out Action<JsonValue> all) ? all : null;

        private void Notify(string push, JsonValue value)
        {
            Action<JsonValue> all;
            lock (_main.Gate) all = ListenersOf(push);
            if (all != null)
            {
                foreach (Delegate each in all.GetInvocationList()) _main.Invoke(() => ((Action<JsonValue>)each)(value));
            }
            if (push == BlueMarble.RegionLost.Push) RegionLost?.Invoke(new RegionLost(value));
        }
    }
}
