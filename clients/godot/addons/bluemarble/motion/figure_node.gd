extends RefCounted
## Moves and turns one figure's node for `BlueMarbleFigures`.
##
## `move` runs for each figure in each frame. Other objects' members are slow to read in GDScript,
## so this object keeps its own copy of the layout, and asks the figure's past directly.
## The engine's setters are faster than its properties, which it looks up by name.

const _InSight := preload("in_sight.gd")
const _ShownPast := preload("shown_past.gd")
const _Track := preload("track.gd")

var scene: PackedScene

var _figure: BlueMarbleFigure
# It's null for the own figure.
var _past: _ShownPast
# One of these is set. The game may free it at any time.
var _node_2d: Node2D
var _node_3d: Node3D
var _is_2d: bool
var _origin: Vector3i
var _per_east: float
var _per_south: float
var _per_tile: float
var _shown := BlueMarblePlace.NONE
var _heading: _Track
# As in 2D: 0 is right, and it grows clockwise.
var _angle := NAN
var _wanted_angle := PI / 2.0


func _init(figure: BlueMarbleFigure, of_scene: PackedScene, root: Node) -> void:
	scene = of_scene
	_figure = figure
	_past = figure._past
	_node_2d = root as Node2D
	_node_3d = root as Node3D
	_is_2d = _node_2d != null
	if not figure.is_me:
		# It moves in each drawn frame, and not in the steps of the physics.
		root.physics_interpolation_mode = Node.PHYSICS_INTERPOLATION_MODE_OFF


## Returns null once the game has freed it.
func node() -> Node:
	if _is_2d and is_instance_valid(_node_2d):
		return null if _node_2d.is_queued_for_deletion() else _node_2d
	if not _is_2d and is_instance_valid(_node_3d):
		return null if _node_3d.is_queued_for_deletion() else _node_3d
	return null


func lay_out(layout: _Layout) -> void:
	_origin = layout.origin
	_per_tile = layout.pixels_per_tile if _is_2d else layout.metres_per_tile
	_per_east = layout.tiles_per_east * _per_tile
	_per_south = layout.tiles_per_south * _per_tile
	_shown = BlueMarblePlace.NONE


## Turns by at most `radians`.
func move(now_ms: float, radians: float) -> void:
	if _past == null:
		_move_own(radians)
		return
	var place := _past.at(now_ms)
	if place != _shown:
		_shown = place
		var east := place.y - _origin.y
		if absi(east) > BlueMarblePlace.HALF_TURN:
			east = BlueMarblePlace.normal_lon(east)
		var z := (_origin.x - place.x) * _per_south
		if _is_2d:
			if is_instance_valid(_node_2d):
				_node_2d.set_position(Vector2(east * _per_east, z))
		elif is_instance_valid(_node_3d):
			var y := 0.0 if place.z == 0 else (place.z - BlueMarblePlace.LEVEL_UP) / 100.0
			_node_3d.set_position(Vector3(east * _per_east, y, z))
	if radians > 0.0:
		if _past.heading != _heading:
			_heading = _past.heading
			_wanted_angle = atan2(-_heading.north * _per_south, _heading.east * _per_east)
		if _angle != _wanted_angle:
			_turn(radians)


func _move_own(radians: float) -> void:
	if node() == null:
		return
	var point := _figure.point * _per_tile
	if _is_2d:
		_node_2d.position = point
	elif _figure.place.z != 0:
		_node_3d.position = _figure.level_point
	else:
		_node_3d.position = Vector3(point.x, 0.0, point.y)
	_wanted_angle = _figure.facing.angle()
	if radians > 0.0 and _angle != _wanted_angle:
		_turn(radians)


func _turn(radians: float) -> void:
	var rest := angle_difference(_angle, _wanted_angle)
	# A new node has no angle yet, and faces its way at once.
	_angle = _angle + signf(rest) * radians if absf(rest) > radians else _wanted_angle
	if _is_2d:
		if is_instance_valid(_node_2d):
			_node_2d.set_rotation(_angle)
	elif is_instance_valid(_node_3d):
		_node_3d.rotation.y = PI / 2.0 - _angle


## How places become positions. On a level and on the Earth, a tile is a metre.
class _Layout:
	var origin := BlueMarblePlace.NONE
	var pixels_per_tile := 0.0
	var metres_per_tile := 1.0
	var tiles_per_east := 0.0
	var tiles_per_south := 0.0

	func _init(sight: _InSight, pixels: float) -> void:
		pixels_per_tile = pixels
		if sight.map == null:
			origin = sight.origin
			tiles_per_south = BlueMarblePlace.METRES_PER_UNIT
			tiles_per_east = tiles_per_south * BlueMarblePlace.cosine(origin.x)
		else:
			origin = sight.map.origin
			metres_per_tile = sight.map.metres_per_tile
			tiles_per_south = 1.0 / sight.map.units_per_tile
			tiles_per_east = tiles_per_south

	func equals(other: _Layout) -> bool:
		return (
			other != null
			and origin == other.origin
			and pixels_per_tile == other.pixels_per_tile
			and metres_per_tile == other.metres_per_tile
			and tiles_per_east == other.tiles_per_east
		)
