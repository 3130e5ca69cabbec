extends "client_sign_up.gd"
## Logs a player out. A character's log-out is its account's.
##
## [BlueMarbleClient] inherits these methods.

const _LogOut := preload("log_out.gd")

var _log_out: _LogOut
# That of the account whose character this client plays, while the log-ins count `_owned_log_in`.
var _account_log_out: _LogOut
var _owned_log_in := 0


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


func _make_parts() -> void:
	super()
	_log_out = _LogOut.new(_session, _main, _keys)
	_log_out.disconnected.connect(_logged_out)


# Later scripts of the chain override this, to drop all that they know of the player.
func _logged_out() -> void:
	pass
