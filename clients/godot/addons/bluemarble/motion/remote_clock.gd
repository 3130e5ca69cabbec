extends RefCounted
## Turns the time stamps of a region or a gateway into the client's time.
##
## The fastest message so far shows the most about the difference of two clocks. Every other one
## was on its way for longer (the clock filter of NTP).

const LATE_MS_MAX := 500
const DRIFT_PPM := 500.0

var _is_set := false
var _least_ms := 0
var _least_at_ms := 0.0


## Stamps and sequences wrap at 32 bits. Returns their difference as a signed number.
static func signed_32(difference: int) -> int:
	return posmod(difference + (1 << 31), 1 << 32) - (1 << 31)


func local_ms(stamp_ms: int, now_ms: float) -> float:
	var difference_ms := int(now_ms - stamp_ms)
	var drift_ms := floori((now_ms - _least_at_ms) * DRIFT_PPM / 1_000_000.0)
	var late_ms := signed_32(difference_ms - _least_ms - drift_ms)
	if _is_set and late_ms > 0 and late_ms <= LATE_MS_MAX:
		return now_ms - late_ms
	# It's faster than any before, or so late that its clock must have been set.
	_is_set = true
	_least_ms = difference_ms
	_least_at_ms = now_ms
	return now_ms
