extends RefCounted
## Chooses the vertical speed that an update reports.
##
## The lane owns one, and gives it each step on a level. The mean of the last ticks suits slopes
## and stairs. But it makes a take-off look like a slope, and the world works out a whole jump from
## that speed. So the last moments count instead, if they show a steady and different speed.

const _Track := preload("track.gd")

## Over a shorter time, the rounding of heights and the jitter of frames would hide the speed.
const MARK_MS := 15.0
## A game may draw more frames than its physics makes steps. So the same place counts again only
## after this time.
const REPEAT_MS := 30.0
## Speeds that differ by less are the same, in centimetres per second.
const NOISE := 100

var _newest: _Track
var _middle: _Track
var _oldest: _Track


## The world has put the player here, which is no movement.
func _init(step: _Track) -> void:
	_newest = step


func note(step: _Track) -> void:
	if step.at_ms - _newest.at_ms < (REPEAT_MS if step.place == _newest.place else MARK_MS):
		return
	_oldest = _middle
	_middle = _newest
	_newest = step


## `from` is the step of one or two ticks ago.
func rise(from: _Track, to: _Track) -> int:
	var mean := _between(from, to)
	if _oldest == null:
		return mean
	var early := _between(_oldest, _middle)
	var late := _between(_middle, _newest)
	var recent := _between(_oldest, _newest)
	# A stair lifts the body in one frame, and a jump in each.
	var is_steady := absi(late - early) <= NOISE + absi(recent) / 2.0
	return recent if is_steady and (recent == 0 or absi(recent - mean) > NOISE) else mean


static func _between(from: _Track, to: _Track) -> int:
	if to.at_ms <= from.at_ms:
		return 0
	return _Track.per_second(to.place.z - from.place.z, to.at_ms - from.at_ms)
