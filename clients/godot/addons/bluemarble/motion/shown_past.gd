extends RefCounted
## Remembers one figure's recent changes, and works out where the screen shows it.
##
## News about a turn comes late, so the prediction jumps. The figure keeps that jump as an error,
## which fades. The server runs the same rule when it looks back for a shot:
## src/wire/space/shown-past.ts. To add up all errors in each frame would be too slow in GDScript.
## So each change takes over the faded sum, which is off by at most 0.11 % of an error.
## Invariant: the result depends on when news was sent, and not on when the game drew its frames.

const _InSight := preload("in_sight.gd")
const _Track := preload("track.gd")

## A figure keeps its former way for this long after a change was sent. So that much jitter alters
## no screen.
const HOLD_MS := 30.0
## With these, an error shrinks to 37 % in 120 ms.
const FADE_MS := 30720.0
const FADE_POWER := 256.0
const CHANGES_MAX := 64
## One look at the walls covers this much of a walk.
const LOOK_AHEAD_MS := 250.0

## The last track that led anywhere on the ground, or null.
var heading: _Track

var _sight: _InSight
var _stops_at_walls: bool
var _track: _Track
# The changes that are held back, and when each one shows.
var _held: Array[_Track] = []
var _held_until_ms := PackedFloat64Array()
var _next_ms := INF
# In units, as of `_error_at_ms`. After `_fades_until_ms`, it rounds to nothing.
var _north := 0.0
var _east := 0.0
var _above := 0.0
var _error_at_ms := 0.0
var _fades_until_ms := -INF
# No wall stops the track until then. `_stop` is its last free place, once that is known.
var _clear_until_ms := -INF
var _stop := BlueMarblePlace.NONE
# The last result of `at`.
var _shown: Vector3i


## Walls stop a player's predictions, because the news of a stop may be late.
func _init(track: _Track, sight: _InSight, stops_at_walls: bool) -> void:
	_sight = sight
	_stops_at_walls = stops_at_walls
	_shown = track.place
	_follow(track)
	if track.north != 0 or track.east != 0:
		heading = track


## A very late change fades from its arrival, so that nothing leaps.
func note(track: _Track, arrived_ms: float) -> void:
	if track.north != 0 or track.east != 0:
		heading = track
	if arrived_ms >= _next_ms:
		_catch_up(arrived_ms)
	if _held.size() >= CHANGES_MAX:
		_catch_up(_next_ms)
	if _may_jump(_shown, track.place) and _jumps_to(track, arrived_ms):
		_held.clear()
		_held_until_ms.clear()
		_next_ms = INF
		_fades_until_ms = -INF
		_follow(track)
		return
	var until_ms := maxf(track.at_ms + HOLD_MS, arrived_ms)
	_held.append(track)
	_held_until_ms.append(until_ms)
	_next_ms = minf(_next_ms, until_ms)


## Time must not run backwards from call to call.
func at(now_ms: float) -> Vector3i:
	if now_ms >= _next_ms:
		_catch_up(now_ms)
	_shown = _track.at(now_ms) if now_ms <= _clear_until_ms else _predicted(now_ms)
	if now_ms < _fades_until_ms:
		var left := pow(1.0 + (now_ms - _error_at_ms) / FADE_MS, -FADE_POWER)
		_shown += Vector3i(
			floori(_north * left + 0.5), floori(_east * left + 0.5), floori(_above * left + 0.5)
		)
		if absi(_shown.x) > BlueMarblePlace.LAT_MAX or absi(_shown.y) >= BlueMarblePlace.HALF_TURN:
			_shown = BlueMarblePlace.wrapped(_shown.x, _shown.y, _shown.z)
	return _shown


## Whether the newest prediction leads anywhere on the ground.
func is_moving(now_ms: float) -> bool:
	if now_ms >= _next_ms:
		_catch_up(now_ms)
	var newest := _track if _held.is_empty() else _held[-1]
	if newest != heading or now_ms >= newest.at_ms + newest.lasts_ms:
		return false
	if newest == _track:
		return now_ms <= _clear_until_ms or _predicted(now_ms) == _track.at(now_ms)
	var walls := _sight.walls if _stops_at_walls else null
	return walls == null or walls.can_step_between(newest.place, newest.at(now_ms))


## A door or a layer has changed.
func forget_walls() -> void:
	_follow(_track)


func _follow(track: _Track) -> void:
	_track = track
	_stop = BlueMarblePlace.NONE
	var may_stop := _stops_at_walls and (track.north != 0 or track.east != 0)
	_clear_until_ms = -INF if may_stop else INF


func _catch_up(now_ms: float) -> void:
	while _next_ms <= now_ms:
		var track := _held[0]
		_held.remove_at(0)
		_held_until_ms.remove_at(0)
		_change_to(track, maxf(_next_ms, _error_at_ms))
		_next_ms = INF if _held.is_empty() else _held_until_ms[0]


func _change_to(track: _Track, at_ms: float) -> void:
	var former := _track
	var before := former.at(at_ms) if at_ms <= _clear_until_ms else _predicted(at_ms)
	_follow(track)
	var after := _predicted(at_ms)
	if before == after:
		return
	if _may_jump(before, after) and _is_jump(before, after, former, track):
		_fades_until_ms = -INF
		return
	var left := 0.0
	if at_ms < _fades_until_ms:
		left = pow(1.0 + (at_ms - _error_at_ms) / FADE_MS, -FADE_POWER)
	_north = _north * left + (before.x - after.x)
	_east = _east * left + BlueMarblePlace.normal_lon(before.y - after.y)
	_above = _above * left + (before.z - after.z)
	_error_at_ms = at_ms
	# A rest of a tenth of a unit shows on no screen.
	var largest := maxf(absf(_north), maxf(absf(_east), absf(_above)))
	_fades_until_ms = at_ms + FADE_MS * (pow(10.0 * largest, 1.0 / FADE_POWER) - 1.0)


func _predicted(at_ms: float) -> Vector3i:
	if at_ms > _clear_until_ms and _stop == BlueMarblePlace.NONE:
		_look_until(at_ms + LOOK_AHEAD_MS)
	var place := _track.at(at_ms)
	if at_ms <= _clear_until_ms or _units_to(place) <= _units_to(_stop):
		return place
	return _stop


func _look_until(until_ms: float) -> void:
	var walls := _sight.walls
	if walls == null:
		_clear_until_ms = INF
		return
	var ahead := _track.at(until_ms)
	if walls.can_step_between(_track.place, ahead):
		_clear_until_ms = until_ms
	else:
		_stop = walls.reach(_track.place, ahead)


# Counts along the longer side of the line, as the map's `reach` does.
func _units_to(place: Vector3i) -> int:
	return maxi(absi(place.x - _track.place.x), absi(place.y - _track.place.y))


func _jumps_to(track: _Track, now_ms: float) -> bool:
	var former := _track if _held.is_empty() else _held[-1]
	var before := _predicted(now_ms) if _held.is_empty() else former.at(now_ms)
	return _is_jump(before, track.at(now_ms), former, track)


# A bound without trigonometry: most changes are far smaller than a jump.
func _may_jump(before: Vector3i, after: Vector3i) -> bool:
	var units := absi(before.x - after.x) + absi(before.y - after.y) + absi(before.z - after.z)
	return units * BlueMarblePlace.METRES_PER_UNIT > _sight.own_speed


func _is_jump(before: Vector3i, after: Vector3i, former: _Track, track: _Track) -> bool:
	var metres_max := maxf(_sight.own_speed, maxf(former.speed(), track.speed()))
	return BlueMarblePlace.distance(before, after) > metres_max
