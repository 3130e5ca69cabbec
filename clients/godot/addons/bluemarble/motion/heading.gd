extends RefCounted
## Says where the own figure faces, and whether it moves, by the player's steps.

## A game may pump more often than it moves its player.
const STEP_MS := 80.0
## Physics lets a standing body tremble. No step on tiles is this short.
const TREMOR := 1e-4

var facing := Vector2.DOWN
var is_moving := false

var _point := Vector2.INF
var _moved_at_ms := -INF


func step(point: Vector2, now_ms: float) -> void:
	if _point.is_finite() and _point.distance_to(point) > TREMOR:
		facing = _point.direction_to(point)
		_moved_at_ms = now_ms
	is_moving = now_ms - _moved_at_ms < STEP_MS
	_point = point
