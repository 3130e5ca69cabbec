extends "position_outcomes.gd"
## The part of [BlueMarblePosition] that enters and leaves the world.
##
## After a broken connection, it enters again by itself.

## The player is in a region: after entering, after a walk over an edge, and after a reconnect.
signal entered(entry: BlueMarbleEntered)
## The world has put the player elsewhere.
signal corrected(correction: BlueMarbleCorrection)
## The player couldn't enter again after a broken connection, and is out of the world.
signal went_out(reason: String)
## The player has come to a map, or their speed or the map's tiles have changed.
## It also fires after a reconnect.
signal map_changed(new_map: BlueMarbleMap)

const _CallFacts := preload("../session/call_facts.gd")
const _MainThread := preload("../main_thread.gd")
const _MapStay := preload("../maps/map_stay.gd")
const _MotionLane := preload("motion_lane.gd")
const _OwnPose := preload("own_pose.gd")
const _Session := preload("../session/session.gd")
const _ThingsInSight := preload("things_in_sight.gd")

# The pause after a call that nobody could answer.
const _AGAIN_MS := 250.0

## The player's own place, or [constant BlueMarblePlace.NONE] outside the world.
var place: Vector3i:
	get:
		return _stay.shown() if is_in_world else BlueMarblePlace.NONE
## Whether the player has entered. It stays true while the client reconnects.
var is_in_world: bool:
	get:
		return _lane.place != BlueMarblePlace.NONE

var _session: _Session
var _main: _MainThread
var _lane := _MotionLane.new()
var _things := _ThingsInSight.new()
var _stay: _MapStay
var _pose: _OwnPose
# Entries and exits are numbered, so that a late answer can't undo a newer one.
var _wishes := 0
var _granted_wish := 0
var _entering := 0
var _is_out := false
# The game has entered without a place, so the world says where the player is.
var _wants_map := false
var _enter_at_ms := 0.0


func _init(session: _Session, main: _MainThread) -> void:
	_session = session
	_main = main
	_stay = _MapStay.new(session, _lane, _things.all, _show_map, _report)
	_pose = _OwnPose.new(session)
	session.door_changed.connect(_door_changed)


## Appears at a place on the Earth. From then on, the client crosses between regions by itself.
func enter(at: Vector3i, cancel: BlueMarbleCancel = null) -> BlueMarbleEntry:
	return Entry.new(await _main.run(_begin_to_enter.bind(Vector3i(at.x, at.y, 0)), cancel))


## Takes the player out of the world. Calls go on.
func leave(cancel: BlueMarbleCancel = null) -> BlueMarblePositionResult:
	return Result.new(await _main.run(_begin_to_leave, cancel))


## Returns what up to 100 players are called, and where they are. It may be some seconds old.
func whereabouts(
	players: PackedInt64Array, cancel: BlueMarbleCancel = null
) -> BlueMarbleFoundPlayers:
	return Found.new(await _main.run(_ask.bind("position.of", {"players": players}), cancel))


func _is_reentering() -> bool:
	return _lane.reentry() != BlueMarblePlace.NONE or (_stay.current != null and _stay.map == null)


func _ask(settle: Callable, call_name: String, args: Variant = null) -> Callable:
	return _session.call_with(call_name, _CallFacts.position(), args, null, settle)


func _post(event: Signal, value: Variant) -> void:
	_main.post(_emit.bind(event, value))


func _emit(event: Signal, value: Variant) -> void:
	event.emit(value)


func _show_map(shown: BlueMarbleMap) -> void:
	_post(map_changed, shown)


func _report(correction: BlueMarbleCorrection) -> void:
	_post(corrected, correction)


func _door_changed(door: BlueMarbleDoor) -> void:
	if door.ban == null:
		_enter_at_ms = 0.0


func _begin_to_enter(settle: Callable, at: Vector3i) -> Callable:
	return _ask_to_enter(at, _took_place.bind(at), settle)


func _took_place(entry: BlueMarbleEntered, at: Vector3i) -> void:
	_stay.forget()
	_lane.entered(at, entry.tick_ms, _session.now_ms)


func _begin_to_leave(settle: Callable) -> Callable:
	_go_out()
	return _ask(settle, "position.leave")


# Without a place, the player appears where the world has them. Returns what gives the call up.
func _ask_to_enter(at: Vector3i, taken: Callable, settle: Callable) -> Callable:
	_wishes += 1
	_is_out = false
	_entering += 1
	_wants_map = at == BlueMarblePlace.NONE
	var answered := _answered_entry.bind(_wishes, taken, settle)
	if _wants_map:
		return _call_to_appear(_wishes, answered)
	return _ask(answered, "position.enter", BlueMarblePlace.to_json(at))


# The part for maps overrides this.
func _call_to_appear(_wish: int, settle: Callable) -> Callable:
	return _ask(settle, "position.appear")


func _answered_entry(
	outcome: BlueMarbleOutcome, wish: int, taken: Callable, settle: Callable
) -> void:
	_entering -= 1
	if outcome.is_done and wish > _granted_wish:
		var entry := BlueMarbleEntered.new(outcome.json)
		_granted_wish = wish
		taken.call(entry)
		_pose.repeat()
		_in_region(entry)
	settle.call(outcome)


func _enter_again_if_due(now_ms: float) -> void:
	var at := _lane.reentry()
	if at != BlueMarblePlace.NONE and _entering == 0 and _enter_at_ms <= now_ms:
		var asked := at if _stay.current == null else BlueMarblePlace.NONE
		_ask_to_enter(asked, _took_reentry.bind(at), _answered_reentry.bind(_wishes + 1, at))


func _took_reentry(entry: BlueMarbleEntered, at: Vector3i) -> void:
	_lane.reentered(entry.tick_ms, at)


# A player who has waded into the sea can't enter there, and is put back to where they entered last.
func _answered_reentry(outcome: BlueMarbleOutcome, wish: int, at: Vector3i) -> void:
	if outcome.is_done or wish != _wishes:
		return
	# A region answers nothing while it has no primary.
	if outcome.kind != BlueMarbleOutcome.Kind.REJECTED:
		_enter_at_ms = _session.now_ms + _AGAIN_MS
		return
	var ashore := _lane.ashore(at, _session.now_ms) if outcome.reason == "not-on-land" else null
	if ashore != null:
		_report(ashore)
		return
	# A banned player keeps their place, and enters there when the ban ends.
	if outcome.reason == "player-banned":
		_enter_at_ms = INF
		_things.forget()
	else:
		_go_out()
	_post(went_out, outcome.reason)


func _go_out() -> void:
	_wishes += 1
	_granted_wish = _wishes
	_lane.left()
	_is_out = true
	_wants_map = false
	_stay.forget()
	_session.stands_in = ""


func _in_region(entry: BlueMarbleEntered) -> void:
	_session.stands_in = entry.region
	_post(entered, entry)
