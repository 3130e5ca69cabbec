extends RefCounted
## One connection to a gateway, and whether it lives. Nothing reports that a phone changed networks.
##
## The session has at most one. Once the gateway has sent a list of frames, text frames wait for
## `flush` and leave as one list.

enum _Stage { OPENING, OPEN, PROVEN }

const LIST_FRAMES_MAX := 256
# A gateway closes the connection for a longer message.
const LIST_BYTES_MAX := 16 * 1024
# A gateway answers calls within 5 s, and log-ins, which wait for a slow hash, within 10 s.
const ANSWER_MS_MAX := 6000
const LOGIN_ANSWER_MS_MAX := 12000
const HEARTBEAT_AFTER_MS := 10000
# A slower transfer is taken for a dead connection.
const BYTES_PER_MS_MIN := 10.0

var socket: BlueMarbleSocket
var stage := _Stage.OPENING
var proven_at_ms := INF
## The gateway has sent a list. Only then may the client send one.
var takes_lists := false

var _opens_by_ms: float
var _unsent := PackedStringArray()
# Each frame counts with the bracket or comma before it.
var _unsent_bytes := 0
var _heard_at_ms: float
var _heartbeat_at_ms := INF
var _arrives_by_ms := -INF
var _is_doubted := false


func _init(opening: BlueMarbleSocket, now_ms: float, opening_ms: float) -> void:
	socket = opening
	_opens_by_ms = now_ms + opening_ms
	_heard_at_ms = now_ms


func send(frame: String) -> void:
	var bytes := frame.to_utf8_buffer().size() + 1
	if _unsent.size() == LIST_FRAMES_MAX or _unsent_bytes + bytes + "]".length() > LIST_BYTES_MAX:
		flush()
	_unsent.append(frame)
	_unsent_bytes += bytes
	if not takes_lists:
		flush()


## The wait for a heartbeat's or a log-in's answer begins now, so no slow listener may delay it.
func send_now(frame: String) -> void:
	send(frame)
	flush()


## Sends the frames that wait, and returns their number. A lone frame leaves as it is.
func flush() -> int:
	var count := _unsent.size()
	if count > 0:
		socket.send_text(_unsent[0] if count == 1 else "[" + ",".join(_unsent) + "]")
		_unsent.clear()
		_unsent_bytes = 0
	return count


func proven(now_ms: float) -> void:
	stage = _Stage.PROVEN
	proven_at_ms = now_ms


func heard(now_ms: float) -> void:
	_heard_at_ms = now_ms
	_heartbeat_at_ms = INF


## A long answer is on its way, and a socket shows none of it before it has all.
func announced(bytes: int, now_ms: float) -> void:
	_arrives_by_ms = now_ms + bytes / BYTES_PER_MS_MIN


## Makes a heartbeat due now.
func doubt() -> void:
	_is_doubted = true


func heartbeat_sent(now_ms: float) -> void:
	_heartbeat_at_ms = now_ms
	_is_doubted = false


## `awaiting_since_ms` is of the oldest call without an answer, or infinity.
func heartbeat_due_at_ms(awaiting_since_ms: float) -> float:
	if awaiting_since_ms != INF or _heartbeat_at_ms != INF:
		return INF
	return -INF if _is_doubted else _heard_at_ms + HEARTBEAT_AFTER_MS


## Returns when the client gives it up, if nothing arrives until then.
func dead_at_ms(awaiting_since_ms: float) -> float:
	if stage == _Stage.OPENING:
		return _opens_by_ms
	if stage == _Stage.OPEN:
		return awaiting_since_ms + LOGIN_ANSWER_MS_MAX
	var asked_at_ms := minf(awaiting_since_ms, _heartbeat_at_ms)
	return maxf(asked_at_ms, maxf(_heard_at_ms, _arrives_by_ms)) + ANSWER_MS_MAX
