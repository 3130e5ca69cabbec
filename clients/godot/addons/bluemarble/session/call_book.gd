extends RefCounted
## The calls that aren't settled yet: their numbers, repeats, deadlines and limits.
##
## The session owns one, and hands in the time and the answers.
## B1. A call leaves the book exactly once, with its outcome.
## B2. A command keeps its number as long as its session lives, and no two commands share one.
## B3. Only a call that can't have happened ends as unavailable. Any other doubt is uncertain.
## B4. After a break, calls for the player's region wait until the player has entered again.

const _ClientOptions := preload("../client_options.gd")
const _Dialer := preload("dialer.gd")
const _KnownCalls := preload("known_calls.gd")
const _Link := preload("link.gd")
const _Request := preload("request.gd")

const SESSION_OVER := "session-expired"
const RETRY_MS_MIN := 20
const RETRY_AFTER_MS := 500
# A gateway closes the connection for one more.
const OUTSTANDING_MAX := 64
# How far numbers may run ahead of the oldest unanswered one: a log remembers no more.
const NUMBERS_AHEAD_MAX := 256

## Where regional calls go that name no region. If it's empty, they go to `home`.
var stands_in := ""
## The region that the log-in has named.
var home := ""
## While it's set, a rule wouldn't find the player in `stands_in`.
var awaits_entry := false
var next_number := 1

var _options: _ClientOptions
var _next_frame: Callable
var _settle_later: Callable
# These calls have had their turn, oldest first.
var _active: Array[_Request] = []
var _waiting: Array[_Request] = []
# Oldest first. A call that was settled meanwhile stays until its answer comes.
var _in_flight: Array[_Request] = []
var _session := 0


func _init(options: _ClientOptions, next_frame: Callable, settle_later: Callable) -> void:
	_options = options
	_next_frame = next_frame
	_settle_later = settle_later


func is_awaiting() -> bool:
	return not _in_flight.is_empty()


## Whether a call has had its turn, and has no outcome yet.
func is_busy() -> bool:
	return is_awaiting() or not _active.is_empty()


func awaiting_since_ms() -> float:
	return INF if _in_flight.is_empty() else _in_flight[0].sent_at_ms


func add(request: _Request, now_ms: float) -> void:
	request.made_at_ms = now_ms
	if _waiting.size() < _options.waiting_max:
		_waiting.append(request)
	else:
		_settle(request, _unavailable("%d calls are waiting already" % _waiting.size()))


func send_due(link: _Link, now_ms: float) -> void:
	for request in _active:
		if request.frame == 0 and request.retry_at_ms <= now_ms and not _is_held(request):
			_attempt(request, link, now_ms)
	var next := _next_in_turn()
	while next != null:
		_waiting.erase(next)
		_active.append(next)
		# The call keeps its region. Another one would take a repeat for a new command.
		if next.facts.is_regional and next.region.is_empty():
			next.region = home if stands_in.is_empty() else stands_in
		if not _is_held(next):
			_attempt(next, link, now_ms)
		next = _next_in_turn()


## The latest frames have waited for the end of a pump. A slow listener must not make the gateway
## seem silent.
func flushed(count: int, now_ms: float) -> void:
	for at in range(maxi(_in_flight.size() - count, 0), _in_flight.size()):
		_in_flight[at].sent_at_ms = now_ms


## Returns when `frame` was sent, if a log must decide it. It's infinity if a gateway can.
func log_asked_at_ms(frame: int) -> float:
	var request := _find_in_flight(frame)
	return request.sent_at_ms if request != null and request.facts.needs_log else INF


## True if the answer says that the session is over. It ignores unknown frames.
func answered(frame: int, outcome: BlueMarbleOutcome, now_ms: float) -> bool:
	var request := _find_in_flight(frame)
	if request == null:
		return false
	_in_flight.erase(request)
	request.frame = 0
	var is_over := outcome.is_rejected_for(SESSION_OVER)
	if request.is_settled:
		return is_over
	# This attempt wasn't applied. If an earlier one may have been, nobody can find out any more.
	if is_over:
		_forget_number(request)
	else:
		_weigh(request, outcome, now_ms)
	return is_over


## The gateway has answered all that it took, so the frames in flight haven't happened.
func untaken() -> void:
	for request in _in_flight:
		request.frame = 0
	_in_flight.clear()


## The calls in flight may have happened, and are due again on the next connection.
func link_lost() -> void:
	for request in _in_flight:
		request.frame = 0
		request.may_have_happened = request.facts.may_change
		request.retry_at_ms = 0
	_in_flight.clear()


## Commands of the former session that may have happened end as uncertain.
func begin_session(session: int, first_number: int) -> void:
	if session != _session:
		_session = session
		next_number = first_number
		forget_numbers()
	elif _answered_below() == next_number:
		# The game may resume a session that this client has used before.
		next_number = maxi(next_number, first_number)


