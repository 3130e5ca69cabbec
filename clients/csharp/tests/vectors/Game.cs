// A game on one device, as the conversations of the vectors need it: a clock that stands still, and a scripted socket.
//
// `Driver` makes one for each conversation. While time passes, it pumps the client every millisecond.
using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Threading.Tasks;

namespace BlueMarble.Vectors
{
    internal sealed class Game
    {
        // What a listener starts is delivered by the next pump.
        private const int PumpsPerStep = 3;
        // A report shows only this corner of a larger map.
        private const int RowsSideMax = 64;

        private readonly IDeviceStore _device = new MemoryDeviceStore();
        private readonly List<JsonValue> _events = new List<JsonValue>();
        private readonly Dictionary<string, IDisposable> _watches = new Dictionary<string, IDisposable>();
        private string[] _gateways;
        private Client _client;
        private ScriptedSocket _socket;
        private string _stored;
        private string _version;
        private long _nowMs;
        private bool _sees;
        private Typed _typed;
        private bool _drawsTyped;
        private string _drawn;

        public Game(string[] gateways)
        {
            _gateways = gateways;
            Start();
        }

        public JsonValue CarryOut(JsonValue command)
        {
            long fromMs = _nowMs;
            Act(command["do"].AsString, command);
            for (int count = 0; count < PumpsPerStep; count++) _client.Pump();
            JsonValue events = JsonValue.List(_events.ToArray());
            _events.Clear();
            return JsonValue.Object().With("events", events).With("passedMs", _nowMs - fromMs).With("state", Driver.Word(_client.State))
                .With("others", JsonValue.List(_client.Position.Others, other => WithMotion(other.Place.ToJson(), other.LevelPoint, other.LevelVelocity).With("player", other.Player)))
                .With("things", _sees ? JsonValue.List(_client.Position.Things, Described) : JsonValue.List())
                .With("figures", _drawn == null ? JsonValue.List() : JsonValue.List(_client.Position.Figures, Drawn))
                .With("point", _client.Position.Point == null ? JsonValue.Null : WithPoint(JsonValue.Object(), _client.Position.Point.Value, _client.Position.LevelPoint ?? default(LevelPoint)));
        }

        private static JsonValue WithPoint(JsonValue fields, TilePoint point) => fields.With("x", point.X).With("y", point.Y);

        private static JsonValue RowsOf(PlayerMap map) => JsonValue.List(Enumerable.Range(0, Math.Min(map.Height, RowsSideMax)), y =>
            string.Concat(Enumerable.Range(0, Math.Min(map.Width, RowsSideMax)).Select(x => Driver.TileLetters[(int)map.TileAt(new TilePoint(x + 0.5, y + 0.5))])));

        private static JsonValue Listed(IEnumerable<TileArea> areas) =>
            JsonValue.List(areas, area => JsonValue.Object().With("x", area.X).With("y", area.Y).With("width", area.Width).With("height", area.Height));

        private JsonValue Described(Thing thing) =>
            WithMotion(thing.Place.ToJson(), thing.LevelPoint, thing.LevelVelocity).With("up", thing.UpCentimetres).With("region", thing.Region).With("of", thing.Of).With("key", thing.Key).With("row", thing.Row);

        private static JsonValue Shown(ShownSanction sanction) => sanction == null ? JsonValue.Null : JsonValue.Object().With("reason", sanction.Reason)
            .With("untilMs", sanction.UntilMs ?? JsonValue.Null).With("canAppeal", sanction.CanAppeal).With("number", sanction.Number);

        private static CallOptions OptionsIn(JsonValue command) => new CallOptions
        {
            Region = command["region"].AsString,
            Ack = command["ack"].IsNull ? (Ack?)null : (Ack)Enum.Parse(typeof(Ack), command["ack"].AsString, true),
            MsOld = command["msOld"].IsNull ? (int?)null : (int)command["msOld"].AsLong,
        };

        private bool IsOnLevel => _client.Position.Map?.IsLevel == true;

        private JsonValue WithPoint(JsonValue fields, TilePoint tiles, LevelPoint level) => IsOnLevel ? Driver.WithPoint(fields, level) : WithPoint(fields, tiles);

