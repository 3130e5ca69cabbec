extends Node
## The base of [BlueMarbleClient]: its settings, its calls, its pushes and its pump.
##
## The client polls itself before each frame, also while the tree is paused. Signals fire and awaits
## resume only there, and when it closes. Use it on the main thread only.

## Fires with each new [member state].
signal state_changed(state: _Session.State)
## Fires with each new [member door].
signal door_changed(door: BlueMarbleDoor)
## Fires if a failover has lost commands of this player that only one disk had.
signal region_lost(lost: BlueMarbleRegionLost)
## Fires for every push of the world. [method on] gives a signal for a single one.
signal pushed(push: String, value: Variant)

const _CallFacts := preload("session/call_facts.gd")
const _ClientOptions := preload("client_options.gd")
const _DeviceKeys := preload("session/device_keys.gd")
const _MainThread := preload("main_thread.gd")
const _Session := preload("session/session.gd")
const _SideCalls := preload("session/side_calls.gd")
## Whether calls flow: LOGGED_OUT, CONNECTING, READY, REPLACED or CLOSED.
const State := _Session.State

## Addresses such as [code]wss://play.example.com[/code], which the client tries in turn. Without
## any, it takes [code]BLUEMARBLE_URL[/code], or the web page's host, or the world on this machine.
## A change counts from the next log-in.
@export var gateways := PackedStringArray():
	set(value):
		gateways = value
		_options.gateways = gateways
## The game's version, such as [code]1.4.2[/code]. A world may demand a lowest version, and a game
## without one is older than any.
@export var version := "":
	set(value):
		version = value
		_options.version = value
## The file in which this device remembers its player. Each name is another device. Each instance
## that the editor runs gets a file of its own. The web uses localStorage under this name.
@export var device_file := _ClientOptions._Platform.DEVICE_FILE:
	set(value):
		device_file = value
		_options.device_file = value

@export_group("Advanced")
## Keeps name and password in memory, to log in again when the session ends after 24 hours.
@export var keep_credentials := true:
	set(value):
		keep_credentials = value
		_options.keep_credentials = value
## Lets the world name further gateways, so that one address is enough.
@export var find_gateways := true:
	set(value):
		find_gateways = value
		_options.find_gateways = value
## A call that is undecided for this long ends as unavailable or uncertain.
@export var deadline_ms: int = _ClientOptions.DEADLINE_MS:
	set(value):
		deadline_ms = value
		_options.deadline_ms = value
## How long the client repeats a call that the world answers with [code]unavailable[/code].
@export var unavailable_ms: int = _ClientOptions.UNAVAILABLE_MS:
	set(value):
		unavailable_ms = value
		_options.unavailable_ms = value
## So many calls may wait while 64 others are under way. Any further call is unavailable at once.
@export var waiting_max: int = _ClientOptions.WAITING_MAX:
	set(value):
		waiting_max = value
		_options.waiting_max = value

## Remembers the player in place of [member device_file].
var device: BlueMarbleDeviceStore:
	set(value):
		device = value
		_options.device = value
## Lets you trust an authority of your own. By default the client verifies certificates with the
## system's authorities. The web ignores it.
var tls_options: TLSOptions:
	set(value):
		tls_options = value
		_options.tls_options = value
## Gets a URL and returns a [BlueMarbleSocket], on platforms that demand their own sockets.
var open_socket: Callable:
	set(value):
		open_socket = value
		_options.open_socket = value
## If it's false, call [method pump] yourself.
var pumps_itself := true
## Whether calls flow.
var state: _Session.State:
	get:
		return _session.state
## The number of the player who is logged in, or 0.
var player: int:
	get:
		return 0 if _session.logged_in == null else _session.logged_in.player
## The player's place in the line of log-ins or of a full realm, or 0. 1 is next.
var place_in_line: int:
	get:
		return _session.place_in_line
## The announcement, maintenance and lowest version, and the player's ban or mute. It has the facts
## after a refused log-in, too.
var door: BlueMarbleDoor:
	get:
		return _session.door

var _options := _ClientOptions.new()
var _main := _MainThread.new()
var _keys := _DeviceKeys.new(_options)
var _session: _Session
var _side_calls: _SideCalls
# Each part's `pump` runs after the session's, and its `close` at closing, if it has them.
var _parts: Array[RefCounted] = []
# It has a signal for each push that the game listens to.
var _pushes := RefCounted.new()


func _notification(what: int) -> void:
	match what:
		NOTIFICATION_APPLICATION_RESUMED:
			_session.woke()
		NOTIFICATION_EXIT_TREE:
			_leave_tree()
		NOTIFICATION_PREDELETE:
			close()


