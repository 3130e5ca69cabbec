extends RefCounted
## Live queries: results arrive and change, also after a broken connection and at another gateway.
##
## `client_watches.gd` adds them. Each query is watched once, however many listeners it has.
## A new connection gets each query again with the name of the result that is here, so that the
## gateway sends only what has changed. Each listener gets a copy of its own, and may change it.

const _CallFacts := preload("session/call_facts.gd")
const _CatchUps := preload("catch_ups.gd")
const _Edits := preload("edits.gd")
const _KnownCalls := preload("session/known_calls.gd")
const _MainThread := preload("main_thread.gd")
const _Query := preload("watched_query.gd")
const _Request := preload("session/request.gd")
const _Session := preload("session/session.gd")

# The client waits this long before it repeats a watch that the gateway couldn't begin.
const AGAIN_MS := 2000.0

var catch_ups: _CatchUps

var _session: _Session
var _main: _MainThread
var _queries: Array[_Query] = []
# By the numbers of the gateway that is connected now.
var _numbers: Dictionary[int, _Query] = {}
# It also has the watches whose arguments can't be sent.
var _query_of: Dictionary[BlueMarbleWatch, _Query] = {}
var _count := 0
var _player := 0


func _init(session: _Session, main: _MainThread) -> void:
	_session = session
	_main = main
	catch_ups = _CatchUps.new(session, _queries, _show_released)
	session.pushed.connect(_on_pushed)
	session.state_changed.connect(_on_state_changed)


func add(call_name: String, args: Variant, owner: Node, watch: BlueMarbleWatch) -> void:
	if _session.state == _Session.State.CLOSED:
		return
	watch._begin(owner, _remove)
	var refusal := _Request.refusal_of(args)
	var query := _Query.new() if refusal != null else _query_for(call_name, args)
	_query_of[watch] = query
	query.listeners.append(watch)
	if refusal != null:
		_show(query, refusal)
	elif query.listeners.size() == 1:
		_check_known(query)
		_ask(query)
	elif query.shown != null:
		_post(query, watch)


## The watches stay, but none keeps or gets a result of the former player.
func forget_results() -> void:
	for query in _queries:
		if query.shown != null and (query.shown == query.result or query.shown.is_done):
			query.shown = null
			query.forgotten += 1
			for watch in query.listeners:
				watch.outcome = null
				watch._forget()
		query.result = null
		query.state = null


func pump() -> void:
	for watch: BlueMarbleWatch in _query_of.keys():
		if not watch.is_active:
			watch.stop()
	for query: _Query in _queries.duplicate():
		if query.ask_at_ms <= _session.now_ms:
			_ask(query)
	catch_ups.pump()


func close() -> void:
	for watch: BlueMarbleWatch in _query_of.keys():
		watch.stop()


func _query_for(call_name: String, args: Variant) -> _Query:
	var text := BlueMarbleJson.stringify(args)
	for each in _queries:
		if each.call_name == call_name and each.args == text:
			return each
	var query := _Query.new()
	_count += 1
	query.label = _count
	query.call_name = call_name
	query.args = text
	_queries.append(query)
	return query


func _remove(watch: BlueMarbleWatch) -> void:
	var query := _query_of[watch]
	_query_of.erase(watch)
	query.listeners.erase(watch)
	if not query.listeners.is_empty() or not _queries.has(query):
		return
	_queries.erase(query)
	if _numbers.get(query.number) == query:
		_numbers.erase(query.number)
	_unwatch(query.label)
	catch_ups.release(query)


func _on_pushed(push: String, value: Variant) -> void:
	if push == "watched":
		_receive(BlueMarbleJson.fields(value))
	elif push == _KnownCalls.PUSH:
		for query: _Query in _queries.duplicate():
			_follow_calls(query)


func _on_state_changed(state: int) -> void:
	_numbers.clear()
	if _player != _session.last_player:
		forget_results()
	_player = _session.last_player
	# The next pump asks, after the player has entered again. Otherwise the gateway would show
	# its own region first.
	if state == _Session.State.READY:
		for query in _queries:
			query.ask_at_ms = -INF
	catch_ups.state_changed()


