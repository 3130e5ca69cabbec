extends RefCounted
## Estimates the world's time and the ping, from round trips to the gateway.
##
## The position owns one. It asks nothing until the game reads it, so other games pay nothing.
## The fastest round trip says the most about the difference of two clocks (Cristian 1989).

const _CallFacts := preload("../session/call_facts.gd")
const _Session := preload("../session/session.gd")

## With 30 ms of jitter, the fastest of so many answers is about 2 ms late.
const SAMPLES_MAX := 16
## The first samples follow each other quickly.
const FIRST_SAMPLES := 4
const FIRST_EVERY_MS := 250.0
const EVERY_MS := 2000.0
## Two clocks drift apart by less than this while a sample is kept.
const DRIFT_MS := 10.0
## After a smaller correction the clock waits, so that it doesn't run backwards.
const SET_BACK_MS := 1000

var _session: _Session
# Oldest first.
var _samples: Array[_Sample] = []
var _ahead_ms := 0.0
var _ping_ms := 0
var _is_wanted := false
var _is_asking := false
var _ask_at_ms := 0.0
var _last_ms := 0


func _init(session: _Session) -> void:
	_session = session


func now() -> int:
	_is_wanted = true
	var now_ms := int(Time.get_unix_time_from_system() * 1000.0)
	if not _samples.is_empty():
		now_ms = BlueMarblePlace.rounded(_session.now_ms + _ahead_ms)
	if now_ms > _last_ms or now_ms < _last_ms - SET_BACK_MS:
		_last_ms = now_ms
	return _last_ms


## Screens show the world as the fastest frames bring it. So only the way back counts.
func shown_ms() -> int:
	if _samples.is_empty():
		return now()
	var ahead_ms := -INF
	for sample in _samples:
		ahead_ms = maxf(ahead_ms, sample.ahead_ms - sample.trip_ms / 2.0)
	return BlueMarblePlace.rounded(_session.now_ms + ahead_ms)


func ping_ms() -> int:
	_is_wanted = true
	return _ping_ms


## Call it only while calls flow.
func pump(now_ms: float) -> void:
	if _is_wanted and not _is_asking and _ask_at_ms <= now_ms:
		_is_asking = true
		_session.call_with(
			"position.time", _CallFacts.position(), null, null, _answered.bind(now_ms)
		)


## Another gateway has another ping.
func link_changed() -> void:
	_ask_at_ms = 0.0
	if not _samples.is_empty():
		_keep_last(1)


func _answered(outcome: BlueMarbleOutcome, asked_at_ms: float) -> void:
	_is_asking = false
	var now_ms := _session.now_ms
	if outcome.is_done and BlueMarbleJson.is_number(outcome.json):
		var sample := _Sample.new()
		sample.trip_ms = now_ms - asked_at_ms
		sample.ahead_ms = BlueMarbleJson.as_float(outcome.json) + sample.trip_ms / 2.0 - now_ms
		_add(sample)
	_ask_at_ms = now_ms + (FIRST_EVERY_MS if _samples.size() < FIRST_SAMPLES else EVERY_MS)


# If no delay explains the difference to an earlier sample, a clock was set or the device has slept.
func _add(sample: _Sample) -> void:
	for index in range(_samples.size() - 1, -1, -1):
		var earlier := _samples[index]
		var delay_ms := (earlier.trip_ms + sample.trip_ms) / 2.0
		if absf(earlier.ahead_ms - sample.ahead_ms) > delay_ms + DRIFT_MS:
			_samples.remove_at(index)
	_samples.append(sample)
	_keep_last(SAMPLES_MAX)


func _keep_last(count: int) -> void:
	while _samples.size() > count:
		_samples.remove_at(0)
	var trips: Array[float] = []
	for sample in _samples:
		trips.append(sample.trip_ms)
	_ahead_ms = _samples[trips.find(trips.min())].ahead_ms
	trips.sort()
	_ping_ms = BlueMarblePlace.rounded(trips[trips.size() >> 1])


class _Sample:
	var trip_ms: float
	## The world's time minus the client's.
	var ahead_ms: float
