extends "account_outcomes.gd"
## The characters of an account, in a world with the option [code]characters[/code].
##
## [BlueMarbleAccount] inherits these methods.

const _CallFacts := preload("session/call_facts.gd")
const _DeviceKeys := preload("session/device_keys.gd")
const _MainThread := preload("main_thread.gd")
const _Session := preload("session/session.gd")

var _session: _Session
var _main: _MainThread


## Returns the account's characters, and its free slots.
## Play one with [method BlueMarbleClient.play].
func characters(cancel: BlueMarbleCancel = null) -> BlueMarbleAccountCharacters:
	return BlueMarbleAccountCharacters.new(
		await _call("account.characters", _CallFacts.read(), null, cancel)
	)


## Creates a character. If the outcome is uncertain, look at [method characters] first.
func create_character(cancel: BlueMarbleCancel = null) -> BlueMarbleAccountCreated:
	var args := {"nonce": _DeviceKeys.random_hex(16)}
	return BlueMarbleAccountCreated.new(
		await _call("account.createCharacter", _CallFacts.account(), args, cancel)
	)


## Deletes a character, and ends its session. Its slot is free after seven days.
func delete_character(player: int, cancel: BlueMarbleCancel = null) -> BlueMarbleAccountResult:
	var args := {"player": player}
	return BlueMarbleAccountResult.new(
		await _call("account.deleteCharacter", _CallFacts.account(), args, cancel)
	)


func _call(
	call_name: String, facts: _CallFacts, args: Variant, cancel: BlueMarbleCancel
) -> BlueMarbleOutcome:
	var begin := func(settle: Callable) -> Callable:
		return _session.call_with(call_name, facts, args, null, settle)
	return await _main.run(begin, cancel)
