extends "session_realms.gd"
## A player's session: connections that come and go, one log-in, and the calls under it.
##
## The client owns one. Its rules are those of the protocol page, "What a client must do".
## S1. Every call is settled exactly once.
## S2. Only a log-in leaves before the connection is proven, and a command only under the session
##     that its ID names.
## S3. It checks deadlines only after it has read everything that has arrived. So a long frame, a
##     hidden tab or a phone that slept turns no answered call into an uncertain one.

signal pushed(push: String, value: Variant)
signal motion_received(bytes: PackedByteArray)

const _CallFacts := preload("call_facts.gd")
const _HighestRank := preload("highest_rank.gd")
const _JsonReader := preload("../json_reader.gd")

# A gateway that floods can't freeze the game. Each frame of a list counts, and a pump finishes the
# list that it has begun.
const FRAMES_PER_PUMP_MAX := 4096
const CLOSE_GOING_AWAY := 1001
const CLOSE_REPLACED := 4003
const CLOSE_NODE_LEAVING := 4006
const CLOSE_SIGNED_OUT := 4010
const CLOSE_DEPARTED := 4011
# Gateways of every release answer this by themselves.
const HEARTBEAT := '{"id":%d,"call":"position.of","args":{"players":[]}}'

## Sends the unsent steps before a regional command. Returns the update that has the player's place,
## or -1.
var flush_steps := Callable()
## Regional calls go there. It's empty while the player isn't in the world.
var stands_in: String:
	get:
		return _book.stands_in
	set(region):
		_book.stands_in = region

var _rank: _HighestRank
var _patience := _Dialer._Patience.new()
# During a pump, frames wait for its end and leave as one list.
var _is_pumping := false
var _frames_in_pump := 0


func _init(options: _ClientOptions, rank: _HighestRank) -> void:
	super(options)
	_rank = rank


## Makes a call of a feature. `declared` holds until a gateway has described the world, and may be
## null. Returns what gives the call up.
func call_feature(
	name: String,
	declared: _CallFacts,
	args: Variant,
	options: BlueMarbleCallOptions,
	settle: Callable
) -> Callable:
	var facts := calls.find(name) if calls.is_described() else declared
	if facts == null and _is_wanted():
		return _refuse(settle, calls.missing(name))
	return call_with(name, facts, args, options, _explain.bind(name, settle))


## Makes a call, or has it wait. Returns what gives it up, which is null if it's refused at once.
func call_with(
	name: String, facts: _CallFacts, args: Variant, options: BlueMarbleCallOptions, settle: Callable
) -> Callable:
	if state == State.CLOSED:
		return _refuse(settle, closed_outcome())
	if not _is_wanted():
		var detail := "nobody is logged in: await enter() or another log-in first"
		return _refuse(settle, BlueMarbleOutcome.rejected(NOT_LOGGED_IN, detail))
	var request := _Request.new(name, facts, args, options, settle)
	if request.refusal != null:
		return _refuse(settle, request.refusal)
	if facts.is_regional and facts.has_command_id and flush_steps.is_valid():
		request.step = flush_steps.call()
	_book.add(request, now_ms)
	_advance()
	return _cancel_call.bind(request)


## Text frames that wait leave first, so that text and motion keep their order.
func send_motion(update: PackedByteArray) -> void:
	if _link != null:
		_flush()
		_link.socket.send_binary(update)


## Holds back the calls for the player's region until `release_regional`.
func hold_regional() -> void:
	_book.awaits_entry = true


func release_regional() -> void:
	if _book.awaits_entry:
		_book.awaits_entry = false
		_advance()


## The device has slept, perhaps with its clock stopped. A heartbeat tests the connection at once.
func woke() -> void:
	if _is_proven():
		_link.doubt()


