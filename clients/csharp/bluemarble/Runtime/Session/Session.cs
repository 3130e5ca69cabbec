// A player's session: connections that come and go, one log-in, and the calls under it.
//
// `Client` owns one and calls it under its lock. The rules are those of docs/reference/protocol.md, "What a client must do".
// S1. Every call is settled exactly once.
// S2. Only a log-in leaves before the connection is proven, and a command only under the session that its ID names.
// S3. Deadlines are checked only after everything that has arrived was read. So a long frame, or a phone that slept,
//     turns no answered call into an uncertain one.
using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Text;

namespace BlueMarble
{
    internal sealed partial class Session
    {
        public const string NotLoggedIn = "not-logged-in";
        public const string CanceledDetail = "the game canceled the call";
        private const int RetryAfterMs = 2000;
        // A gateway that floods can't freeze the game. Each frame of a list counts, and a pump finishes the list that it has begun.
        private const int FramesPerPumpMax = 4096;
        private const int CloseGoingAway = 1001;
        private const int CloseReplaced = 4003;
        private const int CloseNodeLeaving = 4006;
        private const int CloseSignedOut = 4010;
        private const int CloseDeparted = 4011;

        public static readonly Outcome ClosedOutcome = Outcome.Unavailable(RetryAfterMs, "the client is disposed");

        private readonly Func<double> _clock;
        private readonly Func<double> _jitter;
        private readonly Func<Uri, IGameSocket> _openSocket;
        private readonly Limits _limits;
        private readonly CallBook _book;
        private readonly Dialer _dialer;
        private readonly HighestRank _rank;
        private readonly bool _findsGateways;
        private readonly Patience _patience = new Patience();
        // Callbacks run once the session is in order again, since they may make calls.
        private readonly Queue<Action> _callbacks = new Queue<Action>();
        private AckedAtOne _atOne = new AckedAtOne();
        private Link _link;
        private long _frame;
        private bool _isCallingBack;
        // During a pump, frames wait for its end and leave as one list.
        private bool _isPumping;
        private int _framesInPump;
        private ClientState _reportedState;
        // The session is over: the answers under way are awaited, then the connection is given up.
        private bool _isOver;

        public Session(IReadOnlyList<Uri> gateways, ClientOptions options, HighestRank rank)
        {
            _rank = rank;
            var watch = Stopwatch.StartNew();
            var random = new Random(BitConverter.ToInt32(Platform.FillRandom(new byte[4]), 0));
            var checkCertificate = options.CheckCertificate;
            _clock = options.Clock ?? (() => watch.Elapsed.TotalMilliseconds);
            _jitter = options.Jitter ?? random.NextDouble;
            _openSocket = options.OpenSocket ?? (gateway => Platform.OpenSocket(gateway, checkCertificate));
            _version = Door.CheckedVersion(options.Version);
            _findsGateways = options.FindGateways;
            _keepsCredentials = options.KeepCredentials;
            _limits = new Limits { DeadlineMs = options.DeadlineMs, UnavailableMs = options.UnavailableMs, WaitingMax = options.WaitingMax };
            _book = new CallBook(_limits, () => ++_frame, _jitter, Settle);
            _dialer = new Dialer(gateways, _jitter);
        }

        public event Action<ClientState> StateChanged;

        public event Action<string, JsonValue> Pushed;

        /// <summary>A binary frame and its length. The bytes are good until the listener returns.</summary>
        public event Action<byte[], int> MotionReceived;

        public ClientState State { get; private set; }

        public KnownCalls Calls { get; } = new KnownCalls();

        /// <summary>Sends the unsent steps before a regional command, and returns the update that has the player's place.</summary>
        public Func<uint?> FlushSteps { get; set; }

        public double NowMs => _clock();

        /// <summary>The connection on which calls flow, or null.</summary>
        public IGameSocket ProvenSocket => _link != null && _link.Stage == LinkStage.Proven && !_isOver ? _link.Socket : null;

        /// <summary>Regional calls go there. Null while the player isn't in the world.</summary>
        public string StandsIn
        {
            set { _book.StandsIn = value; }
        }