## The player is in another realm, which doesn't serve the former region.
func follow_home() -> void:
	if not stands_in.is_empty():
		stands_in = home
	for request in _active:
		if not request.region.is_empty():
			request.region = home if request.named_region.is_empty() else request.named_region


## No log that gets the next commands knows the earlier ones.
func forget_numbers() -> void:
	for request: _Request in _active.duplicate():
		if request.number > 0:
			_forget_number(request)


func expire(now_ms: float) -> void:
	var before := now_ms - _options.deadline_ms
	while not _active.is_empty() and _active[0].made_at_ms <= before:
		_give_up(_active[0], _unavailable())
	while not _waiting.is_empty() and _waiting[0].made_at_ms <= before:
		_give_up(_waiting[0], _unavailable())


func cancel(request: _Request, detail: String) -> void:
	if not request.is_settled:
		var outcome := BlueMarbleOutcome.in_doubt() if request.is_in_doubt() else _unavailable()
		_settle(request, outcome.with_detail(detail))


## Settles everything: as `unsent` what can't have happened, and the rest as uncertain.
func abandon(unsent: BlueMarbleOutcome) -> void:
	stands_in = ""
	for request: _Request in _active + _waiting:
		_give_up(request, BlueMarbleOutcome.new(unsent))


static func _unavailable(detail := "") -> BlueMarbleOutcome:
	return BlueMarbleOutcome.unavailable(RETRY_AFTER_MS, detail)


# A gateway doesn't know what became of an earlier attempt, and the world may have changed since.
static func _is_of_gateway(outcome: BlueMarbleOutcome) -> bool:
	var reasons := [_KnownCalls.UNKNOWN, "not-allowed", "bad-arguments"]
	return outcome.order < 0 and outcome.reason in reasons


# Held calls may fill all the room. The entry that they wait for then borrows the place of one.
func _next_in_turn() -> _Request:
	if _waiting.is_empty():
		return null
	var has_room := maxi(_active.size(), _in_flight.size()) < OUTSTANDING_MAX
	if has_room and next_number - _answered_below() < NUMBERS_AHEAD_MAX:
		return _waiting[0]
	var can_borrow := maxi(_active.size() - 1, _in_flight.size()) < OUTSTANDING_MAX
	if awaits_entry and can_borrow and _active.any(_is_held):
		for request in _waiting:
			if request.is_entry_or_exit():
				return request
	return null


func _is_held(request: _Request) -> bool:
	return awaits_entry and request.facts.is_regional and request.region == stands_in


func _find_in_flight(frame: int) -> _Request:
	for request in _in_flight:
		if request.frame == frame:
			return request
	return null


func _answered_below() -> int:
	var lowest := next_number
	for request in _active:
		if request.number > 0:
			lowest = mini(lowest, request.number)
	return lowest


func _attempt(request: _Request, link: _Link, now_ms: float) -> void:
	if request.facts.has_command_id and request.number == 0:
		request.number = next_number
		next_number += 1
	request.frame = _next_frame.call()
	request.sent_at_ms = now_ms
	_in_flight.append(request)
	link.send(request.to_frame(_session, _answered_below()))


func _weigh(request: _Request, answer: BlueMarbleOutcome, now_ms: float) -> void:
	# A log that is full may still apply the very same command later.
	var is_full := answer.reason in ["too-many-outstanding", "too-many-sessions"]
	var outcome := _unavailable() if is_full else answer
	if outcome.kind == BlueMarbleOutcome.Kind.UNCERTAIN:
		request.may_have_happened = request.facts.may_change
		request.retry_at_ms = now_ms + _Dialer.backoff_ms(request.doubts, _options.draw)
		request.doubts += 1
	elif outcome.kind == BlueMarbleOutcome.Kind.UNAVAILABLE:
		request.retry_at_ms = now_ms + maxi(outcome.retry_after_ms, RETRY_MS_MIN)
		var is_late := request.retry_at_ms > request.made_at_ms + _options.unavailable_ms
		if is_late and not request.may_have_happened:
			_settle(request, outcome)
	elif request.may_have_happened and request.facts.has_command_id and _is_of_gateway(outcome):
		_settle(request, BlueMarbleOutcome.in_doubt())
	else:
		_settle(request, outcome)


func _forget_number(request: _Request) -> void:
	request.number = 0
	request.retry_at_ms = 0
	if request.may_have_happened:
		_settle(request, BlueMarbleOutcome.in_doubt())


func _give_up(request: _Request, unsent: BlueMarbleOutcome) -> void:
	_settle(request, BlueMarbleOutcome.in_doubt() if request.is_in_doubt() else unsent)


func _settle(request: _Request, outcome: BlueMarbleOutcome) -> void:
	_active.erase(request)
	_waiting.erase(request)
	request.is_settled = true
	# A method's callable wouldn't keep the request alive.
	_settle_later.call(func(ended: BlueMarbleOutcome) -> void: request.end(ended), outcome)
