extends "session_log_in.gd"
## The part of the session that follows a gateway to the player's realm, and chooses one for a new
## player.

const _NamedGateways := preload("named_gateways.gd")
const _RealmPings := preload("realm_pings.gd")

const SENT_ON_PUSH := "sent-on"
const REALM_PUSH := "realm"

var _repeated: Array[Callable] = []


## Runs `step` now and in each pump, until it returns true. Closing runs it one last time.
func repeat_until_true(step: Callable) -> void:
	if step.is_valid() and not step.call() and state != State.CLOSED:
		_repeated.append(step)


## `then` gets the realms of a list that the gateway `dialled` has sent.
func add_pings(list: Variant, dialled: String, then: Callable) -> void:
	var pings := _RealmPings.new(BlueMarbleJson.fields(list), dialled, _open, now_ms)
	repeat_until_true(
		func() -> bool:
			var is_over := pings.pump(now_ms, state == State.CLOSED)
			if is_over:
				then.call(pings.realms())
			return is_over
	)


func _repeat_steps() -> void:
	if _repeated.is_empty():
		return
	var steps := _repeated
	_repeated = []
	for step in steps:
		repeat_until_true(step)


# The session is open, but this connection won't serve it. The log-in goes on as a resume.
func _sent_on(list: Variant) -> void:
	var admitted := BlueMarbleLoggedIn.new(BlueMarbleJson.at(list, "loggedIn"))
	if not admitted.is_complete:
		_leave_for(NO_SESSION)
		return
	var login := _login
	var dialled := gateway
	if login == null or not login.is_awaiting():
		return
	if logged_in == null or admitted.token != logged_in.token:
		_book.forget_numbers()
	_accept(login.proof, admitted)
	login.sent_on(_Proofs.by_token(admitted.token, _at_one), now_ms)
	_drop_link()
	_dialer.lead(_NamedGateways.usable(list, dialled))
	if BlueMarbleJson.items(BlueMarbleJson.at(list, "realms")).is_empty():
		return
	_dialer.hurry(INF)
	var choose := func(realms: Array) -> void:
		login.realm = _RealmPings.nearest(realms)
		_dialer.hurry(now_ms)
	add_pings(list, dialled, choose)
