class_name BlueMarbleRoute
extends RefCounted
## Leads the player around obstacles for [method BlueMarblePosition.walk_to].

## How far a walk to a point has come.
enum Progress {
	## Call again in the next frame.
	WALKING,
	## The player stands at the point.
	ARRIVED,
	## The point is blocked, too far away, or outside the known layers.
	NO_WAY,
}

const _Gait := preload("gait.gd")
const _TilePath := preload("tile_path.gd")

# A leg cuts across at most so many tiles of the path.
const _LEG_TILES_MAX := 16

# The path holds while these stay, and nothing else moves the player.
var _map_id := 0
var _revision := 0
var _goal := -1
var _at := BlueMarblePlace.NONE
# The middles of the remaining tiles. The last one ends the present leg.
var _ends: Array[Vector3i] = []


# Returns where the frame ends, or NONE without a way. Such a frame uses none of the gait's time.
func _walk(
	map: BlueMarbleMap, gait: _Gait, from: Vector3i, target: Vector3i, ms: float, now_ms: float
) -> Vector3i:
	var end := _next_end(map, from, target)
	if end == BlueMarblePlace.NONE:
		return end
	var units := gait.take(map, ms, now_ms)
	while end != BlueMarblePlace.NONE and _at != target:
		var x := end.y - _at.y
		var y := _at.x - end.x
		var length := _Gait.length_of(x, y)
		if length > units:
			_at = gait.slide(map, _at, x * units / length, y * units / length)
			break
		units -= length
		_at = end
		end = _next_end(map, _at, target)
	return _at


# Returns the end of a free straight line towards the target, or NONE.
func _next_end(map: BlueMarbleMap, from: Vector3i, target: Vector3i) -> Vector3i:
	var goal := map.lines.tile_at(target)
	var is_valid := (
		from == _at and goal == _goal and map.id == _map_id and map.revision == _revision
	)
	_at = from
	if map.can_step_between(from, target):
		_goal = -1
		return target
	if goal < 0 or (is_valid and _ends.is_empty()):
		return BlueMarblePlace.NONE
	if is_valid and _ends[-1] == from:
		_cut_corners(map)
	# Rounding can put the player just behind a corner that the leg touches.
	if not is_valid or not map.can_step_between(from, _ends[-1]):
		_map_id = map.id
		_revision = map.revision
		_goal = goal
		_ends = _TilePath.between(map, from, target)
		_cut_corners(map)
	return BlueMarblePlace.NONE if _ends.is_empty() or _ends[-1] == from else _ends[-1]


func _cut_corners(map: BlueMarbleMap) -> void:
	for _tile in _LEG_TILES_MAX:
		if _ends.size() < 2 or not map.can_step_between(_at, _ends[-2]):
			return
		_ends.pop_back()
