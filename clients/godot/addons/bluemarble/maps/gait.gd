extends RefCounted
## Turns a game's frames into steps that the server accepts: within the speed, and along walls.
##
## `position.walk` calls it. However often a game calls, the steps never use more time than has
## passed, plus `_FRAME_MS_MAX` once.

# A longer frame counts as this long, so that a player doesn't leap when a paused game wakes up.
const _FRAME_MS_MAX := 500.0
# The server checks steps more strictly on a map with dashes.
const _STRIDE_MS_MAX := 100.0
# A direction has 32 bits, so a step may fall just short of a whole unit. The rest repays it.
const _ROUNDING := 1.000001

var _spare_ms := _FRAME_MS_MAX
var _spare_at_ms := 0.0
# Places are whole units. These fractions carry over, so that the frame rate doesn't matter.
var _rest_x := 0.0
var _rest_y := 0.0


## A vector's own `length` has only 32 bits.
static func length_of(x: float, y: float) -> float:
	return sqrt(x * x + y * y)


## Returns where the frame ends. A direction that is shorter than 1 walks more slowly.
func walk(
	map: BlueMarbleMap, from: Vector3i, direction: Vector2, elapsed_ms: float, now_ms: float
) -> Vector3i:
	var units := take(map, elapsed_ms, now_ms) / maxf(1.0, length_of(direction.x, direction.y))
	return slide(map, from, direction.x * units, direction.y * units)


## A long frame slides in parts of half a tile, so that it ends where short frames would.
func slide(map: BlueMarbleMap, from: Vector3i, x: float, y: float) -> Vector3i:
	var parts := ceili(2.0 * maxf(absf(x), absf(y)) / map.units_per_tile)
	var place := from
	for _part in parts:
		_rest_x += x / parts
		_rest_y += y / parts
		var east := int(_rest_x * _ROUNDING)
		var south := int(_rest_y * _ROUNDING)
		_rest_x -= east
		_rest_y -= south
		place = map.slide_between(place, BlueMarblePlace.wrapped(place.x - south, place.y + east))
	return place


## Returns how many units the player may walk in this frame.
func take(map: BlueMarbleMap, elapsed_ms: float, now_ms: float) -> float:
	var most_ms := _STRIDE_MS_MAX if map.has_dashes else _FRAME_MS_MAX
	var spare_ms := minf(most_ms, _spare_ms + now_ms - _spare_at_ms)
	var ms := maxf(0.0, minf(elapsed_ms, spare_ms))
	_spare_ms = spare_ms - ms
	_spare_at_ms = now_ms
	return map.metres_per_second_at(now_ms) * map.units_per_metre() * ms / 1000.0
