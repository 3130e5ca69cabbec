extends "res://tests/test_link.gd"
## The tests of `BlueMarbleFigures`. Each method that begins with `it_` is one.
##
## test/processes/godot/figures.test.ts asks for their names with null, and then for each by name.
## It compares the pairs of found and expected values that a test has noted.
## It also sends lists of ticks.

const Frames := preload("frames.gd")
const Listener := preload("listener.gd")
const Stage := preload("stage.gd")

const EAST := Vector3i(0, 160, 0)

var _stage: Stage
var _pairs := []


func _answer(question: Variant) -> Variant:
	if question == null:
		var names := get_method_list().map(
			func(method: Dictionary) -> String: return method["name"]
		)
		return names.filter(func(each: String) -> bool: return each.begins_with("it_"))
	if question is Array:
		return _draw_news(BlueMarbleJson.items(question))
	if question == "objects":
		return await _count_objects()
	_pairs = []
	await call(str(question))
	_stage.free()
	return _pairs


func it_creates_moves_and_frees_a_node_for_each_player_in_2d() -> void:
	_enter(Node2D.new())
	_stage.tick([_at(5, Vector2(2, 1), EAST)])
	var node := _stage.node_of_player(5) as Node2D
	_expect([_stage.nodes().size(), node.position], [2, Vector2(64, 32)])
	_stage.pass_ms(500.0)
	_expect([node.position, node.rotation], [Vector2(96, 32), 0.0])
	_stage.figures.pixels_per_tile = 16.0
	_stage.pass_ms(500.0)
	_expect(node.position, Vector2(64, 16))
	_stage.pass_ms(2000.0)
	_expect(_stage.nodes(), [_stage.figures.own_node])


func it_shows_an_own_step_in_the_same_frame() -> void:
	_enter(Node2D.new())
	_stage.client.position.move_to(Vector2(2, 1.5))
	_stage.figures._process(0.0)
	_expect((_stage.figures.own_node as Node2D).position, Vector2(64, 48))


func it_lays_tiles_on_the_ground_plane_in_3d() -> void:
	_enter(Node3D.new())
	_stage.tick([_at(5, Vector2(2, 1))])
	_expect(_positions(), [Vector3(3, 0, 3), Vector3(4, 0, 2)])


func it_follows_heights_on_a_level_and_turns_gradually() -> void:
	_enter(Node3D.new(), Stage.keep())
	_stage.figures.turns = true
	_stage.figures.turn_speed = PI
	_stage.tick([Frames.Mover.new(5, Stage.on_level(Vector3(4, 1, -2)), Vector3i(0, 90, 50))])
	var node := _stage.node_of_player(5) as Node3D
	_expect(node.basis.z, Vector3.RIGHT)
	_stage.pass_ms(1000.0)
	_expect(_positions(), [Vector3(1, 2, 3), Vector3(5, 1.5, -2)])
	_stage.tick([Frames.Mover.new(5, Stage.on_level(Vector3(5, 1.5, -2)), Vector3i(90, 0, 0))])
	_stage.pass_ms(250.0)
	_expect(node.basis.z, Vector3(1, 0, -1).normalized())
	_stage.pass_ms(500.0)
	_expect(node.basis.z, Vector3.FORWARD)
	_stage.client.position.move_on_level(Vector3(0.996, 2.004, 3))
	_stage.pass_ms(1000.0)
	var own := _stage.figures.own_node as Node3D
	_expect([own.position, own.basis.z], [Vector3(0.996, 2.004, 3), Vector3.LEFT])


func it_shows_metres_on_the_earth_across_the_antimeridian() -> void:
	_set_up(Node3D.new())
	var fiji := BlueMarblePlace.from_degrees(-16.8, 179.99995)
	_stage.enter(fiji)
	_stage.tick([Frames.Mover.new(5, BlueMarblePlace.offset(fiji, Vector2(20, 10)))])
	_expect((_stage.node_of_player(5) as Node3D).position.round(), Vector3(20, 0, -10))


