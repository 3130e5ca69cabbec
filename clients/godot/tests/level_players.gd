extends Node3D
## Plays on a level with Godot's own physics, and prints what the world has corrected.
##
## test/support/godot-levels.ts adds the level, the guide's controller and a plan. With a route,
## each player follows it and then jumps. Without one, they romp from random places.

const _NOT_SOLID: Array[String] = ["spawn", "portal", "water", "door"]
const _ROMP_SECONDS := 6.0
const _TRAIL_STEPS := 40
# After such a frame, Godot's physics lags behind the clock, and a jump looks like hovering.
const _STALL_MS := 500
const _AFTER_STALL_MS := 2000

var _plan: Dictionary = JSON.parse_string(FileAccess.get_file_as_string("res://plan.json"))
var _playing := 0
var _report := {"updates": 0, "falls": 0, "stalled": 0, "inexact": 0, "corrections": [], "ends": []}


func _ready() -> void:
	var document := GLTFDocument.new()
	var state := GLTFState.new()
	document.append_from_file("res://level.glb", state)
	var level := document.generate_scene(state)
	add_child(level)
	_add_solids(level)
	for number in BlueMarbleJson.as_int(_plan.get("players")):
		_play(number)


# Does what the ending -col makes the editor's import do.
func _add_solids(node: Node) -> void:
	var marks: Dictionary = node.get_meta("extras", {})
	if not marks.get("solid", true) or marks.get("type", "") in _NOT_SOLID:
		return
	for child in node.get_children():
		_add_solids(child)
	var mesh := node as MeshInstance3D
	if mesh != null:
		mesh.create_trimesh_collision()
		var solid: CollisionShape3D = mesh.get_child(-1).get_child(0)
		solid.shape.set("backface_collision", true)


func _play(number: int) -> void:
	_playing += 1
	var player := Player.new(_plan, _report)
	add_child(player)
	await player.enter(number)
	if _plan.has("route"):
		await player.follow(BlueMarbleJson.items(_plan.get("route")))
	else:
		var until_ms := Time.get_ticks_msec() + 1000 * BlueMarbleJson.as_int(_plan.get("seconds"))
		while Time.get_ticks_msec() < until_ms:
			await player.romp(_ROMP_SECONDS)
	await player.end()
	_playing -= 1
	if _playing == 0:
		print("report ", JSON.stringify(_report))


## Stands in for [Input] in the guide's controller.
class Keys:
	var way := Vector2.ZERO
	var jumps := false

	func get_vector(_left: String, _right: String, _up: String, _down: String) -> Vector2:
		return way

	func is_action_pressed(_action: String) -> bool:
		return jumps


class Player:
	extends Node

	var _client := BlueMarbleClient.new()
	var _hero := CharacterBody3D.new()
	var _keys := Keys.new()
	var _chance := RandomNumberGenerator.new()
	var _plan: Dictionary
	var _report: Dictionary
	var _trail: Array[Vector3] = []
	var _frame_at_ms := 0
	var _stalled_at_ms := 0

	func _init(plan: Dictionary, report: Dictionary) -> void:
		_plan = plan
		_report = report

	func _process(_delta: float) -> void:
		_note_stall()
		_frame_at_ms = Time.get_ticks_msec()

	# By its priority, this runs after the hero's step.
	func _physics_process(_delta: float) -> void:
		_trail.append(_hero.global_position)
		if _trail.size() > _TRAIL_STEPS:
			_trail.remove_at(0)
		if _client.position.map != null and _client.position.level_point != _hero.global_position:
			_report["inexact"] += 1

	func enter(number: int) -> void:
		process_physics_priority = 1
		_chance.seed = number
		_client.gateways = [BlueMarbleJson.as_string(_plan.get("address"))]
		_client.device = BlueMarbleDeviceStore.new()
		add_child(_client)
		_client.position.corrected.connect(_corrected)
		var shape := CollisionShape3D.new()
		var capsule := CapsuleShape3D.new()
		capsule.radius = 0.4
		capsule.height = 1.8
		shape.shape = capsule
		shape.position.y = 0.9
		_hero.add_child(shape)
		_hero.collision_layer = 2
		_hero.set_script(load("res://hero.gd"))
		_hero.set("client", _client)
		_hero.set("keys", _keys)
		add_child(_hero)
		_expect(await _client.enter())
		_expect(await _client.position.enter_map())

	func follow(route: Array) -> void:
		_expect(await _go(BlueMarbleJson.items(_plan.get("starts"))[0]))
		for spot: Array in route:
			var goal := Vector2(BlueMarbleJson.as_float(spot[0]), BlueMarbleJson.as_float(spot[1]))
			for _step in 5 * Engine.physics_ticks_per_second:
				var way := goal - Vector2(_hero.global_position.x, _hero.global_position.z)
				if way.length() < 0.4:
					break
				_keys.way = way.normalized()
				await get_tree().physics_frame
		_keys.way = Vector2.ZERO
		_keys.jumps = true
		var lowest := _hero.global_position.y
		var highest := lowest
		for _step in 2 * Engine.physics_ticks_per_second:
			highest = maxf(highest, _hero.global_position.y)
			await get_tree().physics_frame
		BlueMarbleJson.items(_report["ends"]).append({"y": lowest, "jump": highest - lowest})

	func romp(seconds: float) -> void:
		var starts := BlueMarbleJson.items(_plan.get("starts"))
		await _go(starts[_chance.randi() % starts.size()])
		while seconds > 0.0:
			var turn_seconds := _chance.randf_range(0.2, 1.5)
			_keys.way = Vector2.from_angle(_chance.randf() * TAU)
			_keys.jumps = _chance.randf() < 0.4
			await get_tree().create_timer(turn_seconds).timeout
			seconds -= turn_seconds

	# The last correction may still be on its way.
	func end() -> void:
		_keys.way = Vector2.ZERO
		_keys.jumps = false
		await get_tree().create_timer(0.5).timeout
		_report["updates"] += _client.position._lane._sequence

	func _go(start: Variant) -> BlueMarbleOutcome:
		var outcome := await _client.call_world("romp.go", start)
		await get_tree().create_timer(0.3).timeout
		return outcome

	func _note_stall() -> void:
		if Time.get_ticks_msec() - _frame_at_ms > _STALL_MS:
			_stalled_at_ms = Time.get_ticks_msec()

	func _expect(outcome: BlueMarbleOutcome) -> void:
		if not outcome.is_done:
			push_error(outcome)

	func _corrected(correction: BlueMarbleCorrection) -> void:
		if correction.reason == BlueMarbleCorrection.Reason.MOVED:
			return
		var feet := _hero.global_position
		var below := PhysicsRayQueryParameters3D.create(
			feet + Vector3.UP, feet + 999 * Vector3.DOWN, 1
		)
		if _hero.get_world_3d().direct_space_state.intersect_ray(below).is_empty():
			if _hero.velocity.y < -10.0:
				_report["falls"] += 1
				return
		_note_stall()
		if Time.get_ticks_msec() - _stalled_at_ms < _AFTER_STALL_MS:
			_report["stalled"] += 1
			return
		var reason: String = BlueMarbleCorrection.Reason.find_key(correction.reason)
		var steps := _trail.map(
			func(at: Vector3) -> String: return "%.2f,%.2f,%.2f" % [at.x, at.y, at.z]
		)
		var line := "%s to %s after %s" % [reason, correction.level_point, " ".join(steps)]
		BlueMarbleJson.items(_report["corrections"]).append(line)
