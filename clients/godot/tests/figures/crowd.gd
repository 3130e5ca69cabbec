extends "res://tests/test_link.gd"
## Times the frames of a client that shows a walking crowd, and checks where the nodes are.
##
## bench/godot.ts asks it. Only `play` is measured, so `plan` writes the gateway's frames before.

const Frames := preload("frames.gd")
const Stage := preload("stage.gd")

const TICKS_PER_SECOND := 10
const FRAMES_PER_TICK := 6
const FRAME_MS := 100.0 / FRAMES_PER_TICK
## About 4 m/s. Velocities are multiples of ten, so a tick's way is whole.
const TENS_OF_UNITS_PER_SECOND := 36.0

var _chance := RandomNumberGenerator.new()
var _stage: Stage
var _movers: Array[Frames.Mover]
var _is_level: bool
var _are_things: bool
var _turns_per_tick: float
var _planned: Array[PackedByteArray]


func _answer(question: Variant) -> Variant:
	var asked: Dictionary = question
	match asked.get("do"):
		"start":
			_set_up(asked)
		"plan":
			_plan_a_second()
		"play":
			return _play()
		"check":
			return _metres_off()
		"end":
			return _end()
	return null


# A tick has all that turn, and everyone once a second.
func _plan_a_second() -> void:
	_planned = []
	for tick in TICKS_PER_SECOND:
		var sent: Array[Frames.Mover] = []
		for mover in _movers:
			mover.place += mover.velocity / TICKS_PER_SECOND
			var turns := _chance.randf() < _turns_per_tick or not _is_free(mover)
			if turns:
				_turn(mover)
			if turns or tick == 0:
				sent.append(mover)
		_planned.append(_frame_of(sent, 100.0 * (tick + 1)))


# Returns each frame's microseconds.
func _play() -> Array[int]:
	var frames_us: Array[int] = []
	for bytes in _planned:
		for frame in FRAMES_PER_TICK:
			if frame == FRAMES_PER_TICK - 1:
				_stage.arrive(bytes)
			var from_us := Time.get_ticks_usec()
			_stage.play_frame(FRAME_MS)
			frames_us.append(Time.get_ticks_usec() - from_us)
	return frames_us


func _end() -> Dictionary:
	for mover in _movers:
		mover.velocity = Vector3i.ZERO
	_stage.arrive(_frame_of(_movers, 0.0))
	for _frame in 15:
		_stage.play_frame(100.0)
	var report := {"nodes": _stage.nodes().size(), "metresOff": _metres_off()}
	_stage.free()
	return report


func _set_up(asked: Dictionary) -> void:
	_chance.seed = 1
	_turns_per_tick = BlueMarbleJson.as_float(asked.get("turnsPerSecond")) / TICKS_PER_SECOND
	_is_level = BlueMarbleJson.as_bool(asked.get("isLevel"))
	_are_things = BlueMarbleJson.as_bool(asked.get("areThings"))
	_stage = Stage.new(Node3D.new() as Node if _is_level else Node2D.new())
	var scene := Stage.scene_of(MeshInstance3D.new() as Node if _is_level else Sprite2D.new())
	_stage.figures.player_scene = scene
	_stage.figures.scenes["wilds.beasts"] = scene
	_stage.figures.turns = _is_level
	_stage.map = Stage.keep() if _is_level else Stage.town()
	add_child(_stage)
	_stage.enter()
	_movers = []
	for index in BlueMarbleJson.as_int(asked.get("figures")):
		var point := Vector2(1.5 + 2 * _chance.randi_range(0, 30), _chance.randf_range(1.0, 63.0))
		var place := (
			Stage.on_level(Vector3(point.x, 0, point.y)) if _is_level else Stage.on_tiles(point)
		)
		_movers.append(
			Frames.Mover.new(100 + index, place).with_row("wilds.beasts", index, {"hp": 8})
		)
		_turn(_movers[-1])
	_stage.arrive(_frame_of(_movers, 0.0))
	_stage.play_frame(0.0)
	for mover in _movers:
		mover.described = {}


func _turn(mover: Frames.Mover) -> void:
	for _attempt in 100:
		var way := Vector2.from_angle(_chance.randf() * TAU) * TENS_OF_UNITS_PER_SECOND
		mover.velocity = (
			10 * Vector3i(int(way.x), int(way.y), _chance.randi_range(-9, 9) if _is_level else 0)
		)
		if _is_free(mover):
			return


func _is_free(mover: Frames.Mover) -> bool:
	var ahead := mover.place + mover.velocity / TICKS_PER_SECOND
	return _is_level or _stage.client.position.map.can_step_between(mover.place, ahead)


func _frame_of(movers: Array[Frames.Mover], in_ms: float) -> PackedByteArray:
	var time_ms := roundi(_stage.now_ms + in_ms)
	return Frames.things(time_ms, movers) if _are_things else Frames.tick(time_ms, movers)


# Returns how far the worst node is from its walker. The nodes came in the walkers' order.
func _metres_off() -> float:
	var nodes := _stage.nodes()
	nodes.erase(_stage.figures.own_node)
	var farthest := 0.0
	for index in _movers.size():
		var place := _movers[index].place
		if _is_level:
			var feet := (nodes[index] as Node3D).position
			farthest = maxf(farthest, BlueMarblePlace.distance(place, Stage.on_level(feet)))
		else:
			var point := (nodes[index] as Node2D).position / _stage.figures.pixels_per_tile
			farthest = maxf(farthest, BlueMarblePlace.distance(place, Stage.on_tiles(point)))
	return farthest