func it_tells_a_node_its_figure_and_each_new_row_or_pose() -> void:
	_set_up(Node2D.new())
	_stage.figures.player_scene = Stage.scene_of(Listener.new())
	_stage.figures.scenes["wilds.beasts"] = _stage.figures.player_scene
	_stage.enter()
	_stage.show_things([_wolf(8)])
	_stage.show_things([_at(1, Vector2(2, 2), EAST)])
	_stage.show_things([_wolf(7)])
	var wolf := _stage.nodes()[1] as Listener
	_expect(wolf.told, ["ready at (64.0, 64.0)", [{"hp": 8}, {}, {}], [{"hp": 7}, {}, {}]])
	_stage.tick([_at(5, Vector2.ONE)])
	_stage.show_things([_at(2, Vector2.ONE).with_row("$pose", 5, {"aim": 90})])
	_stage.show_things([_at(3, Vector2.ONE).with_row("arena.heroes", 5, {"hp": 3})])
	_stage.show_things([], [2, 3])
	var told := [[{}, {}, {}], [{}, {"aim": 90}, {}], [{}, {"aim": 90}, {"hp": 3}], [{}, {}, {}]]
	_expect((_stage.node_of_player(5) as Listener).told.slice(1), told)
	_stage.client.position.pose = {"aim": 1}
	_stage.pass_ms(20.0)
	_stage.client.position.pose["aim"] = 2
	_stage.pass_ms(20.0)
	_expect(
		(_stage.figures.own_node as Listener).told.slice(2),
		[[{}, {"aim": 1}, {}], [{}, {"aim": 2}, {}]]
	)


func it_skips_a_table_without_a_scene_until_it_gets_one() -> void:
	_enter(Node2D.new())
	_stage.figures.shows_own_player = false
	_stage.show_things([_wolf(8)])
	_expect([_stage.nodes(), _stage.figures.own_node], [[], null])
	_stage.figures.scenes["wilds.beasts"] = _stage.figures.player_scene
	_stage.pass_ms(10.0)
	_expect(_positions(), [Vector2(64, 64)])


func it_refuses_a_scene_that_has_no_position() -> void:
	_enter(Node2D.new())
	_stage.figures.scenes["wilds.beasts"] = Stage.scene_of(Node.new())
	_stage.show_things([_wolf(8), _at(2, Vector2.ONE).with_row("wilds.beasts", 2, {})])
	_expect(_stage.nodes().size(), 1)


func it_survives_nodes_that_the_game_has_freed() -> void:
	_enter(Node2D.new())
	_stage.figures.turns = true
	_stage.tick([_at(5, Vector2.ONE, EAST), _at(6, Vector2(1, 2), EAST)])
	_stage.node_of_player(5).free()
	_stage.figures.own_node.free()
	_stage.figures.spawned.connect(func(node: Node, _figure: BlueMarbleFigure) -> void: node.free())
	_stage.tick([_at(5, Vector2.ONE, -EAST), _at(7, Vector2.ONE, EAST)])
	_stage.show_things([_at(2, Vector2.ONE).with_row("$pose", 5, {"aim": 90})])
	_stage.pass_ms(500.0)
	_expect(
		[_positions(), _stage.node_of_player(5), _stage.figures.own_node],
		[[Vector2(64, 64)], null, null]
	)
	_stage.pass_ms(3000.0)
	_expect(_stage.nodes(), [])


func it_leaves_a_node_to_a_game_that_takes_it_when_its_figure_goes() -> void:
	_enter(Node2D.new())
	_stage.tick([_at(5, Vector2.ONE)])
	var node := _stage.node_of_player(5)
	_stage.figures.despawning.connect(_keep, CONNECT_ONE_SHOT)
	_stage.pass_ms(3000.0)
	_expect([node.get_parent(), node.is_queued_for_deletion()], [_stage, false])


func it_stops_a_walker_at_a_door_that_closes_and_lets_them_on_when_it_opens() -> void:
	_enter(Node2D.new())
	_stage.tick([_at(5, Vector2(1.5, 2.5), EAST)])
	_stage.pass_ms(200.0)
	_stage.show_things([_at(1, Vector2(2.5, 2.5)).with_row("keep.doors", 1, {"isClosed": true})])
	_stage.pass_ms(800.0)
	var figure := _stage.client.position.figure_of(5)
	_expect([figure.point, figure.is_moving], [Vector2(2 - 1.0 / 80, 2.5), false])
	_stage.show_things([_at(1, Vector2(2.5, 2.5)).with_row("keep.doors", 1, {"isClosed": false})])
	_expect([figure.point, figure.is_moving], [Vector2(3.5, 2.5), true])


