extends RefCounted
## Decides when this player's place is sent.
##
## The game moves the player at once, and the region predicts the same way. An update leaves only
## when that prediction is off by 0.3 m, and once a second during a walk.
## Nothing queues: an update holds the newest place.

const _Climb := preload("climb.gd")
const _MotionFrames := preload("motion_frames.gd")
const _RemoteClock := preload("remote_clock.gd")
const _Track := preload("track.gd")

const NONE := BlueMarblePlace.NONE
const NO_STEP := -1
const STRAY_METRES := 0.3005
const HEARTBEAT_MS := 1000.0
## If the game moves a player less often, nobody can say whether they walk or leap.
const STEP_MS_MAX := 500.0
## The part of a tick in which updates leave: late enough to be fresh, and early enough for the
## region's next frame.
const SEND_FROM := 0.5
const SEND_UNTIL := 0.65
## An older tick doesn't say when the next ones come.
const TICK_AGE_MS_MAX := 3000.0
## Commands may send one extra update in each tick, after a burst of this many.
## Gateways drop more than that.
const EXTRA_BURST := 10

## It's NONE while the player isn't in the world and doesn't want to be.
var place := NONE

# The last place that the game reported, and two earlier ones, each about a tick older.
# The way since is the velocity.
var _step: _Track
var _newer_anchor: _Track
var _older_anchor: _Track
var _climb: _Climb
var _every_ms := 0.0
# Where the player entered last. After a break, that can be water.
var _last_entry := NONE
# Where the game itself last made the player enter.
var _start := NONE
# The region predicts this player by it. It's null if the region needs an update.
var _sent: _Track
# Since when it needs one. Frames may skip the best time to send, so a later move must not put the
# update off.
var _strayed_at_ms := 0.0
# A stop is sent twice, since a region takes silence for a lost connection only during a walk.
var _repeats_stop := false
# It's 0 while no region has the player over this connection.
var _tick_ms := 0.0
var _tick_at_ms := -INF
var _sent_at_ms := -INF
var _sequence := 0
# Each update for a command moves this time on by a tick.
var _extra_at_ms := -INF
# The last update that left before the world put the player somewhere on a map.
var _outdated := NO_STEP


func is_in_region() -> bool:
	return _tick_ms > 0.0


## Returns where to enter again once a connection is proven, or NONE.
func reentry() -> Vector3i:
	return NONE if _tick_ms > 0.0 else place


func entered(at: Vector3i, tick_ms: float, now_ms: float) -> void:
	_stand(at, now_ms)
	_last_entry = at
	_start = at
	_tick_ms = tick_ms


## A region has the player again: at `landed`, or by a walk over its edge.
func reentered(tick_ms: float, landed := NONE) -> void:
	_sent = null
	_strayed_at_ms = _step.at_ms if _step != null else 0.0
	if landed != NONE:
		_last_entry = landed
	_tick_ms = tick_ms


## `refused` is water. Returns where the player stands instead, or null if there is no other place.
func ashore(refused: Vector3i, now_ms: float) -> BlueMarbleCorrection:
	if _last_entry == refused:
		_last_entry = _start
	if _last_entry == NONE or _last_entry == refused:
		return null
	corrected(_last_entry, now_ms)
	var reason := BlueMarbleCorrection.Reason.NOT_IN_THE_WORLD
	return BlueMarbleCorrection.new(_last_entry, reason, _sequence)


func interrupted() -> void:
	_tick_ms = 0.0
	_tick_at_ms = -INF


func left() -> void:
	_step = null
	place = NONE
	_tick_ms = 0.0


## `map` is null on the Earth and on a level.
func move_to(to: Vector3i, map: BlueMarbleMap, now_ms: float) -> void:
	if _step == null:
		return
	var last := _step
	var newest := _newer_anchor if _newer_anchor != null else last
	_step = _Track.new(to, now_ms)
	place = to
	if to.z != 0:
		_climb.note(_step)
	_every_ms = now_ms - last.at_ms
	if _every_ms > STEP_MS_MAX:
		_newer_anchor = null
		_older_anchor = null
	elif now_ms - newest.at_ms >= _tick_ms:
		_newer_anchor = _step
		_older_anchor = newest
	elif _newer_anchor == null:
		_newer_anchor = last
		_older_anchor = last
	if _sent != null and not _is_predicted(map, now_ms):
		_sent = null
		_strayed_at_ms = now_ms


## The world has put the player at this place on a map. The next update confirms it.
func put(at: Vector3i, now_ms: float) -> void:
	_stand(at, now_ms)
	_sent = null
	_strayed_at_ms = now_ms
	_outdated = _sequence


## Whether this update left before the last `put`.
func is_outdated(sequence: int) -> bool:
	return _outdated != NO_STEP and _RemoteClock.signed_32(sequence - _outdated) <= 0


