extends "client_enter.gd"
## Creates an account. If this device's player is a guest, the guest gets it and keeps everything.
##
## [BlueMarbleClient] inherits these methods. A guest whom the world refuses is never left behind
## silently.


## Creates an account, and never logs in to an existing one. If this device's player is a guest,
## the guest gets the account, keeps everything, and stays remembered.
func sign_up(
	player_name: String, password: String, options: BlueMarbleEnterOptions = null
) -> BlueMarbleAccount.Entered:
	var as_new := _Proofs.by_registering(player_name, password, _keys_for(options))
	return await _sign_up(as_new, account._set_password.bind(null, player_name, password), options)


## Signs up as [method sign_up] does, with an address and its code from
## [method BlueMarbleClient.send_code].
func sign_up_by_email(
	email: String, code: String, password: String, options: BlueMarbleEnterOptions = null
) -> BlueMarbleAccount.Entered:
	var keys := _keys_for(options)
	var as_new := _Proofs.by_mailed_code("account.registerByEmail", email, code, password, keys)
	return await _sign_up(as_new, account._link_email.bind(email, code, password), options)


# `as_new` creates a player, and `link` gives the account to the guest who is logged in.
func _sign_up(
	as_new: _Proof, link: Callable, options: BlueMarbleEnterOptions
) -> BlueMarbleAccount.Entered:
	if account.is_guest:
		return await _run_log_in(link, options)
	# The session only has its methods, so this variable keeps it alive.
	var steps := _SignUpSteps.new()
	steps.session = _session
	steps.as_new = as_new
	steps.link = link
	steps.options = options
	steps.in_line = _in_line()
	return _naming_guest(await _run_log_in(steps.begin.bind(_keys), options), steps.lost)


# Logs the device's guest in and links them, or else makes a new player.
class _SignUpSteps:
	var session: _Session
	var as_new: _Proof
	var link: Callable
	var options: BlueMarbleEnterOptions
	var in_line: Callable
	var lost: Array[int] = []
	var _settle: Callable
	var _give_up_first: Callable
	var _give_up_second: Callable
	var _is_remembered := false
	var _log_ins := 0

	func begin(settle: Callable, keys: _DeviceKeys) -> Callable:
		var replaces := options != null and options.replace_lost_guest
		var first := _Proofs.by_guest_or(as_new, keys, replaces, _note_lost, _note_found)
		if first == null:
			settle.call(BlueMarbleOutcome.rejected("device-store-failed", keys.error))
			return Callable()
		_settle = settle
		_give_up_first = _log_in(first, _entered)
		return _give_up

	func _log_in(proof: _Proof, then: Callable) -> Callable:
		_log_ins = session.log_ins + 1
		return session.log_in(proof, in_line, options, then)

	func _note_lost(guest: int) -> void:
		lost.append(guest)

	func _note_found() -> void:
		_is_remembered = true

	func _entered(outcome: BlueMarbleOutcome) -> void:
		if not outcome.is_done or not _is_remembered:
			_end(outcome)
		elif session.logged_in != null and session.logged_in.is_guest:
			_give_up_second = link.call(_end)
		else:
			# The player has linked a service since the device last saw them.
			_give_up_second = _log_in(as_new, _end)

	func _end(outcome: BlueMarbleOutcome) -> void:
		# The game has asked for an account, and not to play as the guest.
		if not outcome.is_done:
			session.disconnect_player(_log_ins)
		_settle.call(outcome)

	func _give_up() -> void:
		var latest := _give_up_second if _give_up_second.is_valid() else _give_up_first
		if latest.is_valid():
			latest.call()