func it_walks_the_own_node_around_a_gate_at_its_speed_until_no_way_is_left() -> void:
	_enter(Node2D.new())
	var gate := {"isClosed": true, "$covers": [0, -2, 1, 12]}
	_stage.show_things([_at(1, Vector2(3.5, 2.5)).with_row("keep.doors", 1, gate)])
	var walked := _walk_to(Vector2(6.25, 1.25))
	_expect([walked[0], _positions()], [BlueMarbleRoute.Progress.ARRIVED, [Vector2(200, 40)]])
	# The shortest way past the gate and a pillar has 24.8 tiles. The player walks 4 in a second.
	_expect(walked[1], clampi(walked[1], 6200, 6600))
	for blocked: Vector2 in [Vector2(4.5, 4.5), Vector2(-1, 1), Vector2(3.5, 2.5)]:
		_expect(_walk_to(blocked), [BlueMarbleRoute.Progress.NO_WAY, 0])
	_stage.client.position.walk_to(Vector2(1.5, 1.5), 0.02)
	gate["$covers"] = [0, -2, 1, 64]
	_stage.show_things([_at(1, Vector2(3.5, 2.5)).with_row("keep.doors", 1, gate)])
	_expect(_walk_to(Vector2(1.5, 1.5)), [BlueMarbleRoute.Progress.NO_WAY, 0])


func it_walks_to_any_free_point_among_pillars() -> void:
	_enter(Node2D.new())
	var chance := RandomNumberGenerator.new()
	chance.seed = 1
	for _walk in 30:
		# These points lie around one pillar, so many lines touch its corners.
		var target := Vector2(chance.randi_range(12, 24), chance.randi_range(12, 24)) / 4.0
		if _stage.client.position.map.is_free(target):
			_expect(_walk_to(target)[0], BlueMarbleRoute.Progress.ARRIVED)
			_expect(_positions(), [target * 32.0])


func it_drops_the_figures_of_a_former_map() -> void:
	_enter(Node3D.new())
	_stage.figures.scenes["wilds.beasts"] = _stage.figures.player_scene
	_stage.tick([_at(5, Vector2.ONE)])
	_stage.show_things([_wolf(8)])
	_stage.push("position.map", Stage.keep())
	_stage.pass_ms(10.0)
	_expect(_positions(), [Vector3(1, 2, 3)])
	var origin := Vector3i(0, 90000, 0)
	_stage.push("position.map", Stage.town(2, origin))
	_stage.tick([Frames.Mover.new(5, Stage.on_tiles(Vector2(2, 1), origin))])
	_expect(_positions(), [Vector3(3, 0, 3), Vector3(4, 0, 2)])


func it_keeps_its_nodes_through_a_reconnect_but_not_into_another_realm() -> void:
	_enter(Node2D.new())
	_stage.figures.scenes["wilds.beasts"] = _stage.figures.player_scene
	_stage.show_things([_wolf(8)])
	var before := _stage.nodes()
	_stage.cut_connection()
	_stage.pass_ms(2500.0)
	_expect(
		[_stage.client.state, before.size(), _stage.nodes()],
		[BlueMarbleClient.State.READY, 2, before]
	)
	_stage.tick([_at(5, Vector2.ONE)])
	_stage.realm = "second"
	_stage.cut_connection()
	_stage.pass_ms(2500.0)
	_expect([_stage.client.realm, _stage.nodes()], ["second", [_stage.figures.own_node]])


func it_frees_its_nodes_outside_the_tree_and_after_the_client_is_gone() -> void:
	_enter(Node2D.new())
	_stage.tick([_at(5, Vector2.ONE)])
	_stage.ground.remove_child(_stage.figures)
	_expect(_stage.nodes(), [])
	_stage.ground.add_child(_stage.figures)
	_stage.pass_ms(10.0)
	_expect(_positions(), [Vector2(48, 48), Vector2(32, 32)])
	_stage.client.free()
	_stage.figures._process(0.0)
	_expect(_stage.nodes(), [])


func it_ends_an_entry_whose_connection_is_lost_while_tiles_are_unpacked() -> void:
	_set_up(Node2D.new())
	_stage.fails_after_tiles = true
	_stage.enter()
	_stage.pass_ms(16000.0)
	var is_uncertain := _stage.entry and _stage.entry.kind == BlueMarbleOutcome.Kind.UNCERTAIN
	_expect([_stage.client.state, is_uncertain], [BlueMarbleClient.State.CONNECTING, true])


func it_ignores_a_map_whose_speed_would_freeze_a_walk() -> void:
	_enter(Node2D.new())
	_stage.push("position.map", Stage.town().merged({"speed": 1e12}, true))
	_stage.pass_ms(10.0)
	_expect(_stage.client.position.map.speed, 4)


func it_leaves_no_object_even_if_listeners_hold_their_figure_or_the_position() -> void:
	_enter(Node2D.new())
	_stage.tick([_at(5, Vector2.ONE)])
	var position := _stage.client.position
	position.corrected.connect(func(_correction: BlueMarbleCorrection) -> void: print(position))
	for figure in position.figures():
		figure.changed.connect(func() -> void: print(figure.row))
	_stage.pass_ms(3000.0)
	position.entered.connect(_plain)
	_stage.client.close()
	# A game may still disconnect its methods.
	position.entered.disconnect(_plain)
	_expect(_stage.nodes(), [])


