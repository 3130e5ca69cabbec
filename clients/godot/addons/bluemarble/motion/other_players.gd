extends RefCounted
## Keeps the other players in sight. The position hands in each tick.

signal came(other: BlueMarbleOtherPlayer)
signal went(other: BlueMarbleOtherPlayer)

const _InSight := preload("in_sight.gd")
const _RemoteClock := preload("remote_clock.gd")
const _TickFrame := preload("tick_frame.gd")

## No message says that a player is out of sight.
const FORGET_AFTER_MS := 3000.0

var all: Dictionary[int, BlueMarbleOtherPlayer] = {}
var sight := _InSight.new()

var _clock := _RemoteClock.new()
var _oldest_at_ms := INF


## Another region sends the ticks from now on, by a clock of its own.
func crossed() -> void:
	_clock = _RemoteClock.new()


## The next player at this device may not be allowed to see them.
func forget() -> void:
	for other: BlueMarbleOtherPlayer in all.values():
		_remove(other)


## Returns when the region made the frame, by the client's clock.
func saw(frame: _TickFrame, own_player: int, map: BlueMarbleMap, now_ms: float) -> float:
	var at_ms := _clock.local_ms(frame.time_ms, now_ms)
	for index in frame.count:
		var player := frame.player_at(index)
		var track := frame.track_at(index, at_ms)
		var other: BlueMarbleOtherPlayer = all.get(player)
		# No map lies at the South Pole, where a vanished player stands.
		if _TickFrame.has_vanished(track) if map == null else not map.holds(track.place):
			if other != null:
				_remove(other)
		elif other != null:
			other._track = track
			other._seen_at_ms = now_ms
			if other._past != null:
				other._past.note(track, now_ms)
		elif player != own_player:
			other = BlueMarbleOtherPlayer.new(player, sight)
			other._track = track
			other._seen_at_ms = now_ms
			all[player] = other
			came.emit(other)
	_oldest_at_ms = minf(_oldest_at_ms, now_ms)
	return at_ms


## `current` is the player's map, and `shown` the same once it has its tiles.
## The players of a former map go at once.
func pump(current: BlueMarbleMap, shown: BlueMarbleMap, now_ms: float) -> void:
	sight.now_ms = now_ms
	var is_same_map := sight.map == shown
	if is_same_map and now_ms - _oldest_at_ms < FORGET_AFTER_MS:
		return
	sight.map = shown
	_oldest_at_ms = INF
	for other: BlueMarbleOtherPlayer in all.values():
		var is_here := is_same_map or current == null or current.holds(other._track.place)
		if is_here and now_ms - other._seen_at_ms < FORGET_AFTER_MS:
			_oldest_at_ms = minf(_oldest_at_ms, other._seen_at_ms)
		else:
			_remove(other)


func _remove(other: BlueMarbleOtherPlayer) -> void:
	all.erase(other.player)
	went.emit(other)
