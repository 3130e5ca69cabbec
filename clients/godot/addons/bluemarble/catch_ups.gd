extends RefCounted
## Waits until watches include a command, by the gateway's `catchUp`.
##
## `watches.gd` owns one, and [method BlueMarbleClient.synced] asks it.
## 1. One round at a time serves all who wait. Those who come later share the next one.
## 2. A watch that has caught up never goes back. After a break it's held until the new gateway
## has caught up, too.

const _CallFacts := preload("session/call_facts.gd")
const _Query := preload("watched_query.gd")
const _Session := preload("session/session.gd")

const AGAIN_MS := 250.0
# A gateway may refuse to catch up during an upgrade. Its watches nearly always have a change
# after this time.
const UNCONFIRMED_MS := 500.0
# A wait gives up on a watch that has been held so long.
const STUCK_MS := 25000.0
const TRIES_MAX := 6
const CAUSES_MAX := 16

var _session: _Session
var _queries: Array[_Query]
var _show: Callable
var _pauses: Array[_Pause] = []
var _next: Array[_Waiter] = []
# It's empty between rounds.
var _round: Array[_Waiter] = []
# The gateway has confirmed the round, but a watch is still held.
var _awaits_release := false


## [param show] gives the listeners the result of a watch that was held.
func _init(session: _Session, queries: Array[_Query], show: Callable) -> void:
	_session = session
	_queries = queries
	_show = show


## Settles as done once all watches show the command. Returns what gives the wait up.
func synced(command: BlueMarbleOutcome, settle: Callable) -> Callable:
	if not command.is_done:
		settle.call(command)
		return Callable()
	var waiter := _Waiter.new()
	waiter.command = command
	waiter.settle = settle
	_next.append(waiter)
	_begin_round()
	return func() -> void: waiter.end(false)


func state_changed() -> void:
	if _is_over():
		_end_pauses(INF)
	if _session.state != _Session.State.READY:
		return
	for query in _queries:
		if query.has_caught_up and not query.is_held:
			query.is_held = true
			query.held_at_ms = _session.now_ms
			# The next pump sends the watch first.
			_after(0.0, _catch_up_held.bind(query))


func pump() -> void:
	if not _pauses.is_empty():
		_end_pauses(_session.now_ms)
	if _awaits_release and _queries.any(_is_stuck):
		_end_round(false)


## The watch has caught up, or has ended.
func release(query: _Query) -> void:
	if not query.is_held:
		return
	query.is_held = false
	_show.call(query)
	if _awaits_release:
		_end_round(true)


func _is_over() -> bool:
	return _session.state != _Session.State.READY and _session.state != _Session.State.CONNECTING


func _is_stuck(query: _Query) -> bool:
	return query.is_held and _session.now_ms - query.held_at_ms >= STUCK_MS


func _is_wanted(query: _Query) -> bool:
	return not query.is_refused and _queries.has(query)


func _catch_up_held(query: _Query) -> void:
	var then := func(is_answered: bool, behind: Array[_Query]) -> void:
		if not is_answered:
			_after(UNCONFIRMED_MS, release.bind(query))
		elif behind.is_empty():
			release(query)
		else:
			_after(AGAIN_MS, _catch_up_held.bind(query))
	_ask([query], [], then)


func _begin_round() -> void:
	if not _round.is_empty() or _next.is_empty():
		return
	_round = _next
	_next = []
	var causes := []
	for waiter in _round:
		var cause := {"call": waiter.command.cause_call, "region": null}
		if waiter.command.cause_region != "":
			cause["region"] = waiter.command.cause_region
		if waiter.command.cause_call != "" and not causes.has(cause):
			causes.append(cause)
	if _queries.is_empty():
		_end_round(true)
	else:
		_try(_queries.duplicate(), causes, 1)


func _try(queries: Array[_Query], causes: Array, tries: int) -> void:
	var then := func(is_answered: bool, behind: Array[_Query]) -> void:
		if not behind.is_empty() and tries < TRIES_MAX:
			_after(2 * tries * AGAIN_MS, _try.bind(behind, causes, tries + 1))
		else:
			_end_round(is_answered and behind.is_empty())
	_ask(queries, causes, then)


func _end_round(is_confirmed: bool) -> void:
	_awaits_release = is_confirmed and _queries.any(func(each: _Query) -> bool: return each.is_held)
	if _awaits_release:
		return
	for waiter in _round:
		waiter.end(is_confirmed and not _is_over())
	_round = []
	_begin_round()


# `then` learns whether this gateway can answer, and gets the watches that are still behind.
func _ask(queries: Array[_Query], causes: Array, then: Callable) -> void:
	var labels := []
	for query in queries:
		query.has_caught_up = true
		if _is_wanted(query):
			labels.append(query.label)
	var rest := causes.slice(CAUSES_MAX)
	var settle := func(outcome: BlueMarbleOutcome) -> void: _answered(queries, rest, then, outcome)
	var args := {"watches": labels, "after": causes.slice(0, CAUSES_MAX)}
	_session.call_with("catchUp", _CallFacts.catch_up(), args, null, settle)


func _answered(
	queries: Array[_Query], rest: Array, then: Callable, outcome: BlueMarbleOutcome
) -> void:
	var labels := BlueMarbleJson.items(outcome.json)
	var behind: Array[_Query] = []
	if outcome.kind == BlueMarbleOutcome.Kind.REJECTED or _is_over():
		then.call(false, behind)
		return
	if outcome.is_done and labels.is_empty() and not rest.is_empty():
		_ask(queries, rest, then)
		return
	var is_complete := outcome.is_done and rest.is_empty()
	for query in queries:
		if _is_wanted(query) and (not is_complete or labels.has(query.label)):
			behind.append(query)
	then.call(true, behind)


# A pause ends early if the player is logged out, because the client may never pump again.
func _after(ms: float, then: Callable) -> void:
	if _is_over():
		then.call()
		return
	var pause := _Pause.new()
	pause.until_ms = _session.now_ms + ms
	pause.then = then
	_pauses.append(pause)


func _end_pauses(now_ms: float) -> void:
	var at := 0
	while at < _pauses.size():
		var pause := _pauses[at]
		if pause.until_ms > now_ms:
			at += 1
		else:
			_pauses.remove_at(at)
			pause.then.call()


class _Pause:
	var until_ms := 0.0
	var then: Callable


class _Waiter:
	var command: BlueMarbleOutcome
	var settle: Callable

	func end(is_synced: bool) -> void:
		var once := settle
		settle = Callable()
		if once.is_valid():
			once.call(BlueMarbleOutcome.done(null) if is_synced else BlueMarbleOutcome.in_doubt())
