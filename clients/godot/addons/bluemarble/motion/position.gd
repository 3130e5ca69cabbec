extends "position_entries.gd"
## The part of [BlueMarblePosition] that sends the player's steps, and keeps what is in sight.

## Another player has come into sight.
signal player_came(other: BlueMarbleOtherPlayer)
## Another player has gone out of sight.
signal player_went(other: BlueMarbleOtherPlayer)
## A thing has come into sight.
signal thing_came(thing: BlueMarbleThing)
## A thing has another row, or takes another way.
signal thing_changed(thing: BlueMarbleThing)
## A thing is gone, or out of sight.
signal thing_went(thing: BlueMarbleThing)

const _Figures := preload("figures.gd")
const _Listeners := preload("../listeners.gd")
const _MotionFrames := preload("motion_frames.gd")
const _OtherPlayers := preload("other_players.gd")
const _ThingsFrame := preload("things_frame.gd")
const _TickFrame := preload("tick_frame.gd")
const _WorldClock := preload("world_clock.gd")

# With this much unsent, no update is queued: a newer place will replace it.
const _BUFFERED_BYTES_MAX := 16384

## The world's time that the screen shows, for a command with [code]rewinds[/code].
## Read it once when the game starts, because the first read starts the measuring.
var seen_at: int:
	get:
		return _clock.shown_ms()

var _others := _OtherPlayers.new()
var _clock: _WorldClock
# It's null until the game asks for figures.
var _figures: _Figures
var _player := 0
var _realm := ""
var _wants_things := false
var _is_asking_for_things := false
var _ask_at_ms := INF


func _init(session: _Session, main: _MainThread) -> void:
	super(session, main)
	_clock = _WorldClock.new(session)
	_others.came.connect(_post_if_heard.bind(player_came))
	_others.went.connect(_post_if_heard.bind(player_went))
	_things.came.connect(_saw_thing.bind(thing_came))
	_things.changed.connect(_saw_thing.bind(thing_changed))
	_things.went.connect(_saw_thing.bind(thing_went))
	session.flush_steps = _flush_steps
	session.motion_received.connect(_received)
	session.state_changed.connect(_state_changed)
	session.pushed.connect(_pushed)


## Returns the other players in sight, in no particular order.
func others() -> Array[BlueMarbleOtherPlayer]:
	return _others.all.values()


## Returns the things in sight. The gateway sends them once you have called this, or connected to
## one of their signals.
func things() -> Array[BlueMarbleThing]:
	_want_things()
	return _things.all.values()


## Reports where the player is on the Earth. Call it in every frame: the client sends only what
## the world can't predict.
func move_to_place(to: Vector3i) -> void:
	if not BlueMarblePlace.is_on_earth(to):
		push_error("%s is no place on Earth. Make one with BlueMarblePlace." % to)
	elif _stay.map == null or not _stay.map.is_level:
		_step_to(to)
	elif to.z == 0:
		push_error("This place has no height, but the player is on a level. Use move_on_level().")
	elif _stay.step_on_level(_stay.map.level_point_of(to)):
		_stepped()


## The client calls this in each frame.
func pump() -> void:
	var now_ms := _session.now_ms
	_things.sight.now_ms = now_ms
	_things.sight.map = _stay.current
	_others.pump(_stay.current, _stay.map, now_ms)
	if _is_out:
		_things.forget()
	if not _wants_things and _is_heard([thing_came, thing_changed, thing_went]):
		_want_things()
	_stay.glide_on(now_ms)
	_update_figures(now_ms)
	_stay.limit_wait(now_ms)
	if _session.state == _Session.State.READY:
		_send_due(now_ms)


## The client calls this when it closes. A map and its things hold each other until then.
func close() -> void:
	_logged_out()
	_things.forget()
	_update_figures(_session.now_ms)
	_stay.close()
	_main.post(_drop_listeners)


func _drop_listeners() -> void:
	_Listeners.drop_holders(self)


# Nothing of this player stays on the screen, and their next log-in doesn't enter by itself.
func _logged_out() -> void:
	_go_out()
	_others.forget()
	_pose.forget()
	_player = 0


func _send_due(now_ms: float) -> void:
	_stay.pump(now_ms)
	_clock.pump(now_ms)
	if _lane.is_in_region():
		_pose.send_due(now_ms)
	if _ask_at_ms <= now_ms and not _is_asking_for_things:
		_is_asking_for_things = true
		_ask(_answered_scene, "position.scene")
	_enter_again_if_due(now_ms)
	# A failed entry ends the wait too, because a player may stand in a line for minutes.
	if _entering == 0:
		_session.release_regional()
	_send_update(now_ms)


