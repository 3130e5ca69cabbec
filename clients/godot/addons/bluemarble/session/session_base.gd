extends RefCounted
## The state of a player's session, and the steps that all its parts share.
##
## The session is a chain: this script, `session_log_in.gd`, `session_realms.gd` and `session.gd`.
## Its signals fire inside the pump, so only the client's own parts listen to them.

signal state_changed(state: _State)
signal door_changed(door: BlueMarbleDoor)

## Whether calls flow.
enum State {
	LOGGED_OUT,  ## Nobody is logged in. Calls are rejected as [code]not-logged-in[/code].
	CONNECTING,  ## The client looks for a gateway. Calls wait.
	READY,  ## Calls flow.
	REPLACED,  ## The player has logged in elsewhere. Enter again only if the player asks for it.
	CLOSED,  ## The client is closed.
}

const _CallBook := preload("call_book.gd")
const _ClientOptions := preload("../client_options.gd")
const _Dialer := preload("dialer.gd")
const _Gateways := preload("gateways.gd")
const _KnownCalls := preload("known_calls.gd")
const _Link := preload("link.gd")
const _Login := preload("login.gd")
const _MainThread := preload("../main_thread.gd")
const _Proof := preload("proof.gd")
const _Proofs := preload("proofs.gd")
const _StoredSession := preload("stored_session.gd")

const NOT_LOGGED_IN := "not-logged-in"
const CANCELED_DETAIL := _MainThread.CANCELED_DETAIL
const RETRY_AFTER_MS := _MainThread.RETRY_AFTER_MS
const DOOR_PAUSE_MS_MAX := 60000

# As a type, `State` would mean a game's class of that name.
const _State := State

var state := State.LOGGED_OUT
var calls := _KnownCalls.new()
## The door, as the latest gateway has shown it.
var door := BlueMarbleDoor.new()
var logged_in: BlueMarbleLoggedIn = null
var now_ms: float:
	get:
		return _options.now_ms()
var gateway: String:
	get:
		return _dialer.gateway()
## The connection on which calls flow, or null.
var proven_socket: BlueMarbleSocket:
	get:
		return _link.socket if _is_proven() and not _is_over else null

var _options: _ClientOptions
var _book: _CallBook
var _dialer: _Dialer
var _link: _Link = null
# It proves the player on the connection, and is null once that is done.
var _login: _Login = null
# The session that takes the place of this one.
var _renewed: BlueMarbleLoggedIn = null
var _at_one := _StoredSession._AckedAtOne.new()
var _first_number := 1
var _frame := 0
# The session is over: the client awaits the answers under way, and then gives the connection up.
var _is_over := false
# Somebody has ended the session before its time: a password in memory logs nobody in again.
var _is_signed_out := false
# The last connection on which a gateway has shown the door, and the pause that it has asked for.
var _door_link: _Link = null
var _door_pause_ms := RETRY_AFTER_MS
# Callbacks run once the session is in order again, since they may make calls.
var _callbacks: Array[Callable] = []
var _is_calling_back := false
var _reported_state := State.LOGGED_OUT


func _init(options: _ClientOptions) -> void:
	_options = options
	_book = _CallBook.new(options, _next_frame, _settle)
	_dialer = _Dialer.new(PackedStringArray(), options.draw)


static func closed_outcome() -> BlueMarbleOutcome:
	return BlueMarbleOutcome.unavailable(RETRY_AFTER_MS, _MainThread.CLOSED_DETAIL)


# Sends and dials what is due. All inputs end here. `session.gd` has its body.
func _advance() -> void:
	pass


func _next_frame() -> int:
	_frame += 1
	return _frame


func _is_proven() -> bool:
	return _link != null and _link.stage == _Link._Stage.PROVEN


# Whether the client logs in again, although its session still works.
func _is_renewing() -> bool:
	return logged_in != null and _login != null and not _login.proof.is_resumption()


func _open(url: String) -> BlueMarbleSocket:
	return _options.open(_Gateways.asking_for_lists(url))


# No gateway sends that, so the client repeats the commands under way at another one.
func _leave_for(damage: String) -> void:
	_dialer.last_error = damage
	_drop_link()


func _drop_link(goes_elsewhere := true) -> void:
	var link := _link
	if link == null:
		return
	_link = null
	link.flush()
	link.socket.close()
	_book.link_lost()
	# A renewal that fails leaves the player their old session.
	if _is_renewing():
		_login = null
	if _login != null:
		_login.link_lost()
	_take_renewed()
	if logged_in != null and _login == null:
		_login = _Login.new(_Proofs.by_token(logged_in.token, _at_one), _options)
	_dialer.ended(link, goes_elsewhere, now_ms)
	# All players are sent out at the same moment, and nodes often restart during maintenance.
	if door.refusal != BlueMarbleDoor.Refusal.NONE:
		_dialer.hurry(now_ms + RETRY_AFTER_MS * (0.5 + _options.draw()))


func _take_renewed() -> void:
	if _renewed == null:
		return
	logged_in = _renewed
	_login = _Login.new(_Proofs.by_token(_renewed.token, _at_one), _options)
	_renewed = null
	_first_number = 1
	_is_over = false
	_is_signed_out = false


func _heard_of_door(value: Variant) -> void:
	_door_link = _link
	var pause_ms := BlueMarbleJson.as_int(BlueMarbleJson.at(value, "retryAfterMs"))
	_door_pause_ms = clampi(pause_ms, RETRY_AFTER_MS, DOOR_PAUSE_MS_MAX)
	_show_door(BlueMarbleDoor.new(value))


func _show_door(next: BlueMarbleDoor) -> void:
	if BlueMarbleJson.stringify(next.json) != BlueMarbleJson.stringify(door.json):
		door = next
		_callbacks.append(func() -> void: door_changed.emit(next))


func _refuse(settle: Callable, outcome: BlueMarbleOutcome) -> Callable:
	_settle(settle, outcome)
	_run_callbacks()
	return Callable()


func _settle(settle: Callable, outcome: BlueMarbleOutcome) -> void:
	_callbacks.append(settle.bind(outcome))


# It reports a new state before the outcomes that came with it.
func _run_callbacks() -> void:
	if _is_calling_back:
		return
	_is_calling_back = true
	while state != _reported_state or not _callbacks.is_empty():
		if state != _reported_state:
			_reported_state = state
			state_changed.emit(state)
		else:
			var callback: Callable = _callbacks.pop_front()
			if callback.is_valid():
				callback.call()
	_is_calling_back = false
