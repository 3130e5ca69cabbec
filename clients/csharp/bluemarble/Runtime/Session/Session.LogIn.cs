// The part of the session that proves its player: the first log-in, each resumption, and the log-in that renews it.
//
// `Login` has the repeats of one attempt, and `Proof` what is sent.
using System;
using System.Collections.Generic;

namespace BlueMarble
{
    internal sealed partial class Session
    {
        private const string RenewPush = "renew";

        private readonly bool _keepsCredentials;
        // What proves the player on the connection. Null once that is done.
        private Login _login;
        // What logs in when the session is over.
        private Proof _again;
        // The session that takes the place of this one.
        private LoggedIn _renewed;
        private long _endsAtMs;
        // The gateway has offered to renew the session that ends at this time.
        private long _offeredEndMs;
        // Each end gets one try, because a try costs the connection, and may give a session with the same end.
        private long _triedEndMs;
        private long _firstNumber = 1;
        // Keeps the place in the line of log-ins, at whichever gateway.
        private string _slip;
        private long? _placeInLine;
        // Somebody has ended the session before its time: a password in memory logs nobody in again.
        private bool _isSignedOut;

        public LoggedIn LoggedIn { get; private set; }

        /// <summary>The player who was let in last. It stays after their session has ended.</summary>
        public long LastPlayer { get; private set; }

        /// <summary>Counts the log-ins that the game has begun.</summary>
        public long LogIns { get; private set; }

        /// <summary>Whether the game waits for a log-in that it has begun.</summary>
        public bool IsEntering => _login?.Asker != null;

        public long? PlaceInLine => _login == null ? null : _placeInLine;

        public StoredSession Stored => LoggedIn == null ? null : new StoredSession(LoggedIn.Token, _atOne, _book.NextNumber);

        // The world itself knows whether a device was signed out.
        private Proof NextProof => _isSignedOut && _again != null && _again.HasPassword ? null : _again;

        // Whether the client logs in again, although its session still works.
        private bool IsRenewing => LoggedIn != null && _login != null && !_login.Proof.IsResumption;

        /// <summary>Ends what went on before, and logs in. With `inLine` it waits for its turn. Returns what gives it up.</summary>
        public Action LogIn(Proof proof, Action<long> inLine, EnterOptions options, Action<Outcome> settle)
        {
            Leave();
            return Begin(proof, new Asker { AtMs = NowMs, InLine = inLine, Realm = options?.Realm, WaitsAtDoor = options != null && options.WaitAtDoor, Settle = settle });
        }

        public Action Resume(StoredSession stored, Action<long> inLine, bool waitsAtDoor, Action<Outcome> settle)
        {
            if (stored == null) return Refuse(settle, Outcome.Rejected("token-invalid", "this text is no stored session"));
            Leave();
            _atOne = stored.AtOne;
            _firstNumber = stored.NextNumber;
            return Begin(Proof.ByToken(stored.Token, _atOne), new Asker { AtMs = NowMs, InLine = inLine, WaitsAtDoor = waitsAtDoor, Settle = settle });
        }

        /// <summary>The account has changed: the player goes on as `next` once all answers under way have come. `changed` replaces a password in memory.</summary>
        public void Renew(LoggedIn next, Func<Proof, Proof> changed)
        {
            if (LoggedIn == null) return;
            _renewed = next;
            if (changed != null && _again != null && _again.HasPassword) _again = changed(_again);
            _isOver = true;
            // The gateway may have closed the connection right after its answer.
            if (_link == null) TakeRenewed();
        }

        /// <summary>Drops the player and the connection. It returns false instead if the game has begun another log-in since `LogIns` had this value.</summary>
        public bool Disconnect(long logIns)
        {
            if (logIns != LogIns || State == ClientState.Closed) return false;
            ForgetPlayer(Outcome.Unavailable(RetryAfterMs, "the player has logged out"));
            DropLink();
            State = ClientState.LoggedOut;
            RunCallbacks();
            return true;
        }

        private void Leave()
        {
            bool hasSpoken = (_link != null && _link.Stage == LinkStage.Proven) || (_login != null && _login.IsAwaiting);
            ForgetPlayer(Outcome.Unavailable(RetryAfterMs, "another log-in has begun"));
            // A connection can become one player only, and whoever asked on it first may still be admitted.
            if (hasSpoken) DropLink();
        }

        private Action Begin(Proof proof, Asker asker)
        {
            LogIns++;
            _login = new Login(proof, _limits, asker);
            _placeInLine = null;
            _dialer.Hurry(NowMs);
            Advance();
            return () =>
            {
                if (_login != null && _login.Asker == asker) GiveUpLogin(CanceledDetail);
                Advance();
            };
        }

        private void SendLogin(Link link, double nowMs)
        {
            if (_login == null || _login.IsAwaiting || _login.RetryAtMs > nowMs) return;
            try
            {
                JsonValue attempt = _login.Attempt(++_frame, nowMs, _slip, Calls.Version, _version);
                link.SendNow(_findsGateways ? attempt.With(NamedGateways.Push, true) : attempt);
            }
            catch (DeviceStoreException error)
            {
                FailLogin(Outcome.Rejected(DeviceStoreException.Reason, error.Message));
            }
            catch (FormatException error)
            {
                FailLogin(Outcome.BadArguments(error));
            }
        }

