extends RefCounted
## Makes the proof for each way into a world. With `keys`, this device remembers the player.

const _DeviceKeys := preload("device_keys.gd")
const _KeyProof := preload("key_proof.gd")
const _Proof := preload("proof.gd")
const _Remembered := preload("remembered.gd")
const _StoredSession := preload("stored_session.gd")

const NONCE_BYTES := 16


static func by_token(token: String, at_one: _StoredSession._AckedAtOne) -> _Proof:
	return _ByToken.new(token, at_one)


static func by_password(name: String, password: String, keys: _DeviceKeys) -> _Proof:
	var proof := _by_name("account.logIn", name, password, keys)
	proof.has_password = true
	return proof


static func by_email(email: String, password: String, keys: _DeviceKeys) -> _Proof:
	var proof := _by_address("account.logInByEmail", email, {"password": password}, keys)
	proof.has_password = true
	return proof


## Signs up, or resets the password.
static func by_mailed_code(
	call_name: String, email: String, code: String, password: String, keys: _DeviceKeys
) -> _Proof:
	return _with_nonce(_by_address(call_name, email, {"code": code, "password": password}, keys))


static func asking(call_name: String, args: Variant) -> _Proof:
	var proof := _Given.new(call_name, args, null)
	proof.opens_no_session = true
	return proof


static func by_registering(name: String, password: String, keys: _DeviceKeys) -> _Proof:
	return _with_nonce(_by_name("account.register", name, password, keys))


## Two copies of a game may both find no account, and one of them then finds the name taken.
static func by_password_or_new(name: String, password: String, keys: _DeviceKeys) -> _Proof:
	var known := by_password(name, password, keys) as _Given
	var made := by_registering(name, password, keys) as _Given
	known.after["wrong-credentials"] = made
	made.after["name-taken"] = by_password(name, password, keys)
	return known


## The nonce tells the gateway a repeat from somebody else who has the ticket.
static func by_ticket(ticket: Variant, keys: _DeviceKeys) -> _Proof:
	return _with_nonce(once("account.logInBy", ticket, keys))


## By a ticket or a code, which is good once.
static func once(call_name: String, args: Variant, keys: _DeviceKeys) -> _Proof:
	return _Given.new(call_name, args, keys)


## By this device's keys. If the device has no guest of this world, it gets a new one. `lost` hears
## the number of a guest whom the world refuses, unless the game has asked to replace them.
static func by_device(
	keys: _DeviceKeys, replaces_lost_guest := false, lost := Callable()
) -> _Proof:
	var tried: Array[String] = []
	var choose := func() -> _Remembered:
		for known in keys.players():
			if known.device not in tried:
				return known
		return null
	var ended := func(proof: _Proof, known: _Remembered, is_unknown: bool) -> _Proof:
		tried.append(known.device)
		if not _goes_on(keys, known, is_unknown, replaces_lost_guest, lost):
			return null
		var guest: _Remembered = null if replaces_lost_guest else _lost_among(keys, tried)
		if guest == null:
			return proof
		_report(lost, guest)
		return null
	return _KeyProof.new(keys, choose, ended)


## By the key of this device's guest, which calls `found`. Without a guest of this world, it's
## `otherwise`. Returns null if the store fails.
static func by_guest_or(
	otherwise: _Proof, keys: _DeviceKeys, replaces_lost_guest: bool, lost: Callable, found: Callable
) -> _Proof:
	var guests: Array[_Remembered] = []
	for known in keys.players():
		if not known.is_guest:
			break
		guests.push_front(known)
	if not keys.error.is_empty():
		return null
	var first := otherwise
	for guest in guests:
		var next := first
		var ended := func(_proof: _Proof, known: _Remembered, is_unknown: bool) -> _Proof:
			return next if _goes_on(keys, known, is_unknown, replaces_lost_guest, lost) else null
		var proof := _KeyProof.of_device(keys, guest, ended) as _KeyProof
		proof.found = found
		first = proof
	return first


# Deals with a key that the world has refused. Returns whether the log-in goes on without that key.
static func _goes_on(
	keys: _DeviceKeys,
	known: _Remembered,
	is_unknown: bool,
	replaces_lost_guest: bool,
	lost: Callable
) -> bool:
	# The key may be of another world.
	if is_unknown and (not keys.is_of_here(known) or (known.is_guest and keys.is_local)):
		return true
	if known.is_guest and not replaces_lost_guest:
		_report(lost, known)
		return false
	if is_unknown:
		keys.set_aside(known.device)
	else:
		keys.forget(known)
	return known.is_guest


# Returns the latest guest of this address, once the world has refused all keys. A restore looks
# like a new world.
static func _lost_among(keys: _DeviceKeys, refused: Array[String]) -> _Remembered:
	var guest: _Remembered = null
	for known in keys.players():
		if known.device not in refused:
			return null
		if guest == null and known.is_guest and keys.is_of_here(known):
			guest = known
	return guest


static func _report(lost: Callable, guest: _Remembered) -> void:
	if lost.is_valid():
		lost.call(guest.player)


static func _with_nonce(proof: _Proof) -> _Proof:
	proof.nonce = _DeviceKeys.random_hex(NONCE_BYTES)
	return proof


static func _by_name(
	call_name: String, name: String, password: String, keys: _DeviceKeys
) -> _Given:
	var proof := _Given.new(call_name, {"name": name, "password": password}, keys)
	proof.by_password = func(changed: String) -> _Proof: return by_password(name, changed, keys)
	return proof


static func _by_address(
	call_name: String, email: String, rest: Dictionary, keys: _DeviceKeys
) -> _Given:
	var proof := _Given.new(call_name, {"email": email}.merged(rest), keys)
	proof.by_password = func(changed: String) -> _Proof: return by_email(email, changed, keys)
	return proof


class _ByToken:
	extends _Proof

	var _token: String
	var _at_one: _StoredSession._AckedAtOne

	func _init(token: String, at_one: _StoredSession._AckedAtOne) -> void:
		call_name = RESUME
		_token = token
		_at_one = at_one

	func args() -> Variant:
		return _at_one.beside(_token)


## A proof whose arguments the game has given.
class _Given:
	extends _Proof

	## What to try after each reason.
	var after: Dictionary[String, _Proof] = {}
	## Makes the log-in of the same account with a password, if the arguments have one.
	var by_password := Callable()

	var _args: Variant
	var _keys: _DeviceKeys

	func _init(name: String, given: Variant, keys: _DeviceKeys) -> void:
		call_name = name
		_args = given
		_keys = keys
		if keys != null:
			device = _DeviceKeys.new_device()

	func args() -> Variant:
		return _args

	func refused(outcome: BlueMarbleOutcome) -> _Proof:
		return after.get(outcome.reason)

	func accepted(session: BlueMarbleLoggedIn) -> _Proof:
		if _keys != null and session.is_remembered:
			var adopted := _keys.adopt(device, session)
			if adopted != null:
				return _KeyProof.again(_keys, session.player, adopted)
		return with_password(BlueMarbleJson.as_string(BlueMarbleJson.at(_args, "password")))

	func with_password(password: String) -> _Proof:
		return by_password.call(password) if by_password.is_valid() else null