        private bool IsWanted => _login != null || LoggedIn != null;

        private double AwaitingSinceMs =>
            _link != null && _link.Stage == LinkStage.Proven ? _book.AwaitingSinceMs : _login?.AwaitingSinceMs ?? double.PositiveInfinity;

        /// <summary>Makes a call of a feature. `declared` holds until a gateway has described the world. Returns what gives it up.</summary>
        public Action CallFeature(string name, CallFacts declared, JsonValue args, CallOptions options, Action<Outcome> settle)
        {
            CallFacts facts = Calls.IsDescribed ? Calls.Find(name) : declared;
            if (facts == null && !IsWanted) return Refuse(settle, Outcome.Rejected(NotLoggedIn));
            if (facts == null) return Refuse(settle, Calls.IsDescribed ? KnownCalls.Missing(name) : KnownCalls.Undescribed);
            return Call(name, facts, args, options, outcome =>
            {
                if (outcome.IsRejectedFor(KnownCalls.Unknown)) settle(Calls.WhyNot(name));
                else if (outcome.IsRejectedFor("too-many-events-wait")) settle(Outcome.Unavailable(RetryAfterMs, "the call's log is busy"));
                else settle(outcome);
            });
        }

        /// <summary>Makes a call, or has it wait. Returns what gives it up, or null if it's refused at once.</summary>
        public Action Call(string name, CallFacts facts, JsonValue args, CallOptions options, Action<Outcome> settle)
        {
            if (State == ClientState.Closed) return Refuse(settle, ClosedOutcome);
            if (!IsWanted) return Refuse(settle, Outcome.Rejected(NotLoggedIn));
            Request request;
            try
            {
                request = new Request(name, facts, args, options, settle);
            }
            catch (FormatException error)
            {
                return Refuse(settle, Outcome.BadArguments(error));
            }
            if (facts.IsRegional && facts.HasCommandId) request.Step = FlushSteps?.Invoke();
            _book.Add(request, NowMs);
            Advance();
            return () =>
            {
                _book.Cancel(request);
                Advance();
            };
        }

        /// <summary>Text frames that wait leave first, so that text and motion keep their order.</summary>
        public void SendMotion(byte[] update, int length)
        {
            Flush();
            _link.Socket.Send(SocketMessageKind.Binary, update, length);
        }

        /// <summary>Holds back the calls for the player's region until `ReleaseRegional`.</summary>
        public void HoldRegional() => _book.AwaitsEntry = true;

        public void ReleaseRegional()
        {
            if (!_book.AwaitsEntry) return;
            _book.AwaitsEntry = false;
            Advance();
        }

        /// <summary>`EndPump` must follow, once the game's listeners have run.</summary>
        public void Pump()
        {
            _isPumping = true;
            for (_framesInPump = 0; _framesInPump < FramesPerPumpMax && _link != null && _link.Socket.TryReceive(out SocketMessage message); _framesInPump++)
            {
                Receive(_link, message);
                RunCallbacks();
            }
            if (_framesInPump < FramesPerPumpMax) Expire(NowMs);
            RepeatSteps();
            Advance();
        }

        public void EndPump()
        {
            _isPumping = false;
            Flush();
        }

        /// <summary>Settles everything: what was sent as uncertain, the rest as unavailable.</summary>
        public void Close()
        {
            if (State == ClientState.Closed) return;
            ForgetPlayer(ClosedOutcome);
            DropLink();
            State = ClientState.Closed;
            RepeatSteps();
            RunCallbacks();
        }

        private void Receive(Link link, SocketMessage message)
        {
            link.Heard(NowMs);
            switch (message.Kind)
            {
                case SocketMessageKind.Opened:
                    link.Stage = LinkStage.Open;
                    _dialer.Reached();
                    break;
                case SocketMessageKind.Text:
                    ReceiveText(link, Encoding.UTF8.GetString(message.Bytes, 0, message.Length));
                    break;
                case SocketMessageKind.Binary:
                    if (ProvenSocket != null) MotionReceived?.Invoke(message.Bytes, message.Length);
                    break;
                default:
                    if (message.Length > 0) _dialer.LastError = Encoding.UTF8.GetString(message.Bytes, 0, message.Length);
                    Closed(message.CloseCode);
                    break;
            }
        }