## `end_pump` must follow, once the game's listeners have run.
func pump() -> void:
	_is_pumping = true
	_frames_in_pump = 0
	while _frames_in_pump < FRAMES_PER_PUMP_MAX and _link != null:
		var message := _link.socket.receive()
		if message == null:
			break
		_receive(_link, message)
		_run_callbacks()
		_frames_in_pump += 1
	if _frames_in_pump < FRAMES_PER_PUMP_MAX:
		_expire(now_ms)
	_repeat_steps()
	_advance()


func end_pump() -> void:
	_is_pumping = false
	_flush()


## Settles everything: what was sent as uncertain, the rest as unavailable.
func close() -> void:
	if state == State.CLOSED:
		return
	_forget_player(closed_outcome())
	_drop_link()
	state = State.CLOSED
	flush_steps = Callable()
	_repeat_steps()
	_run_callbacks()


func _is_wanted() -> bool:
	return _login != null or logged_in != null


func _awaiting_since_ms() -> float:
	if _is_proven():
		return _book.awaiting_since_ms()
	return INF if _login == null else _login.awaiting_since_ms()


func _explain(answer: BlueMarbleOutcome, name: String, settle: Callable) -> void:
	var outcome := answer
	if answer.is_rejected_for(_KnownCalls.UNKNOWN):
		outcome = calls.why_not(name)
	elif answer.is_rejected_for("too-many-events-wait"):
		outcome = BlueMarbleOutcome.unavailable(RETRY_AFTER_MS, "the call's log is busy")
	if settle.is_valid():
		settle.call(outcome)


func _cancel_call(request: _Request) -> void:
	_book.cancel(request, CANCELED_DETAIL)
	_advance()


func _receive(link: _Link, message: BlueMarbleSocket.Message) -> void:
	link.heard(now_ms)
	match message.kind:
		BlueMarbleSocket.Kind.OPENED:
			link.stage = _Link._Stage.OPEN
			_dialer.reached()
		BlueMarbleSocket.Kind.TEXT:
			_receive_text(link, message.bytes.get_string_from_utf8())
		BlueMarbleSocket.Kind.BINARY:
			if proven_socket != null:
				motion_received.emit(message.bytes)
		_:
			if not message.bytes.is_empty():
				_dialer.last_error = message.bytes.get_string_from_utf8()
			_closed(message.close_code)


func _closed(code: int) -> void:
	if code == CLOSE_SIGNED_OUT:
		_is_signed_out = true
	if code == CLOSE_DEPARTED:
		_book.untaken()
	_drop_link(code == CLOSE_NODE_LEAVING or code == CLOSE_GOING_AWAY)
	if code == CLOSE_REPLACED:
		var why := "the player has logged in elsewhere"
		_forget_player(BlueMarbleOutcome.unavailable(RETRY_AFTER_MS, why))
		state = State.REPLACED


func _receive_text(link: _Link, text: String) -> void:
	# A frame may be as deep in a list as it may be alone.
	var depth_max := _JsonReader.DEPTH_MAX + int(text.begins_with("["))
	var message: Variant = _JsonReader.read(text, depth_max)
	var frames: Array = message if message is Array else [message]
	if message == null or frames.is_empty() or frames.size() > _Link.LIST_FRAMES_MAX:
		_leave_for("A gateway sent a text that is neither a frame nor a list of frames.")
		return
	link.takes_lists = link.takes_lists or message is Array
	# `pump` counts the first frame.
	_frames_in_pump += frames.size() - 1
	for given: Variant in frames:
		var frame := _ServerFrame.new(given)
		# After an error frame the connection ends, and its code says why.
		match frame.kind:
			_ServerFrame._Kind.PUSH:
				_receive_push(link, frame.push, frame.value)
			_ServerFrame._Kind.ANSWER:
				_receive_outcome(frame)
			_ServerFrame._Kind.DAMAGED:
				_leave_for(frame.error)
		# Each frame counts as if it had come alone.
		_run_callbacks()
		if _link != link:
			return


