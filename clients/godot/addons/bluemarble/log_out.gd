extends RefCounted
## Logs a player out for good.
##
## Each client has one. A character also keeps that of its account, whose node may be freed first.
## The device forgets its key before the world is asked. So the next person at this computer gets
## nothing, even if the world never answers.

## The session has dropped its player.
signal disconnected

const _CallFacts := preload("session/call_facts.gd")
const _DeviceKeys := preload("session/device_keys.gd")
const _MainThread := preload("main_thread.gd")
const _Remembered := preload("session/remembered.gd")
const _Session := preload("session/session.gd")

const LAST_PROOF := "last-proof"

var _session: _Session
var _main: _MainThread
var _keys: _DeviceKeys


func _init(session: _Session, main: _MainThread, keys: _DeviceKeys) -> void:
	_session = session
	_main = main
	_keys = keys


## The device forgets the player even if the call can't begin.
func run(abandon_guest: bool, cancel: BlueMarbleCancel) -> BlueMarbleOutcome:
	var known := _remembered()
	if _is_guest(known) and not abandon_guest:
		return await _main.run(_refuse_guest, null)
	var args := {"device": null}
	if known != null:
		_keys.forget(known)
		args["device"] = known.device
	_keys.forget_at_any_address(_session.last_player if known == null else known.player)
	var log_ins := _session.log_ins
	# A log-in that is under way would store a key again, and a canceled call never begins.
	if _session.is_entering or (cancel != null and cancel.is_canceled):
		_disconnect(log_ins)
	var begin := func(settle: Callable) -> Callable:
		var answered := func(outcome: BlueMarbleOutcome) -> void:
			_disconnect(log_ins)
			settle.call(outcome)
		return _session.call_with("account.logOut", _CallFacts.account(), args, null, answered)
	return await _main.run(begin, cancel)


## Logs a character out after its account. The wait also ends if the character's client closes.
func follow(log_account_out: Callable) -> BlueMarbleOutcome:
	if _main.is_closed:
		return await log_account_out.call()
	var begin := func(settle: Callable) -> Callable:
		_follow(log_account_out, settle)
		return Callable()
	return await _main.run(begin, null)


func _follow(log_account_out: Callable, settle: Callable) -> void:
	var log_ins := _session.log_ins
	var outcome: BlueMarbleOutcome = await log_account_out.call()
	if not outcome.is_rejected_for(LAST_PROOF):
		_disconnect(log_ins)
	settle.call(outcome)


# It does nothing if the game has begun another log-in since the session counted `log_ins`.
func _disconnect(log_ins: int) -> void:
	if _session.disconnect_player(log_ins):
		disconnected.emit()


func _remembered() -> _Remembered:
	if _session.last_player == 0:
		return _keys.latest()
	return _keys.find_player(_session.last_player)


func _is_guest(known: _Remembered) -> bool:
	if _session.logged_in != null:
		return _session.logged_in.is_guest
	return known != null and known.is_guest


func _refuse_guest(settle: Callable) -> Callable:
	settle.call(BlueMarbleOutcome.rejected(LAST_PROOF))
	return Callable()
