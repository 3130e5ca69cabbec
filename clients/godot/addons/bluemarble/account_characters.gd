extends "account_outcomes.gd"
## The characters of an account, in a world with the option [code]characters[/code].
##
## [BlueMarbleAccount] inherits these methods.

const CallFacts := preload("session/call_facts.gd")
const DeviceKeys := preload("session/device_keys.gd")
const MainThread := preload("main_thread.gd")
const Session := preload("session/session.gd")

var _session: Session
var _main: MainThread


## Returns the account's characters, and its free slots.
## Play one with [method BlueMarbleClient.play].
func characters(cancel: BlueMarbleCancel = null) -> Characters:
	return Characters.new(await _call("account.characters", CallFacts.read(), null, cancel))


## Creates a character. If the outcome is uncertain, look at [method characters] first.
func create_character(cancel: BlueMarbleCancel = null) -> Created:
	var args := {"nonce": DeviceKeys.random_hex(16)}
	return Created.new(await _call("account.createCharacter", CallFacts.account(), args, cancel))


## Deletes a character, and ends its session. Its slot is free after seven days.
func delete_character(player: int, cancel: BlueMarbleCancel = null) -> Result:
	var args := {"player": player}
	return Result.new(await _call("account.deleteCharacter", CallFacts.account(), args, cancel))


func _call(
	call_name: String, facts: CallFacts, args: Variant, cancel: BlueMarbleCancel
) -> BlueMarbleOutcome:
	var begin := func(settle: Callable) -> Callable:
		return _session.call_with(call_name, facts, args, null, settle)
	return await _main.run(begin, cancel)
