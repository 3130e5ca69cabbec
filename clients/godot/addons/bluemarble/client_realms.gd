extends "client_log_out.gd"
## Lists a world's realms, and lets the player travel between them.
##
## [BlueMarbleClient] inherits these methods. `session_realms.gd` follows a gateway that sends the
## player on.

const _ARRIVAL_STEP_MS := 50.0
const _ARRIVAL_MS_MAX := 15000.0

## The player's realm. It's empty before the log-in, and in a world without realms.
var realm: String:
	get:
		return _session.realm

var _is_travelling := false


## Returns the world's realms with their loads and pings. It needs no log-in.
func realms(cancel: BlueMarbleCancel = null) -> BlueMarbleAccount.Realms:
	return BlueMarbleAccount.Realms.new(await _main.run(_list_realms, cancel))


## Moves the player to another realm with all that they own, and returns once they play there.
## Watches, position and things go on by themselves. Meanwhile, another travel is unavailable.
## A cancel ends only the wait, as uncertain.
func travel(to_realm: String, cancel: BlueMarbleCancel = null) -> BlueMarbleAccount.Result:
	return BlueMarbleAccount.Result.new(await _main.run(_travel.bind(to_realm), cancel))


func _list_realms(settle: Callable) -> Callable:
	var pinged := func(all: Array) -> void: settle.call(BlueMarbleOutcome.done(all))
	var listed := func(outcome: BlueMarbleOutcome, gateway: String) -> void:
		if outcome.is_done:
			_session.add_pings(outcome.json, gateway, pinged)
		else:
			settle.call(outcome)
	if _session.state != _Session.State.READY:
		return _side_calls.ask(_Proofs.asking("session.realms", null), listed)
	var answered := func(outcome: BlueMarbleOutcome) -> void: listed.call(outcome, _session.gateway)
	return _session.call_with("session.realms", _CallFacts.catch_up(), null, null, answered)


func _travel(settle: Callable, to_realm: String) -> Callable:
	if _is_travelling:
		settle.call(BlueMarbleOutcome.unavailable(1000, "another travel is under way"))
		return Callable()
	_is_travelling = true
	var trip := _Trip.new()
	trip.realm = to_realm
	trip.settle = settle
	var facts := _CallFacts.new(BlueMarbleCall.Kind.COMMAND, BlueMarbleCall.Guarantee.LINEARIZABLE)
	var answered := func(answer: BlueMarbleOutcome) -> void:
		trip.answer = answer
		trip.until_ms = _session.now_ms + _ARRIVAL_MS_MAX
		_session.repeat_until_true(_ends_trip.bind(trip))
	_session.call_with("session.travel", facts, {"realm": to_realm}, null, answered)
	return func() -> void:
		trip.end(BlueMarbleOutcome.in_doubt().with_detail(_Session.CANCELED_DETAIL))


# A travel whose answer was lost is done if the player arrives.
func _ends_trip(trip: _Trip) -> bool:
	if _session.now_ms < trip.look_at_ms and _session.state != _Session.State.CLOSED:
		return false
	trip.look_at_ms = _session.now_ms + _ARRIVAL_STEP_MS
	var is_in_doubt := trip.answer.kind == BlueMarbleOutcome.Kind.UNCERTAIN
	var is_done := trip.answer.is_done or (is_in_doubt and realm == trip.realm)
	var waits := _session.state == _Session.State.CONNECTING and (is_done or is_in_doubt)
	if _session.state == _Session.State.READY:
		waits = is_done and (realm != trip.realm or _is_reentering())
	if waits and _session.now_ms < trip.until_ms:
		return false
	_is_travelling = false
	trip.end(BlueMarbleOutcome.done(null) if is_done else trip.answer)
	return true


# `client.gd` overrides this: the player isn't back on the map yet.
func _is_reentering() -> bool:
	return false


class _Trip:
	var realm := ""
	var settle: Callable
	var answer: BlueMarbleOutcome
	var until_ms := INF
	var look_at_ms := -INF

	func end(outcome: BlueMarbleOutcome) -> void:
		var once := settle
		settle = Callable()
		if once.is_valid():
			once.call(outcome)