func corrected(at: Vector3i, now_ms: float) -> void:
	if _step != null:
		_stand(at, now_ms)


## The region made a frame at this time of the client's clock.
func ticked(at_ms: float) -> void:
	_tick_at_ms = at_ms


## Returns the update that is due, or no bytes. There is at most one for each tick.
func take(now_ms: float) -> PackedByteArray:
	if _tick_ms == 0.0 or _step == null or _due_at_ms() > now_ms:
		return PackedByteArray()
	return _write(now_ms)


## Returns an extra update before a command, if the player has moved since the last one.
func flush(now_ms: float) -> PackedByteArray:
	if _tick_ms == 0.0 or _step == null or _is_place_sent() or _extra_at_ms > now_ms:
		return PackedByteArray()
	_extra_at_ms = maxf(_extra_at_ms, now_ms - EXTRA_BURST * _tick_ms) + _tick_ms
	return _write(now_ms)


## Returns the number of a recent update that has the player's place.
## With NO_STEP, the region's prediction must do.
func step_at(now_ms: float) -> int:
	var is_recent := now_ms - _sent_at_ms < HEARTBEAT_MS
	return _sequence if is_in_region() and _is_place_sent() and is_recent else NO_STEP


func _is_place_sent() -> bool:
	return _sent != null and _sent.place == place


func _is_predicted(map: BlueMarbleMap, now_ms: float) -> bool:
	var predicted := _sent.at(now_ms)
	if BlueMarblePlace.distance(predicted, place) >= STRAY_METRES:
		return false
	if map == null:
		return true
	# The region sees only straight lines between updates, and its prediction stops at a wall.
	var from := _sent.place
	if not map.can_step_between(from, place) or not map.can_step_between(from, predicted):
		return false
	# Rules see a player beyond a one-way edge only after an update from there.
	return not map.has_edges() or map.can_step_between(place, from)


func _write(now_ms: float) -> PackedByteArray:
	var is_at_rest := _older_anchor == null or now_ms >= _rests_at_ms()
	var track := _Track.new(place, now_ms) if is_at_rest else _walked_since(_older_anchor)
	if not is_at_rest and place.z != 0:
		track.rise = _climb.rise(_older_anchor, _step)
	_repeats_stop = _sent == null or _sent.is_moving()
	# A player who stands has been there until now.
	track.at_ms = BlueMarblePlace.rounded(_step.at_ms if track.is_moving() else now_ms)
	_sent = track
	_sent_at_ms = now_ms
	_sequence = (_sequence + 1) & 0xFFFFFFFF
	return _MotionFrames.update(_sequence, track)


# Returns the last step with the velocity on the ground that led there, if a region believes it.
func _walked_since(from: _Track) -> _Track:
	var ms := _step.at_ms - from.at_ms
	if ms > 0.0:
		var north := _Track.per_second(place.x - from.place.x, ms)
		var east := _Track.per_second(BlueMarblePlace.normal_lon(place.y - from.place.y), ms)
		var track := _Track.new(place, _step.at_ms, north, east)
		if track.speed() <= _Track.METRES_PER_SECOND_MAX:
			return track
	return _Track.new(place, _step.at_ms)


func _due_at_ms() -> float:
	if _sent == null:
		return _send_at_ms(_strayed_at_ms)
	var heartbeat_at_ms := _sent_at_ms + HEARTBEAT_MS
	if _sent.is_moving():
		return _send_at_ms(minf(heartbeat_at_ms, _rests_at_ms()))
	return _send_at_ms(heartbeat_at_ms) if _repeats_stop else INF


func _stand(at: Vector3i, at_ms: float) -> void:
	_step = _Track.new(at, at_ms)
	_sent = _step
	place = at
	_newer_anchor = null
	_older_anchor = null
	_climb = _Climb.new(_step)
	_repeats_stop = false


# From then on a player stands whom the game doesn't move any more.
func _rests_at_ms() -> float:
	return _step.at_ms + maxf(_tick_ms, 2.0 * _every_ms)


func _send_at_ms(due_at_ms: float) -> float:
	if due_at_ms - _tick_at_ms >= TICK_AGE_MS_MAX:
		return maxf(due_at_ms, _sent_at_ms + _tick_ms)
	var at_ms := maxf(due_at_ms, _sent_at_ms + _tick_ms / 2.0)
	var ticks := floorf((at_ms - _tick_at_ms) / _tick_ms)
	var part := (at_ms - _tick_at_ms) / _tick_ms - ticks
	if part >= SEND_FROM and part < SEND_UNTIL:
		return at_ms
	return _tick_at_ms + ((ticks if part < SEND_FROM else ticks + 1.0) + SEND_FROM) * _tick_ms
