class_name BlueMarbleAccount
extends "account_characters.gd"
## The player's own account: link it, change the password, list devices and sign one out.
##
## [member BlueMarbleClient.account] has one. Await each method.
## A change of the account begins a new session, in which the player goes on.

const _Proof := preload("session/proof.gd")
const _ProofMakers := preload("session/proofs.gd")

## Whether only this device knows the player. Guests can't give gold or items away.
var is_guest: bool:
	get:
		return _session.logged_in != null and _session.logged_in.is_guest

var _keys: _DeviceKeys


func _init(session: _Session, main: _MainThread, keys: _DeviceKeys) -> void:
	_session = session
	_main = main
	_keys = keys


## Gives a guest a name and a password, to play from any device.
func link(
	name: String, password: String, cancel: BlueMarbleCancel = null
) -> BlueMarbleAccountResult:
	return await _change(_set_password.bind(null, name, password), cancel)


## Links an identity of another service, such as Steam. If another player has it, nothing is merged.
## The arguments are those of [method BlueMarbleClient.enter_by_ticket].
func link_ticket(
	service: String, ticket: String, nonce := "", cancel: BlueMarbleCancel = null
) -> BlueMarbleAccountResult:
	var renew := func(next: BlueMarbleLoggedIn) -> void:
		# The key is no longer a guest's, so a log-out at any address may forget it.
		_keys.confirm(next, _keys.id_for(next.player))
		_session.renew(next, Callable())
	return await _change(_ask.bind("account.link", _ticket(service, ticket, nonce), renew), cancel)


## Adds an e-mail address with its code from [method BlueMarbleClient.send_code], in place of an
## earlier address. A player who has a password must pass it, and any other player sets it.
## All other devices are signed out.
func link_email(
	email: String, code: String, password: String, cancel: BlueMarbleCancel = null
) -> BlueMarbleAccountResult:
	return await _change(_link_email.bind(email, code, password), cancel)


## Removes the player's e-mail address. It needs their password, and [method unlink] refuses it.
func unlink_email(password: String, cancel: BlueMarbleCancel = null) -> BlueMarbleAccountResult:
	return await _change(_ask.bind("account.unlinkEmail", {"password": password}), cancel)


## Removes a service, by its name in the issuers of [method proofs]. The last way to log in stays.
func unlink(issuer: String, cancel: BlueMarbleCancel = null) -> BlueMarbleAccountResult:
	return await _change(_ask.bind("account.unlink", {"issuer": issuer}), cancel)


## Changes the password. That signs all other devices out, ends all reset codes, and unlinks all
## services.
func change_password(
	old: String, password: String, cancel: BlueMarbleCancel = null
) -> BlueMarbleAccountResult:
	return await _change(_set_password.bind(old, null, password), cancel)


## Signs one device out.
func end_device(number: int, cancel: BlueMarbleCancel = null) -> BlueMarbleAccountResult:
	return await _change(_ask.bind("account.endDevice", {"number": number}), cancel)


## Returns the player's log-in name, services and devices.
func proofs(cancel: BlueMarbleCancel = null) -> BlueMarbleAccountProofs:
	var args := {"device": _this_device()}
	return BlueMarbleAccountProofs.new(
		await _call("account.proofs", _CallFacts.read(), args, cancel)
	)


static func _ticket(service: String, ticket: String, nonce: String) -> Dictionary:
	var args := {"service": service, "ticket": ticket, "nonce": null}
	if nonce != "":
		args["nonce"] = nonce
	return args


func _change(begin: Callable, cancel: BlueMarbleCancel) -> BlueMarbleAccountResult:
	var changed := BlueMarbleAccountResult.new(await _main.run(begin, cancel))
	changed.json = null
	return changed


# Returns the ID of this device if it remembers the player, else null.
func _this_device() -> Variant:
	var id := _keys.id_for(0 if _session.logged_in == null else _session.logged_in.player)
	if id == "":
		return null
	return id


# It settles with the new session, as does `_link_email`.
func _set_password(settle: Callable, old: Variant, name: Variant, password: String) -> Callable:
	var args := {"old": old, "name": name, "password": password}
	var changed := func(former: _Proof) -> _Proof: return former.with_password(password)
	return _replace_proofs(settle, "account.changePassword", args, changed)


func _link_email(settle: Callable, email: String, code: String, password: String) -> Callable:
	var args := {"email": email, "code": code, "password": password}
	var changed := func(_former: _Proof) -> _Proof:
		return _ProofMakers.by_email(email, password, null)
	return _replace_proofs(settle, "account.linkEmail", args, changed)


# The call ends all device keys, so this device hands in another one.
func _replace_proofs(
	settle: Callable, call_name: String, args: Dictionary, changed: Callable
) -> Callable:
	var device := {} if _this_device() == null else _DeviceKeys.new_device()
	args["device"] = null
	if not device.is_empty():
		args["device"] = device
	var renew := func(next: BlueMarbleLoggedIn) -> void:
		if not device.is_empty():
			_keys.adopt(device, next)
		_session.renew(next, changed)
	return _ask(settle, call_name, args, renew)


func _ask(settle: Callable, call_name: String, args: Dictionary, renew := Callable()) -> Callable:
	var answered := func(outcome: BlueMarbleOutcome) -> void:
		var next := BlueMarbleLoggedIn.new(outcome.json)
		if next.is_complete and renew.is_valid():
			renew.call(next)
		# The new token belongs in no log of the game.
		BlueMarbleJson.fields(outcome.json).erase("token")
		settle.call(outcome)
	return _session.call_with(call_name, _CallFacts.account(), args, null, answered)