        private void Closed(int code)
        {
            if (code == CloseSignedOut) _isSignedOut = true;
            if (code == CloseDeparted) _book.Untaken();
            LinkLost(code == CloseNodeLeaving || code == CloseGoingAway);
            if (code != CloseReplaced) return;
            ForgetPlayer(Outcome.Unavailable(RetryAfterMs, "the player has logged in elsewhere"));
            State = ClientState.Replaced;
        }

        private void ReceiveText(Link link, string text)
        {
            try
            {
                JsonValue message = JsonText.ParseFrames(text);
                if (message.Kind == JsonKind.List) link.TakesLists = true;
                IReadOnlyList<JsonValue> frames = ServerFrame.FramesIn(message);
                // `Pump` counts the first frame.
                _framesInPump += frames.Count - 1;
                foreach (JsonValue given in frames)
                {
                    ServerFrame frame = ServerFrame.Of(given);
                    if (frame.Push != null) ReceivePush(link, frame.Push, frame.Value);
                    // After an `error` frame the connection ends, and its code says why.
                    else if (frame.Outcome != null) ReceiveOutcome(link, frame);
                    // Each frame counts as if it had come alone.
                    RunCallbacks();
                    if (_link != link) return;
                }
            }
            catch (FormatException error)
            {
                // No gateway sends that, so the commands under way are repeated at another one.
                _dialer.LastError = error.Message;
                DropLink();
            }
        }

        private void ReceivePush(Link link, string push, JsonValue value)
        {
            if (push == NamedGateways.Push)
            {
                if (_dialer.Learn(value, NowMs) && link.Stage == LinkStage.Open) DropLink();
                return;
            }
            if (push == HighestRank.Push)
            {
                if (_rank.Admits(value)) return;
                _dialer.LastError = HighestRank.Replaced;
                DropLink();
                return;
            }
            if (push == SentOnPush)
            {
                SentOn(value);
                return;
            }
            if (push == Door.Push)
            {
                HeardOfDoor(link, value);
                return;
            }
            if (push == RealmPush)
            {
                Realm = Realm ?? value.AsString;
                return;
            }
            if (push == RenewPush)
            {
                _offeredEndMs = _endsAtMs;
                return;
            }
            if (push == KnownCalls.Push) Calls.Read(value);
            if (push == RegionLost.Push) _atOne.Forget(new RegionLost(value));
            if (push == "long-answer") link.Announced(value["bytes"].AsLong, NowMs);
            else _callbacks.Enqueue(() => Pushed?.Invoke(push, value));
        }

        private void ReceiveOutcome(Link link, ServerFrame frame)
        {
            Outcome outcome = frame.Outcome;
            if (frame.AtOne != null) _atOne.Note(frame.AtOne);
            if (outcome.Detail == "signed-out" && (outcome.IsRejectedFor(CallBook.SessionOver) || outcome.IsRejectedFor("token-expired"))) _isSignedOut = true;
            double? askedAtMs;
            if (link.Stage == LinkStage.Proven)
            {
                askedAtMs = _book.LogAskedAtMs(frame.Id);
                if (_book.Answered(frame.Id, outcome, NowMs)) _isOver = true;
            }
            else
            {
                // Any gateway can resume a session by itself.
                askedAtMs = _login == null || _login.Proof.IsResumption ? (double?)null : _login.AwaitingSinceMs;
                LoginAnswered(frame);
            }
            if (askedAtMs != null) WeighGateway(outcome, askedAtMs.Value);
        }

        // Leaves a gateway that has long got nothing decided. One that reports a place in the line is working.
        private void WeighGateway(Outcome outcome, double askedAtMs)
        {
            if (outcome.PlaceInLine != null) return;
            if (outcome.Kind == OutcomeKind.Unavailable || outcome.Kind == OutcomeKind.Uncertain)
            {
                if (_dialer.HasOthers && _patience.Undecided(askedAtMs, NowMs)) DropLink();
            }
            else if (outcome.IsDone || outcome.Order != null)
            {
                _patience.Decided();
            }
        }