        private JsonValue WithMotion(JsonValue fields, LevelPoint point, LevelPoint velocity) =>
            IsOnLevel ? Driver.WithPoint(fields, point).With("velocity", Driver.WithPoint(JsonValue.Object(), velocity)) : fields;

        private void Heard(PlayerMap map)
        {
            JsonValue report = Report("map", map.Name).With("id", map.Id).With("isInstance", map.IsInstance).With("speed", map.Speed).With("areas", Listed(map.Areas));
            LevelBody body = map.Body;
            if (!map.IsLevel) report.With("rows", RowsOf(map));
            else report.With("movement", Driver.Word(map.Movement)).With("body", JsonValue.Object().With("radius", body.Radius).With("height", body.Height)
                .With("step", body.Step).With("slope", body.Slope).With("jump", body.Jump).With("gravity", body.Gravity));
        }

        private void Step(JsonValue command)
        {
            try
            {
                if (command["z"].IsNull) _client.Position.MoveTo(command["x"].AsDouble, command["y"].AsDouble);
                else _client.Position.MoveTo(Driver.PointIn(command));
            }
            catch (InvalidOperationException)
            {
                Report("refused", "step");
            }
        }

        private JsonValue Drawn(Figure figure) => WithPoint(figure.Place.ToJson(), figure.Point, figure.LevelPoint)
            .With("key", figure.Thing?.Key ?? figure.Player).With("of", figure.Thing?.Of ?? "players").With("isMe", figure.IsMe).With("isMoving", figure.IsMoving)
            .With("facing", WithPoint(JsonValue.Object(), figure.Facing, figure.LevelFacing)).With("pose", _drawsTyped ? _typed.PoseOf(figure) : figure.Pose).With("row", (figure.Thing ?? figure.RowOf(_drawn))?.Row ?? JsonValue.Null);

        private void Start()
        {
            var options = new ClientOptions { Clock = () => _nowMs, Jitter = () => 1, Device = _device, Version = _version, OpenSocket = url => _socket = new ScriptedSocket(url, _events) };
            _client = new Client(options, _gateways);
            _typed = new Typed(_client);
            _client.On("trade.received", value => Report("push", "trade.received").With("value", value));
            _client.DoorChanged += door => Report("door", true).With("announcement", door.Announcement?.Text).With("maintenance", door.Maintenance?.Text)
                .With("expectedEndMs", door.Maintenance?.ExpectedEndMs ?? JsonValue.Null).With("lowestVersion", door.LowestVersion)
                .With("refusal", door.Refusal == DoorRefusal.None ? null : Driver.Word(door.Refusal)).With("ban", Shown(door.Ban)).With("mute", Shown(door.Mute));
            _client.RegionLost += lost => Report("lost", lost.Region).With("epoch", lost.Epoch).With("from", lost.From).With("to", lost.To);
            _client.Position.Entered += entered => Report("entered", entered.Region);
            _client.Position.Corrected += correction => _events.Add(WithPoint(correction.Place.ToJson(), correction.Point, correction.LevelPoint).With("corrected", Driver.Word(correction.Reason)));
            _client.Position.MapChanged += Heard;
            _client.Position.TilesChanged += change => Report("tiles", true).With("loaded", Listed(change.Loaded)).With("forgotten", Listed(change.Forgotten))
                .With("changed", JsonValue.List(change.Changed, point => WithPoint(JsonValue.Object(), point)));
            _client.Position.PoseRefused += mistake => Report("mistake", mistake);
            _client.Position.Out += reason => Report("out", reason);
        }

