extends "client_core.gd"
## The ways into a world: as a guest, by password, by a ticket, by a code, or with a stored session.
##
## [BlueMarbleClient] inherits them. Await each one. Each ends the log-in before it.

## Fires with the player's place in line while many log in at once, or their realm is full.
## 1 is next. A log-in waits for its turn only if you have connected this signal before.
## Otherwise it's unavailable after some seconds.
signal queued(place: int)

const _Proof := preload("session/proof.gd")
const _Proofs := preload("session/proofs.gd")

## How the player logs in, and the account's characters.
var account: BlueMarbleAccount
## The text that [method resume] takes. It's empty while nobody is logged in.
## Keep it as secret as a password.
var stored_session: String:
	get:
		return _session.stored


## Enters as the player whom this device remembers, or as a new guest.
func enter(options: BlueMarbleEnterOptions = null) -> BlueMarbleAccount.Entered:
	var lost: Array[int] = []
	var note := func(guest: int) -> void: lost.append(guest)
	var replaces := options != null and options.replace_lost_guest
	return _naming_guest(await _enter_by(_Proofs.by_device(_keys, replaces, note), options), lost)


## Logs in by name and password. If nobody has that name, it makes the account first.
func enter_by_password(
	player_name: String, password: String, options: BlueMarbleEnterOptions = null
) -> BlueMarbleAccount.Entered:
	var proof := _Proofs.by_password_or_new(player_name, password, _keys_for(options))
	return await _enter_by(proof, options)


## Logs in to an account that exists.
func log_in(
	player_name: String, password: String, options: BlueMarbleEnterOptions = null
) -> BlueMarbleAccount.Entered:
	return await _enter_by(_Proofs.by_password(player_name, password, _keys_for(options)), options)


## Makes a new player and logs in.
## To keep this device's guest, use [method BlueMarbleClient.sign_up].
func register(
	player_name: String, password: String, options: BlueMarbleEnterOptions = null
) -> BlueMarbleAccount.Entered:
	var proof := _Proofs.by_registering(player_name, password, _keys_for(options))
	return await _enter_by(proof, options)


## Enters by a ticket or an ID token of another service. A new identity makes a new player.
## [param service] is a name in [code]logIns[/code] of the world file.
## [param nonce] is the text whose SHA-256 the token has, if any.
func enter_by_ticket(
	service: String, ticket: String, nonce := "", options: BlueMarbleEnterOptions = null
) -> BlueMarbleAccount.Entered:
	var args := BlueMarbleAccount._ticket(service, ticket, nonce)
	return await _enter_by(_Proofs.by_ticket(args, _keys_for(options)), options)


## Enters by a code from support, and sets a new password. A guest also chooses a name.
func enter_by_code(
	code: String, new_password: String, player_name := "", options: BlueMarbleEnterOptions = null
) -> BlueMarbleAccount.Entered:
	var args := {"code": code, "password": new_password}
	if player_name != "":
		args["name"] = player_name
	return await _enter_by(_Proofs.once("account.logInByCode", args, _keys_for(options)), options)


## Logs in by a verified e-mail address and the password.
func log_in_by_email(
	email: String, password: String, options: BlueMarbleEnterOptions = null
) -> BlueMarbleAccount.Entered:
	return await _enter_by(_Proofs.by_email(email, password, _keys_for(options)), options)


## Sets a new password with a mailed code, and logs in.
## That ends all other sessions and devices, and unlinks all services.
func reset_password(
	email: String, code: String, new_password: String, options: BlueMarbleEnterOptions = null
) -> BlueMarbleAccount.Entered:
	var keys := _keys_for(options)
	var proof := _Proofs.by_mailed_code("account.resetPassword", email, code, new_password, keys)
	return await _enter_by(proof, options)


## Mails a code. The outcome is the same whether the address has an account or not, and doesn't say
## that the mail has arrived. It needs no log-in, and changes none.
func send_code(
	email: String, purpose: BlueMarbleAccount.CodePurpose, cancel: BlueMarbleCancel = null
) -> BlueMarbleAccount.Result:
	var word := "reset" if purpose == BlueMarbleAccount.CodePurpose.RESET else "verify"
	var asking := _Proofs.asking("account.sendCode", {"email": email, "purpose": word})
	var begin := func(settle: Callable) -> Callable:
		return _side_calls.ask(asking, settle.unbind(1))
	return BlueMarbleAccount.Result.new(await _main.run(begin, cancel))


## Continues a [member stored_session] without a password, also in another process.
func resume(stored: String, options: BlueMarbleEnterOptions = null) -> BlueMarbleAccount.Entered:
	var waits := options != null and options.wait_at_door
	var begin := func(settle: Callable) -> Callable:
		return _session.resume(stored, _in_line(), waits, settle)
	return await _run_log_in(begin, options)


func _make_parts() -> void:
	super()
	account = BlueMarbleAccount.new(_session, _main, _keys)


func _keys_for(options: BlueMarbleEnterOptions) -> _DeviceKeys:
	return _keys if options != null and options.remember else null


func _in_line() -> Callable:
	if not queued.has_connections():
		return Callable()
	return func(place: int) -> void: _main.post(queued.emit.bind(place))


func _enter_by(proof: _Proof, options: BlueMarbleEnterOptions) -> BlueMarbleAccount.Entered:
	var begin := func(settle: Callable) -> Callable:
		return _session.log_in(proof, _in_line(), options, settle)
	return await _run_log_in(begin, options)


func _run_log_in(begin: Callable, options: BlueMarbleEnterOptions) -> BlueMarbleAccount.Entered:
	var cancel: BlueMarbleCancel = null if options == null else options.cancel
	return BlueMarbleAccount.Entered.new(await _main.run(begin, cancel))


static func _naming_guest(
	entered: BlueMarbleAccount.Entered, lost: Array[int]
) -> BlueMarbleAccount.Entered:
	if not entered.is_done and not lost.is_empty():
		entered.detail = "guest %d" % lost[-1]
	return entered