func _receive_push(link: _Link, push: String, value: Variant) -> void:
	match push:
		_NamedGateways.PUSH:
			if _dialer.learn(value, now_ms) and link.stage == _Link._Stage.OPEN:
				_drop_link()
		_HighestRank.PUSH:
			if not _rank.admits(value):
				_leave_for(_HighestRank.REPLACED)
		SENT_ON_PUSH:
			_sent_on(value)
		BlueMarbleDoor.PUSH:
			_heard_of_door(value)
		REALM_PUSH:
			if realm.is_empty():
				realm = BlueMarbleJson.as_string(value)
		RENEW_PUSH:
			_offered_end_ms = _ends_at_ms
		"long-answer":
			link.announced(BlueMarbleJson.as_int(BlueMarbleJson.at(value, "bytes")), now_ms)
		_KnownCalls.PUSH when not calls.read(value):
			_leave_for("A gateway sent a description of calls that is none.")
		_:
			if push == BlueMarbleRegionLost.PUSH:
				_at_one.forget(BlueMarbleRegionLost.new(value))
			_callbacks.append(func() -> void: pushed.emit(push, value))


func _receive_outcome(frame: _ServerFrame) -> void:
	var outcome := frame.outcome
	if not frame.at_one.is_empty():
		_at_one.note(frame.at_one)
	if (
		outcome.detail == "signed-out"
		and outcome.reason in [_CallBook.SESSION_OVER, "token-expired"]
	):
		_is_signed_out = true
	var asked_at_ms := INF
	if _is_proven():
		asked_at_ms = _book.log_asked_at_ms(frame.id)
		if _book.answered(frame.id, outcome, now_ms):
			_is_over = true
	else:
		# Any gateway can resume a session by itself.
		if _login != null and not _login.proof.is_resumption():
			asked_at_ms = _login.awaiting_since_ms()
		_login_answered(frame)
	if asked_at_ms != INF:
		_weigh_gateway(outcome, asked_at_ms)


# Leaves a gateway that has long got nothing decided. One that reports a place in the line works.
func _weigh_gateway(outcome: BlueMarbleOutcome, asked_at_ms: float) -> void:
	if outcome.place_in_line > 0:
		return
	if _is_undecided(outcome):
		if _dialer.has_others() and _patience.undecided(asked_at_ms, now_ms):
			_drop_link()
	elif outcome.is_done or outcome.order >= 0:
		_patience.decided()


func _expire(at_ms: float) -> void:
	if _login != null and _login.gives_up_at_ms(_dialer.has_tried_all()) <= at_ms:
		_give_up_login(_dialer.why_unreached())
	_book.expire(at_ms)
	if _link != null and _link.dead_at_ms(_awaiting_since_ms()) <= at_ms:
		_drop_link()


func _advance() -> void:
	if state != State.CLOSED:
		var at_ms := now_ms
		if _is_over and not _book.is_awaiting():
			_end_session()
		if _offered_end_ms != _tried_end_ms:
			_renew_early()
		if _link != null:
			_send_what_is_due(_link, at_ms)
		elif _is_wanted() and _dialer.dial_at_ms <= at_ms:
			_link = _Link.new(_open(gateway), at_ms, _dialer.opening_ms())
		if proven_socket != null:
			state = State.READY
		elif _is_wanted():
			state = State.CONNECTING
		elif state != State.REPLACED:
			state = State.LOGGED_OUT
		if not _is_pumping:
			_flush()
	_run_callbacks()


func _flush() -> void:
	var count := 0 if _link == null else _link.flush()
	if count > 0:
		_book.flushed(count, now_ms)


func _send_what_is_due(link: _Link, at_ms: float) -> void:
	if link.stage == _Link._Stage.OPEN:
		_send_login(link, at_ms)
	if proven_socket == null:
		return
	_book.send_due(link, at_ms)
	if link.heartbeat_due_at_ms(_awaiting_since_ms()) <= at_ms:
		link.heartbeat_sent(at_ms)
		link.send_now(HEARTBEAT % _next_frame())