func _ask(query: _Query) -> void:
	query.ask_at_ms = INF
	# The session repeats what is under way on a new connection by itself.
	if query.is_under_way or _session.state == _Session.State.CLOSED:
		return
	query.is_under_way = true
	var args := {
		"as": query.label,
		"call": query.call_name,
		"args": BlueMarbleJson.parse(query.args),
		"state": query.state,
		"edits": true,
	}
	var settle := func(outcome: BlueMarbleOutcome) -> void: _answered(query, outcome)
	_session.call_with("watch", _CallFacts.read(), args, null, settle)


func _answered(query: _Query, outcome: BlueMarbleOutcome) -> void:
	query.is_under_way = false
	query.is_refused = outcome.kind == BlueMarbleOutcome.Kind.REJECTED
	if outcome.is_done:
		return
	if query.is_refused and outcome.reason not in [_KnownCalls.UNKNOWN, _Session.NOT_LOGGED_IN]:
		_refuse(query, outcome)
	else:
		query.ask_at_ms = _session.now_ms + AGAIN_MS


func _unwatch(label: int) -> void:
	var ignore := func(_outcome: BlueMarbleOutcome) -> void: pass
	_session.call_with("unwatch", _CallFacts.read(), {"as": label}, null, ignore)


# A published file may take the query out, bring it, or take the arguments that were refused.
func _follow_calls(query: _Query) -> void:
	_check_known(query)
	if (query.is_refused or query.shown != query.result) and _may_exist(query):
		_ask(query)


func _may_exist(query: _Query) -> bool:
	return _session.calls.may_have(query.call_name)


func _check_known(query: _Query) -> void:
	if not _may_exist(query):
		_refuse(query, _session.calls.missing(query.call_name))


func _refuse(query: _Query, refusal: BlueMarbleOutcome) -> void:
	if query.shown == null or not query.shown.is_rejected_for(refusal.reason):
		_show(query, refusal)


func _receive(frame: Dictionary) -> void:
	var number := BlueMarbleJson.as_int(frame.get("watch"))
	if frame.get("as") != null:
		_take_number(BlueMarbleJson.as_int(frame.get("as")), number)
	if not _numbers.has(number):
		return
	var query := _numbers[number]
	query.state = frame.get("state") if frame.get("state") is String else null
	query.result = _result_after(query.result, frame)
	_show_result(query)


func _take_number(label: int, number: int) -> void:
	for query in _queries:
		if query.label != label:
			continue
		if _numbers.get(query.number) == query:
			_numbers.erase(query.number)
		query.number = number
		_numbers[number] = query
		return
	# The game gave it up while this frame was under way.
	_numbers.erase(number)
	_unwatch(label)


static func _result_after(before: BlueMarbleOutcome, frame: Dictionary) -> BlueMarbleOutcome:
	if frame.get("refused") != null:
		var refused := BlueMarbleJson.fields(frame.get("refused"))
		var reason := BlueMarbleJson.as_string(refused.get("reason"))
		return BlueMarbleOutcome.rejected(reason, BlueMarbleJson.as_string(refused.get("detail")))
	if frame.has("value"):
		return BlueMarbleOutcome.done(frame["value"])
	if before == null or not before.is_done:
		return before
	if frame.get("edits") != null:
		return BlueMarbleOutcome.done(_Edits.edited(before.json, frame["edits"]))
	if frame.get("gone") != null and frame.get("put") != null and before.json is Array:
		return BlueMarbleOutcome.done(_Edits.patched(before.json, frame["gone"], frame["put"]))
	return before


func _show_released(query: _Query) -> void:
	if not query.is_refused:
		_show_result(query)


func _show_result(query: _Query) -> void:
	if query.is_held or query.result == null or query.result == query.shown:
		return
	# The listeners of a query that the world lacks have heard that already.
	if _may_exist(query):
		_show(query, query.result)


func _show(query: _Query, shown: BlueMarbleOutcome) -> void:
	query.shown = shown
	for watch in query.listeners:
		_post(query, watch)


func _post(query: _Query, watch: BlueMarbleWatch) -> void:
	var shown := query.shown
	var forgotten := query.forgotten
	_main.post(
		func() -> void:
			if query.forgotten == forgotten and query.listeners.has(watch):
				watch._deliver(shown)
	)