        private void LoginAnswered(ServerFrame frame)
        {
            if (IsRenewing && !frame.Outcome.IsDone)
            {
                DropLink();
                return;
            }
            Login login = _login;
            if (login == null || login.WaitsAtDoor(frame.Id, frame.Outcome, NowMs + _doorPauseMs)) return;
            LoggedIn loggedIn = frame.Outcome.IsDone && !login.Proof.OpensNoSession ? new LoggedIn(frame.Outcome.Json) : null;
            if (loggedIn != null && !loggedIn.IsComplete) throw new FormatException("A gateway sent a log-in without its session.");
            if (frame.Outcome.PlaceInLine != null)
            {
                _slip = frame.Slip;
                _placeInLine = frame.Outcome.PlaceInLine;
                login.Asker?.InLine?.Invoke(_placeInLine.Value);
            }
            bool isDecided = login.IsDecidedBy(frame.Id, frame.Outcome, NowMs, _jitter);
            if (TriesNextAddress(login, frame.Outcome) || !isDecided) return;
            if (loggedIn != null) Admitted(login.Proof, loggedIn, frame.Outcome);
            else Refused(login, frame.Outcome);
        }

        // The gateway's whole realm may be cut off, and it names only its neighbours.
        private bool TriesNextAddress(Login login, Outcome outcome)
        {
            bool isStuck = outcome.Kind == OutcomeKind.Uncertain || (outcome.Kind == OutcomeKind.Unavailable && outcome.PlaceInLine == null);
            Uri other = isStuck && !login.Proof.IsResumption ? login.NextAddress(_dialer.Gateway, _dialer.Given) : null;
            if (other == null) return false;
            DropLink();
            _dialer.Lead(new List<Uri> { other });
            _dialer.Hurry(NowMs);
            return true;
        }

        private void Accept(Proof proof, LoggedIn loggedIn)
        {
            LoggedIn = loggedIn;
            LastPlayer = loggedIn.Player;
            _placeInLine = null;
            _book.BeginSession(loggedIn.Session, proof.IsResumption ? _firstNumber : 1);
            // A gateway that is cut off may still resume a session that was signed out.
            if (!proof.IsResumption)
            {
                Proof again = proof.Accepted(loggedIn);
                _again = again != null && again.HasPassword && !_keepsCredentials ? null : again;
                _isSignedOut = false;
            }
        }

        private void Admitted(Proof proof, LoggedIn loggedIn, Outcome outcome)
        {
            Accept(proof, loggedIn);
            _endsAtMs = outcome.Json["expiresAtMs"].AsLong;
            _book.Home = loggedIn.Region;
            if (Realm != null && loggedIn.Realm != Realm) _book.FollowHome();
            Realm = loggedIn.Realm;
            if (_doorLink != _link) ShowDoor(Door.Open);
            _isOver = false;
            _link.Proven(NowMs);
            State = ClientState.Ready;
            // The token belongs in no log of the game.
            outcome.Json.With("token", null);
            SettleLogin(outcome);
        }

        private void Refused(Login login, Outcome outcome)
        {
            if (login.Proof.IsResumption && login.Asker == null && NextProof != null)
            {
                _login = NextLogin();
                LoggedIn = null;
                return;
            }
            Proof next = outcome.Kind == OutcomeKind.Rejected ? login.Proof.Refused(outcome) : null;
            if (next == null) FailLogin(outcome);
            else _login = login.With(next, NowMs);
        }

        private void GiveUpLogin(string detail)
        {
            Outcome outcome = _login.GivenUp.WithDetail(detail);
            if (_login.IsAwaiting) DropLink();
            FailLogin(outcome);
        }

        private void FailLogin(Outcome outcome)
        {
            if (IsRenewing)
            {
                DropLink();
                return;
            }
            SettleLogin(outcome);
            ForgetPlayer(Outcome.Rejected(NotLoggedIn));
        }

        private void SettleLogin(Outcome outcome)
        {
            if (_login?.Asker != null) Settle(_login.Asker.Settle, outcome);
            _login = null;
        }

        // The session's time is over. What follows is its successor, a new log-in, or nothing.
        private void EndSession()
        {
            bool isRenewed = _renewed != null;
            Login next = NextLogin();
            _isOver = false;
            if (!isRenewed) LoggedIn = null;
            DropLink();
            if (isRenewed) _dialer.Hurry(NowMs);
            else if (next == null) ForgetPlayer(Outcome.Rejected(NotLoggedIn));
            else _login = next;
        }

        // Call it before the session is dropped. Returns null if nothing can log the player in again.
        private Login NextLogin() => NextProof == null ? null : new Login(NextProof, _limits) { Renews = LoggedIn?.Token };

        // Waits for a pause between calls, because no command can be repeated under another session.
        private void RenewEarly()
        {
            if (NextProof == null || ProvenSocket == null || _book.IsBusy || _offeredEndMs != _endsAtMs) return;
            _triedEndMs = _offeredEndMs;
            DropLink();
            _login = NextLogin();
            _dialer.Hurry(NowMs);
        }

        private void TakeRenewed()
        {
            if (_renewed == null) return;
            LoggedIn = _renewed;
            _login = new Login(Proof.ByToken(_renewed.Token, _atOne), _limits);
            _renewed = null;
            _firstNumber = 1;
            _isOver = false;
            _isSignedOut = false;
        }

        // Nothing is left to prove a player with. Calls that never left end as `unsent`.
        private void ForgetPlayer(Outcome unsent)
        {
            if (_login != null) SettleLogin(_login.GivenUp);
            _book.Abandon(unsent);
            LoggedIn = null;
            _again = null;
            _renewed = null;
            _isOver = false;
            _firstNumber = 1;
            _atOne = new AckedAtOne();
        }
    }
}
