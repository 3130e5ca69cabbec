extends RefCounted
## The account call that the client has to make next, with its repeats.
##
## The session holds at most one. One that the game asked for ends in time. One that the client
## makes by itself, after a connection broke or a session ended, is repeated until it's decided.

const _ClientOptions := preload("../client_options.gd")
const _Dialer := preload("dialer.gd")
const _NamedGateways := preload("named_gateways.gd")
const _Proof := preload("proof.gd")

const RETRY_MS_MIN := 50
const PREMATURE_MS := 250
# A place in the line outlives a broken connection for this long.
const PLACE_MS := 300000
# A gateway may keep the first call for some seconds before it reports a place.
const FIRST_PLACE_MS := 30000
# A world that isn't there is reported soon: most often it wasn't started.
const REACH_MS := 1000
const READS: Array[String] = ["coded-tiles", "nested-edits", BlueMarbleDoor.PUSH]

var proof: _Proof
## A new player wants to live in this realm.
var realm := ""
## The last token, if the client logs in by itself. With it, a kept password undoes no sign-out.
var renews := ""
## It's null if nobody waits for this log-in.
var asker: _Asker
var retry_at_ms := 0.0

var _options: _ClientOptions
var _asked_at_ms := INF
var _tried := {}
var _deadline_ms: float
var _unavailable_at_ms: float
var _frame := 0
var _sent_at_ms := 0.0
var _may_have_happened := false
var _doubts := 0


func _init(first: _Proof, options: _ClientOptions, waiting: _Asker = null) -> void:
	proof = first
	asker = waiting
	_options = options
	if asker != null:
		realm = asker.realm
		_asked_at_ms = asker.at_ms
	var least_ms := FIRST_PLACE_MS if _waits() else 0
	_deadline_ms = _asked_at_ms + maxi(least_ms, options.deadline_ms)
	_unavailable_at_ms = _asked_at_ms + maxi(least_ms, options.unavailable_ms)


func is_awaiting() -> bool:
	return _frame != 0


func awaiting_since_ms() -> float:
	return _sent_at_ms if is_awaiting() else INF


## Returns how it ends undecided.
func given_up() -> BlueMarbleOutcome:
	if _may_have_happened or is_awaiting():
		return BlueMarbleOutcome.in_doubt()
	return BlueMarbleOutcome.unavailable(RETRY_MS_MIN)


func gives_up_at_ms(is_out_of_reach: bool) -> float:
	return minf(_deadline_ms, _asked_at_ms + REACH_MS) if is_out_of_reach else _deadline_ms


## Returns the frame to send. `calls` is the version of the world's description that the client has.
func attempt(frame: int, args: Variant, now_ms: float, slip: String, calls: String) -> String:
	_frame = frame
	_sent_at_ms = now_ms
	var fields := {"id": frame, "call": proof.call_name, "args": args, "calls": calls}
	fields["reads"] = READS
	fields["holdings"] = true
	var optional := {
		"commandId": proof.nonce,
		"slip": "" if proof.is_resumption() else slip,
		"device": proof.device,
		"realm": realm,
		"renews": renews if proof.has_password else "",
		"version": _options.version,
		_NamedGateways.PUSH: _options.find_gateways,
	}
	for field: String in optional:
		if optional[field]:
			fields[field] = optional[field]
	return BlueMarbleJson.stringify(fields)


## Returns false if the log-in must be repeated.
func is_decided_by(frame: int, outcome: BlueMarbleOutcome, now_ms: float) -> bool:
	if frame != _frame or not is_awaiting():
		return false
	_frame = 0
	match outcome.kind:
		BlueMarbleOutcome.Kind.REJECTED when proof.is_premature(outcome):
			retry_at_ms = now_ms + PREMATURE_MS
			return false
		BlueMarbleOutcome.Kind.DONE, BlueMarbleOutcome.Kind.REJECTED:
			return true
		BlueMarbleOutcome.Kind.UNCERTAIN:
			_may_have_happened = true
			retry_at_ms = now_ms + _Dialer.backoff_ms(_doubts, _options.draw)
			_doubts += 1
			return false
	retry_at_ms = now_ms + maxi(outcome.retry_after_ms, RETRY_MS_MIN)
	if _waits() and outcome.place_in_line > 0:
		_deadline_ms = now_ms + PLACE_MS
		_unavailable_at_ms = _deadline_ms
	return retry_at_ms > _unavailable_at_ms and not _may_have_happened


## Whether the door has refused `frame`, and the log-in waits. It then has no deadline.
func waits_at_door(frame: int, outcome: BlueMarbleOutcome, again_at_ms: float) -> bool:
	var refusal := BlueMarbleDoor.refusal_of(outcome.reason)
	if frame != _frame or refusal == BlueMarbleDoor.Refusal.NONE:
		return false
	if (
		asker != null
		and not (asker.waits_at_door and refusal == BlueMarbleDoor.Refusal.MAINTENANCE)
	):
		return false
	_frame = 0
	retry_at_ms = again_at_ms
	_asked_at_ms = INF
	_deadline_ms = INF
	_unavailable_at_ms = INF
	return true


## This gateway has decided nothing. Once the time for repeats is over, each further address gets
## one try. Returns an empty text if there is none to try now.
func next_address(gateway: String, given: PackedStringArray) -> String:
	_tried[gateway] = true
	if retry_at_ms > _asked_at_ms + _options.unavailable_ms:
		for url in given:
			if not _tried.has(url):
				_tried[url] = true
				return url
	return ""


## The session is open, and goes on by `resumption`. A registration has happened, so it can't end as
## unavailable.
func sent_on(resumption: _Proof, now_ms: float) -> void:
	_may_have_happened = _may_have_happened or not proof.nonce.is_empty()
	_unavailable_at_ms = maxf(_unavailable_at_ms, now_ms + _options.unavailable_ms)
	_frame = 0
	proof = resumption


func link_lost() -> void:
	_may_have_happened = _may_have_happened or is_awaiting()
	_frame = 0
	retry_at_ms = 0


func _waits() -> bool:
	return asker != null and asker.in_line.is_valid()


## The game, while it waits for a log-in.
class _Asker:
	extends RefCounted

	var at_ms := 0.0
	var in_line := Callable()
	var realm := ""
	var waits_at_door := false
	var settle := Callable()