        private void Expire(double nowMs)
        {
            if (_login != null && _login.GivesUpAtMs(_dialer.HasTriedAll) <= nowMs) GiveUpLogin(_dialer.WhyUnreached);
            _book.Expire(nowMs);
            if (_link != null && _link.DeadAtMs(AwaitingSinceMs) <= nowMs) DropLink();
        }

        // Sends and dials what is due. All inputs end here.
        private void Advance()
        {
            if (State != ClientState.Closed)
            {
                double nowMs = NowMs;
                if (_isOver && !_book.IsAwaiting) EndSession();
                if (_offeredEndMs != _triedEndMs) RenewEarly();
                if (_link != null) SendWhatIsDue(_link, nowMs);
                else if (IsWanted && _dialer.DialAtMs <= nowMs) _link = new Link(Open(_dialer.Gateway), nowMs, _dialer.OpeningMs);
                if (ProvenSocket != null) State = ClientState.Ready;
                else if (IsWanted) State = ClientState.Connecting;
                else if (State != ClientState.Replaced) State = ClientState.LoggedOut;
                if (!_isPumping) Flush();
            }
            RunCallbacks();
        }

        private void Flush()
        {
            if (_link != null) _book.Flushed(_link.Flush(), NowMs);
        }

        private IGameSocket Open(Uri gateway)
        {
            try
            {
                return _openSocket(Gateways.AskingForLists(gateway));
            }
            catch (Exception error)
            {
                return new FailedSocket(error.Message);
            }
        }

        private void SendWhatIsDue(Link link, double nowMs)
        {
            if (link.Stage == LinkStage.Open) SendLogin(link, nowMs);
            if (ProvenSocket == null) return;
            _book.SendDue(link, nowMs);
            if (link.HeartbeatDueAtMs(AwaitingSinceMs) > nowMs) return;
            // Gateways of every release answer this by themselves.
            link.HeartbeatSent(nowMs);
            link.SendNow(JsonValue.Object().With("id", ++_frame).With("call", "position.of").With("args", JsonValue.Object().With("players", JsonValue.List())));
        }

        private void DropLink() => LinkLost(true);

        private void LinkLost(bool goesElsewhere)
        {
            Link link = _link;
            if (link == null) return;
            _link = null;
            link.Flush();
            link.Socket.Dispose();
            _book.LinkLost();
            // A renewal that fails leaves the player their old session.
            if (IsRenewing) _login = null;
            _login?.LinkLost();
            TakeRenewed();
            if (LoggedIn != null && _login == null) _login = new Login(Proof.ByToken(LoggedIn.Token, _atOne), _limits);
            _dialer.Ended(link, goesElsewhere, NowMs);
            // All players are sent out at the same moment, and nodes often restart during maintenance.
            if (Door.Refusal != DoorRefusal.None) _dialer.Hurry(NowMs + RetryAfterMs * (0.5 + _jitter()));
        }

        private Action Refuse(Action<Outcome> settle, Outcome outcome)
        {
            Settle(settle, outcome);
            RunCallbacks();
            return null;
        }

        private void ReportState()
        {
            _reportedState = State;
            StateChanged?.Invoke(State);
        }

        private void Settle(Action<Outcome> settle, Outcome outcome) => _callbacks.Enqueue(() => settle(outcome));

        // A new state is reported before the outcomes that came with it.
        private void RunCallbacks()
        {
            if (_isCallingBack) return;
            _isCallingBack = true;
            try
            {
                while (State != _reportedState || _callbacks.Count > 0)
                {
                    if (State == _reportedState) _callbacks.Dequeue()();
                    else ReportState();
                }
            }
            finally
            {
                _isCallingBack = false;
            }
        }
    }

    internal struct Limits
    {
        public double DeadlineMs;
        public double UnavailableMs;
        public int WaitingMax;
    }
}