func it_offers_no_node_to_the_game_while_their_scene_is_freed() -> void:
	_enter(Node2D.new())
	_stage.tick([_at(5, Vector2.ONE)])
	var scene := Node.new()
	_stage.add_child(scene)
	# The last child leaves the tree first, so the client closes while the figures are there.
	_stage.figures.reparent(scene)
	_stage.client.reparent(scene)
	_stage.pass_ms(10.0)
	_expect(scene.get_child_count(), 4)
	_stage.figures.despawning.connect(_keep)
	scene.queue_free()
	await _count_objects()
	_expect(_stage.get_children(), [_stage.ground])


func it_may_leave_the_tree_in_a_listener_while_it_takes_another_client() -> void:
	_enter(Node2D.new())
	var other := BlueMarbleClient.new()
	_stage.add_child(other)
	_stage.figures.despawning.connect(_stage.ground.remove_child.bind(_stage.figures).unbind(2))
	_stage.figures.client = other
	_stage.pass_ms(10.0)
	_stage.ground.add_child(_stage.figures)
	_stage.pass_ms(10.0)
	_expect([_stage.nodes(), other.position.figure_came.get_connections().size()], [[], 1])


func it_moves_its_nodes_in_the_engines_own_frames() -> void:
	_enter(Node2D.new())
	_stage.tick([_at(5, Vector2.ONE, EAST)])
	_stage.client.pumps_itself = true
	_stage.figures.process_mode = Node.PROCESS_MODE_INHERIT
	_stage.now_ms += 500.0
	await get_tree().process_frame
	await get_tree().process_frame
	_expect(_positions(), [Vector2(48, 48), Vector2(64, 32)])


# Plays one player's ticks on a level. Returns where the figure is just before each next tick.
func _draw_news(ticks: Array) -> Array:
	var places := []
	_enter(Node3D.new(), Stage.keep())
	for tick: Dictionary in ticks:
		var velocity := Vector3i(tick["north"] as int, tick["east"] as int, tick["rise"] as int)
		_stage.tick([Frames.Mover.new(5, BlueMarblePlace.from_json(tick), velocity)])
		_stage.pass_ms(tick["lastsMs"] as float)
		places.append(BlueMarblePlace.to_json(_stage.client.position.figure_of(5).place))
	_stage.free()
	return places


# Returns the last progress, and the milliseconds until then.
func _walk_to(target: Vector2) -> Array[int]:
	var ms := 0
	var progress := _stage.client.position.walk_to(target, 0.02)
	while progress == BlueMarbleRoute.Progress.WALKING and ms < 10000:
		ms += 20
		_stage.play_frame(20.0)
		progress = _stage.client.position.walk_to(target, 0.02)
	_stage.play_frame(0.0)
	return [progress, ms]


func _count_objects() -> int:
	await get_tree().process_frame
	await get_tree().process_frame
	return int(Performance.get_monitor(Performance.OBJECT_COUNT))


func _set_up(ground: Node) -> void:
	_stage = Stage.new(ground)
	_stage.figures.player_scene = Stage.scene_of(
		Node2D.new() as Node if ground is Node2D else Node3D.new()
	)
	add_child(_stage)


func _enter(ground: Node, map := Stage.town()) -> void:
	_set_up(ground)
	_stage.map = map
	_stage.enter()


func _at(number: int, point: Vector2, velocity := Vector3i.ZERO) -> Frames.Mover:
	return Frames.Mover.new(number, Stage.on_tiles(point), velocity)


func _wolf(hp: int) -> Frames.Mover:
	return _at(1, Vector2(2, 2)).with_row("wilds.beasts", 1, {"hp": hp})


func _keep(node: Node, _figure: BlueMarbleFigure) -> void:
	node.reparent(_stage)


func _positions() -> Array:
	var positions := []
	for node in _stage.nodes():
		positions.append(node.get("position"))
	return positions


func _expect(found: Variant, expected: Variant) -> void:
	_pairs.append([_plain(found), _plain(expected)])


# Gives vectors in thousandths, and names objects by their identity.
func _plain(value: Variant) -> Variant:
	if value is Array:
		var items := []
		for item: Variant in value:
			items.append(_plain(item))
		return items
	if value is Vector2:
		var flat: Vector2 = value
		return str(Vector2i((flat * 1000.0).round()))
	if value is Vector3:
		var point: Vector3 = value
		return str(Vector3i((point * 1000.0).round()))
	return str(value) if value is Object else value