## Makes a call by its name, such as [code]trade.give[/code], without generated types. Await it.
## The result's value is in [member BlueMarbleOutcome.json].
func call_world(
	call_name: String, args: Variant = null, options: BlueMarbleCallOptions = null
) -> BlueMarbleOutcome:
	return await _call_feature(call_name, null, args, options)


## Makes a call whose kind and guarantee the game knows, so it can wait for a log-in that is under
## way. Generated code uses it.
func call_declared(
	call_name: String,
	kind: BlueMarbleCall.Kind,
	guarantee: BlueMarbleCall.Guarantee,
	args: Variant,
	options: BlueMarbleCallOptions = null
) -> BlueMarbleOutcome:
	return await _call_feature(call_name, _CallFacts.new(kind, guarantee), args, options)


## Whether the world has this call. It's true until a gateway has described the world.
func has_call(call_name: String) -> bool:
	return _session.calls.may_have(call_name)


## Returns the signal of one push, such as [code]trade.received[/code]. Its one argument is the
## push's value. A player who is offline misses a push.
func on(push: String) -> Signal:
	var signal_name := "push " + push
	if not _pushes.has_user_signal(signal_name):
		_pushes.add_user_signal(signal_name, [{"name": "value", "type": TYPE_NIL}])
	return Signal(_pushes, signal_name)


## Reads what has arrived, repeats what is due, resumes awaits and fires signals.
func pump() -> void:
	_session.pump()
	if not _main.is_closed:
		_tell_parts(&"pump")
	_side_calls.pump()
	# A listener may free this node, so the rest uses none of its members.
	var session := _session
	var main := _main
	main.deliver()
	session.end_pump()


## Disconnects for good. The device still remembers the player. Calls under way end as uncertain or
## unavailable, and later ones as unavailable. A client that is freed or leaves the tree closes.
func close() -> void:
	if not _main.is_closed:
		_main.is_closed = true
		_session.close()
		_side_calls.close()
		_tell_parts(&"close")
	var main := _main
	main.close()


# Each script of the chain adds its own, and `client.gd` calls it.
func _make_parts() -> void:
	_options.gateways = gateways
	var rank := _Session._HighestRank.new(_options)
	_session = _Session.new(_options, rank)
	_side_calls = _SideCalls.new(_options, rank)
	_session.state_changed.connect(_post_state)
	_session.door_changed.connect(_post_door)
	_session.pushed.connect(_post_push)
	# A script that is the main loop makes its first nodes before the engine knows the loop.
	_follow_frames()
	_follow_frames.call_deferred()


func _tell_parts(method: StringName) -> void:
	for part in _parts:
		if part.has_method(method):
			part.call(method)


func _call_feature(
	call_name: String, facts: _CallFacts, args: Variant, options: BlueMarbleCallOptions
) -> BlueMarbleOutcome:
	var begin := func(settle: Callable) -> Callable:
		return _session.call_feature(call_name, facts, args, options, settle)
	return await _main.run(begin, null if options == null else options.cancel)


# Unlike `_process`, this signal also reaches a node that is paused, disabled or in no tree.
func _follow_frames() -> void:
	var tree := Engine.get_main_loop() as SceneTree
	if tree != null and not tree.process_frame.is_connected(_pump_frame):
		tree.process_frame.connect(_pump_frame)
		tree.root.tree_exiting.connect(close)


func _pump_frame() -> void:
	if pumps_itself and not _main.is_closed:
		pump()


# Closing resumes the game's awaits. That must happen before the nodes around the client are freed.
func _leave_tree() -> void:
	var node: Node = self
	while node != null and not node.is_queued_for_deletion():
		node = node.get_parent()
	if node != null:
		close()
	else:
		# A node that moves to another parent is back by then.
		_close_outside_of_tree.call_deferred()


func _close_outside_of_tree() -> void:
	if not is_inside_tree():
		close()


func _post_state(next: _Session.State) -> void:
	_main.post(func() -> void: state_changed.emit(next))


func _post_door(next: BlueMarbleDoor) -> void:
	_main.post(func() -> void: door_changed.emit(next))


func _post_push(push: String, value: Variant) -> void:
	_main.post(func() -> void: pushed.emit(push, value))
	_main.post(_notify.bind(push, value))
	if push == BlueMarbleRegionLost.PUSH:
		_main.post(func() -> void: region_lost.emit(BlueMarbleRegionLost.new(value)))


func _notify(push: String, value: Variant) -> void:
	var pushes := _pushes
	if pushes.has_user_signal("push " + push):
		pushes.emit_signal("push " + push, value)
