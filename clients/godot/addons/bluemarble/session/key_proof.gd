extends "proof.gd"
## Proves a player by one of this device's keys, or makes a new guest.

const _DeviceKeys := preload("device_keys.gd")
const _Proof := preload("proof.gd")
const _Remembered := preload("remembered.gd")

# Two copies of a game that log in at once need a few. A gateway closes the connection after five.
const KEYS_TRIED_MAX := 4

## Runs when the world has accepted the key.
var found := Callable()

var _keys: _DeviceKeys
var _choose: Callable
var _ended: Callable
var _tries := 0
var _is_new := false
var _sent: _Remembered = null


## `choose` returns null for a new guest. `ended` returns what to try after the world has refused
## the device. It gets this proof, the key, and whether the world doesn't know the device at all.
func _init(keys: _DeviceKeys, choose: Callable, ended := Callable()) -> void:
	_keys = keys
	_choose = choose
	_ended = ended


## Logs in when the session is over: as the same player, or not at all. Another copy of the game may
## have a newer device.
static func again(keys: _DeviceKeys, player: int, last: _Remembered) -> _Proof:
	return new(keys, func() -> _Remembered: return _either(keys.find_player(player), last))


## Proves the player of this very device, with its newest key.
static func of_device(keys: _DeviceKeys, known: _Remembered, ended: Callable) -> _Proof:
	var choose := func() -> _Remembered: return _either(keys.find_device(known.device), known)
	return new(keys, choose, ended)


# Each attempt reads the store: another copy of the game may have written to it.
func args() -> Variant:
	var known: _Remembered = _choose.call()
	_is_new = known == null
	_sent = _keys.new_guest() if _is_new and _keys.error.is_empty() else known
	failure = _keys.failure()
	if failure != null:
		return null
	call_name = "account.enterAsGuest" if _is_new else "account.logInByDevice"
	return _DeviceKeys.described(_sent.device, _sent.key) if _is_new else _sent.to_proof()


func refused(outcome: BlueMarbleOutcome) -> _Proof:
	match outcome.reason:
		"device-known":
			return _after_lost_answer(_keys, _sent)
		"other-key":
			_tries += 1
			if _tries <= KEYS_TRIED_MAX and _keys.go_to(_sent.device, outcome.detail):
				return self
		"unknown-device", "signed-out" when _ended.is_valid():
			return _ended.call(self, _sent, outcome.reason == "unknown-device")
	return null


func accepted(session: BlueMarbleLoggedIn) -> _Proof:
	if found.is_valid():
		found.call()
	_keys.confirm(session, _sent.device, "" if _is_new else _sent.key)
	return again(_keys, session.player, _sent)


static func _either(first: _Remembered, second: _Remembered) -> _Remembered:
	return second if first == null else first


# The world has made the guest, and the key is another one since.
static func _after_lost_answer(keys: _DeviceKeys, begun: _Remembered) -> _Proof:
	var ended := func(_proof: _Proof, known: _Remembered, _is_unknown: bool) -> _Proof:
		if known.player == 0:
			keys.forget(known)
		return null
	return of_device(keys, begun, ended)
