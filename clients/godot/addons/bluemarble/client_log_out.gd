extends "client_sign_up.gd"
## Logs a player out, and plays an account's character, whose log-out is the account's.
##
## [BlueMarbleClient] inherits these methods.

const _AccountProof := preload("session/account_proof.gd")
const _LogOut := preload("log_out.gd")

var _log_out: _LogOut
# That of the account whose character this client plays, while the log-ins count `_owned_log_in`.
var _account_log_out: _LogOut
var _owned_log_in := 0


func _init() -> void:
	super()
	_log_out = _LogOut.new(_session, _main, _keys)
	_log_out.disconnected.connect(_logged_out)


## Ends the session and this device's key for good. With any outcome but
## [code]LAST_PROOF[/code], the device forgets the player, and the client is logged out.
## Only a done outcome says that the world has ended the token, too.
## A character logs its account out. Before the first log-in, the device forgets the player whom it
## remembers. [param abandon_guest] logs a guest out, who then loses their account: ask them first.
func log_out(abandon_guest := false, cancel: BlueMarbleCancel = null) -> BlueMarbleAccount.Result:
	if _account_log_out == null or _session.log_ins != _owned_log_in:
		return BlueMarbleAccount.Result.new(await _log_out.run(abandon_guest, cancel))
	var ended := await _log_out.follow(_account_log_out.run.bind(abandon_guest, cancel))
	return BlueMarbleAccount.Result.new(ended)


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
		_account_log_out = account_client._log_out
		_owned_log_in = _session.log_ins + 1
		var proof := _AccountProof.new(account_client._session, character)
		return _session.log_in(proof, _in_line(), chosen, settle)
	return await _run_log_in(begin, options)


func _refuse_own_account(settle: Callable) -> Callable:
	var detail := "a character needs a client of its own: make one, and pass it the account's"
	settle.call(BlueMarbleOutcome.bad_arguments(detail, "account_client"))
	return Callable()


# Later scripts of the chain override this, to drop all that they know of the player.
func _logged_out() -> void:
	pass
