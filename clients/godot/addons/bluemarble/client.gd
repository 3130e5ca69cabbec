class_name BlueMarbleClient
extends "client_watches.gd"
## One player's connection to a BlueMarble world.
##
## Add this node to your scene or as an autoload, and set [member gateways]. Then:
## [codeblock]
## await client.enter()
## var gift := await client.call_world("trade.give", {"to": 12, "gold": 5})
## [/codeblock]
## It reconnects by itself, and each command runs once. It closes when it leaves the tree.

# No base script may name this class: Godot 4.6 would report leaks when the game quits.

const _AccountProof := preload("session/account_proof.gd")

## Where the player is, and what is in sight.
var position: BlueMarblePosition
## The world's time in Unix milliseconds, as rules have it. The first read starts the measuring.
## Until the answer, one ping later, you get the device's time.
var now: int:
	get:
		return position._clock.now()
## The usual time of a round trip to the gateway. It's 0 until one ping after the first read.
var ping_ms: int:
	get:
		return position._clock.ping_ms()

# Godot skips this script's `_init` if a game's script extends it and omits `super()`.
@warning_ignore("unused_private_class_variable")
var _is_made := _make_client()


# A game's script may still call `super()`.
func _init() -> void:
	pass


## Logs this client in as a character of [param account_client], which is another client.
## It logs in again through that client, so keep both. The account's own client plays the first
## character. By default, a new character lives in its account's realm.
func play(
	account_client: BlueMarbleClient, character: int, options: BlueMarbleEnterOptions = null
) -> BlueMarbleAccount.Entered:
	if account_client == null or account_client._session == _session:
		return await _run_log_in(_refuse_own_account, null)
	var chosen := BlueMarbleEnterOptions.new()
	chosen.realm = account_client.realm if options == null or options.realm == "" else options.realm
	var begin := func(settle: Callable) -> Callable:
		var proof := _AccountProof.new(account_client._session, character)
		var give_up := _session.log_in(proof, _in_line(), chosen, settle)
		if give_up.is_valid():
			_account_log_out = account_client._log_out
			_owned_log_in = _session.log_ins
		return give_up
	return await _run_log_in(begin, options)


func _make_client() -> bool:
	_make_parts()
	position = BlueMarblePosition.new(_session, _main)
	_parts.push_front(position)
	return true


func _refuse_own_account(settle: Callable) -> Callable:
	var detail := "a character needs a client of its own: make one, and pass it the account's"
	settle.call(BlueMarbleOutcome.bad_arguments(detail, "account_client"))
	return Callable()


func _is_reentering() -> bool:
	return position._is_reentering()


func _logged_out() -> void:
	super()
	position._logged_out()