        private void Act(string action, JsonValue command)
        {
            string label = command["as"].AsString;
            string name = command["name"].AsString;
            string password = command["password"].AsString;
            string email = command["email"].AsString;
            string code = command["code"].AsString;
            bool isTyped = command["typed"].AsBool;
            var entering = new EnterOptions { WaitAtDoor = command["atDoor"].AsBool, Realm = command["realm"].AsString, Remember = command["remember"].AsBool, ReplaceLostGuest = command["replaceLostGuest"].AsBool };
            if (command["inLine"].AsBool) entering.InLine = place => Report("inLine", place);
            switch (action)
            {
                case "start": break;
                case "wait": Wait(_nowMs + command["ms"].AsLong); break;
                case "opened": _socket.Receive(SocketMessageKind.Opened, new byte[0]); break;
                case "text": _socket.Receive(SocketMessageKind.Text, Encoding.UTF8.GetBytes(command["text"].AsString)); break;
                case "binary": _socket.Receive(SocketMessageKind.Binary, Driver.Bytes(command["hex"].AsString)); break;
                case "closed": _socket.Receive(SocketMessageKind.Closed, new byte[0], (int)command["code"].AsLong); break;
                case "logIn": Await(action, _client.ProveAsync(Proof.ByPassword(name, password, command["remember"].AsBool ? new DeviceKeys(_device, Gateways.Of(_gateways)) : null), entering)); break;
                case "register": Await(action, _client.ProveAsync(Proof.ByRegistering(name, password, null))); break;
                case "guest": Await(action, _client.ProveAsync(Proof.ByDevice(new DeviceKeys(_device, Gateways.Of(_gateways)), command["replaceLostGuest"].AsBool))); break;
                case "changePassword": Await(action, _client.Account.ChangePasswordAsync(command["old"].AsString, password)); break;
                case "signUp": Await(action, email == null ? _client.SignUpAsync(name, password, entering) : _client.SignUpByEmailAsync(email, code, password, entering)); break;
                case "logInByEmail": Await(action, _client.LogInByEmailAsync(email, password, entering)); break;
                case "resetPassword": Await(action, _client.ResetPasswordAsync(email, code, password, entering)); break;
                case "sendCode": Await(action, _client.SendCodeAsync(email, (CodePurpose)Enum.Parse(typeof(CodePurpose), command["purpose"].AsString, true))); break;
                case "linkEmail": Await(action, _client.Account.LinkEmailAsync(email, code, password)); break;
                case "unlinkEmail": Await(action, _client.Account.UnlinkEmailAsync(password)); break;
                case "logOut": Await(action, _client.LogOutAsync(command["abandonGuest"].AsBool)); break;
                case "realms": Await(action, _client.RealmsAsync()); break;
                case "travel": Await(action, _client.TravelAsync(command["realm"].AsString)); break;
                case "store": _stored = _client.StoredSession; break;
                case "resume": _client.ResumeAsync(_stored); break;
                case "call": Await(label, _client.CallAsync(command["call"].AsString, command["args"], OptionsIn(command))); break;
                case "sync": Sync(label, command); break;
                case "watch": _watches[label] = _client.Watch(command["call"].AsString, command["args"], shown => Heard(label, shown)); break;
                case "unwatch": _watches[label].Dispose(); break;
                case "enter": Await(action, _client.Position.EnterAsync(Driver.PlaceIn(command))); break;
                case "appear": Await(action, _client.Position.EnterMapAsync()); break;
                case "stride": _client.Position.Walk(command["x"].AsDouble, command["y"].AsDouble, command["ms"].AsDouble); break;
                case "read": Read(name, new TilePoint(command["x"].AsDouble, command["y"].AsDouble), isTyped); break;
                case "dash": Report("dashed", _client.Position.Dash(command["x"].AsDouble, command["y"].AsDouble, command["metres"].AsDouble, command["ms"].AsDouble)); break;
                case "boost": _client.Position.Boost(command["factor"].AsDouble); break;
                case "pose":
                    if (isTyped) _typed.SetPose(command["args"]);
                    else _client.Position.SetPose(command["args"]);
                    break;
                case "time": Report("time", true).With("seenAt", _client.Position.SeenAt).With("now", _client.Now).With("pingMs", _client.PingMs); break;
                case "leave": Await(action, _client.Position.LeaveAsync()); break;
                case "move": _client.Position.MoveTo(Driver.PlaceIn(command)); break;
                case "step": Step(command); break;
                case "see": _sees = _client.Position.Things != null; break;
                case "draw": _drawn = command["name"].AsString ?? ""; _drawsTyped = isTyped; _sees = _client.Position.Figures != null; break;
                case "close": _client.Dispose(); break;
                case "restart":
                    _client.Dispose();
                    _events.Clear();
                    _version = command["version"].AsString;
                    if (!command["gateways"].IsNull) _gateways = command["gateways"].ToList(url => url.AsString).ToArray();
                    Start();
                    break;
                default: throw new ArgumentException("There is no command " + action + ".");
            }
        }

