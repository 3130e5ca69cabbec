extends RefCounted
## Carries the own player along a straight line for a moment: in a dash, or after a shove.
##
## `map_stay.gd` has one while it lasts.

const MS_MAX := 1000.0

## A dash makes steps. After a shove, the world has the player at its end, and the screen follows.
var is_dash := false

var _from: Vector3i
var _to: Vector3i
var _since_ms: float
var _over_ms: float


func _init(from: Vector3i, to: Vector3i, since_ms: float, over_ms: float) -> void:
	_from = from
	_to = to
	_since_ms = since_ms
	_over_ms = clampf(over_ms, 0.0, MS_MAX)


func is_over(now_ms: float) -> bool:
	return now_ms >= _since_ms + _over_ms


func at(now_ms: float) -> Vector3i:
	if is_over(now_ms):
		return _to
	var share := (now_ms - _since_ms) / _over_ms
	return Vector3i(
		_from.x + int((_to.x - _from.x) * share),
		_from.y + int((_to.y - _from.y) * share),
		_from.z + int((_to.z - _from.z) * share)
	)