# The parts for figures and maps override these three.
func _update_figures(_now_ms: float) -> void:
	pass


func _heard_of_map(_news: Dictionary) -> void:
	pass


func _heard_of_chunks(_news: Dictionary) -> void:
	pass


func _is_heard(events: Array[Signal]) -> bool:
	for event in events:
		if event.has_connections():
			return true
	return false


func _post_if_heard(value: RefCounted, event: Signal) -> void:
	if event.has_connections():
		_post(event, value)


# The map hears of a door at once, and the game with the next delivery.
func _saw_thing(thing: BlueMarbleThing, event: Signal) -> void:
	if _stay.current != null:
		_stay.current.saw(thing)
	_post_if_heard(thing, event)


func _want_things() -> void:
	if not _wants_things:
		_ask_at_ms = 0.0
	_wants_things = true


# The client asks once for each connection.
func _answered_scene(outcome: BlueMarbleOutcome) -> void:
	_is_asking_for_things = false
	var is_final := outcome.is_done or outcome.kind == BlueMarbleOutcome.Kind.REJECTED
	_ask_at_ms = INF if is_final else _session.now_ms + _AGAIN_MS


# A place of the level that the player has left is no step here.
func _step_to(to: Vector3i) -> void:
	if not _stay.is_gliding() and to.z == 0:
		_lane.move_to(to, _stay.map, _session.now_ms)
		_stepped()


func _stepped() -> void:
	if _figures != null and is_in_world:
		_figures.step(_lane.place, _stay.shown_on_level())
	_send_update(_session.now_ms)


func _can_send() -> bool:
	var socket := _session.proven_socket
	return socket != null and socket.buffered_bytes() <= _BUFFERED_BYTES_MAX


func _send_update(now_ms: float) -> void:
	if _can_send():
		_send(_lane.take(now_ms))


# A rule must see its caller where the game has them now.
func _flush_steps() -> int:
	if not _can_send():
		return _MotionLane.NO_STEP
	_send(_lane.flush(_session.now_ms))
	return _lane.step_at(_session.now_ms)


func _send(update: PackedByteArray) -> void:
	if not update.is_empty():
		_session.send_motion(update)


func _state_changed(state: int) -> void:
	_clock.link_changed()
	_lane.interrupted()
	if is_in_world:
		_session.hold_regional()
	if state != _Session.State.READY:
		return
	# Another player doesn't appear where the former one stood.
	if _player != _session.logged_in.player:
		_lane.left()
		_things.forget()
		_stay.forget()
		_others.forget()
		if _player != 0:
			_pose.forget()
	# All realms use the same places.
	if _player != 0 and _realm != _session.realm:
		_things.forget()
		_others.forget()
		_others.crossed()
		_stay.change_realm()
	_realm = _session.realm
	_player = _session.logged_in.player
	_things.linked()
	_enter_at_ms = 0.0
	if _wants_things:
		_ask_at_ms = 0.0


func _pushed(push: String, value: Variant) -> void:
	match push:
		"position.entered":
			_crossed(BlueMarbleEntered.new(value))
		"position.map":
			_heard_of_map(BlueMarbleJson.fields(value))
		"position.chunks":
			_heard_of_chunks(BlueMarbleJson.fields(value))
		"calls":
			_pose.repeat()


func _crossed(entry: BlueMarbleEntered) -> void:
	if entry.region != "" and entry.tick_ms != 0 and not _is_out:
		_lane.reentered(entry.tick_ms)
		_others.crossed()
		_in_region(entry)


# A frame that is unknown or damaged is as good as lost: the next tick says it again.
func _received(bytes: PackedByteArray) -> void:
	var now_ms := _session.now_ms
	var tick := _TickFrame.new()
	var scene := _ThingsFrame.new()
	var correction := _MotionFrames.read_correction(bytes)
	if tick.read(bytes):
		_lane.ticked(_others.saw(tick, _player, _stay.current, now_ms))
	elif scene.read(bytes) and not _is_out:
		_things.saw(scene, now_ms)
	elif correction != null:
		_heard_correction(correction, now_ms)


func _heard_correction(correction: BlueMarbleCorrection, now_ms: float) -> void:
	var is_lost := correction.reason == BlueMarbleCorrection.Reason.NOT_IN_THE_WORLD
	if is_lost:
		_lane.interrupted()
	if _stay.current == null:
		_lane.corrected(correction.place, now_ms)
		_report(correction)
	# A player whom the region has lost appears again, and a push says where.
	elif not is_lost:
		_stay.corrected(correction)