        private void Sync(string label, JsonValue command)
        {
            const TaskContinuationOptions atOnce = TaskContinuationOptions.ExecuteSynchronously;
            _client.CallAsync(command["call"].AsString, command["args"], OptionsIn(command)).ContinueWith(
                called => _client.SyncedAsync(called.Result).ContinueWith(synced => Report("synced", label).With("is", synced.Result), atOnce), atOnce);
        }

        private void Read(string layer, TilePoint point, bool isTyped)
        {
            PlayerMap map = _client.Position.Map;
            var west = new TilePoint(point.X - 1, point.Y);
            JsonValue report = Report("read", layer).With("isFree", map.IsFree(point)).With("isSeen", map.CanSee(west, point))
                .With("isClear", map.CanSee(west, new TilePoint(point.X + 1, point.Y)));
            LayerTile? tile = _client.Position.Layer(layer).Get(point);
            if (isTyped) report.With("tile", _typed.LandAt(point));
            else if (tile != null) report.With("tile", JsonValue.Object().With("kind", tile.Value.Word("kind")).With("isLit", tile.Value.Flag("isLit")).With("depth", tile.Value.Integer("depth")));
        }

        private void Heard(string label, Outcome shown)
        {
            _events.Add(JsonValue.Parse(Driver.Json(shown).With("result", label).ToString()));
            // Games mark the rows that they get. That must not change later results.
            foreach (JsonValue row in shown.Json.Items)
            {
                if (row.Kind == JsonKind.Object) row.With("isDrawn", true);
            }
        }

        private void Wait(long untilMs)
        {
            while (_events.Count == 0 && _nowMs < untilMs)
            {
                _nowMs++;
                _client.Pump();
            }
        }

        private void Await<TValue, TRefusal>(string label, Task<Outcome<TValue, TRefusal>> task) =>
            task.ContinueWith(ended => _events.Add(Driver.Json(ended.Result).With("settle", label)), TaskContinuationOptions.ExecuteSynchronously);

        private JsonValue Report(string kind, JsonValue value)
        {
            _events.Add(JsonValue.Object().With(kind, value));
            return _events[_events.Count - 1];
        }
    }

    internal sealed class ScriptedSocket : IGameSocket
    {
        private readonly Queue<SocketMessage> _arrived = new Queue<SocketMessage>();
        private readonly List<JsonValue> _events;
        private bool _isClosed;

        public ScriptedSocket(Uri url, List<JsonValue> events)
        {
            _events = events;
            events.Add(JsonValue.Object().With("url", url.AbsoluteUri));
        }

        public int BufferedBytes => 0;

        public void Receive(SocketMessageKind kind, byte[] bytes, int closeCode = 0)
        {
            // Real sockets reuse their array, so more bytes follow the message.
            byte[] reused = Encoding.UTF8.GetBytes(new string('\u0005', bytes.Length + 32));
            bytes.CopyTo(reused, 0);
            _arrived.Enqueue(new SocketMessage { Kind = kind, Bytes = reused, Length = bytes.Length, CloseCode = closeCode });
            _isClosed |= kind == SocketMessageKind.Closed;
        }

        public void Send(SocketMessageKind kind, byte[] bytes, int length)
        {
            bool isText = kind == SocketMessageKind.Text;
            _events.Add(JsonValue.Object().With(isText ? "text" : "hex", isText ? Encoding.UTF8.GetString(bytes, 0, length) : Driver.Hex(bytes, length)));
        }

        public bool TryReceive(out SocketMessage message)
        {
            bool hasOne = _arrived.Count > 0;
            message = hasOne ? _arrived.Dequeue() : default(SocketMessage);
            return hasOne;
        }

        public void Dispose()
        {
            if (!_isClosed) _events.Add(JsonValue.Object().With("drop", true));
            _isClosed = true;
        }
    }
}
