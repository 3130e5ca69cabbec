extends RefCounted
## The keys by which this device proves its players, one for each world. Each log-in replaces one.
##
## Each method reads the store again, because another copy of the game may have written to it.
## 1. The next key is saved before it is sent, so a lost answer locks nobody out.
## 2. Older keys stay for a while: a world that went back to a backup says which one it knows.
## 3. A world has many addresses, and they change. So addresses only say which key to try first.

const _ClientOptions := preload("../client_options.gd")
const _Gateways := preload("gateways.gd")
const _Remembered := preload("remembered.gd")
const _RememberedPlayers := preload("remembered_players.gd")

## The reason of a log-in whose store has failed.
const STORE_FAILED := "device-store-failed"
const OLDER_MAX := 32
# The device keeps this many addresses for each player, and drops the oldest first.
const ADDRESSES_MAX := 32
const ID_BYTES := 16
const KEY_BYTES := 32

## Why the store has failed in the latest method, or empty.
var error: String:
	get:
		return "" if _stored == null else _stored.error
## Whether the world runs on this machine, where many worlds take turns at one address.
var is_local: bool:
	get:
		return Array(_addresses()).all(_Gateways.is_on_this_machine)

var _options: _ClientOptions
var _stored: _RememberedPlayers = null


func _init(options: _ClientOptions) -> void:
	_options = options


## For a player whom something else proves, too. `adopt` saves it once the world knows it.
static func new_device() -> Dictionary:
	return described(random_hex(ID_BYTES), random_hex(KEY_BYTES))


static func described(id: String, key: String) -> Dictionary:
	return {"device": id, "key": key, "name": OS.get_name(), "isKept": true}


static func random_hex(bytes: int) -> String:
	return Crypto.new().generate_random_bytes(bytes).hex_encode()


## Returns the refusal for the store's latest failure, or null.
func failure() -> BlueMarbleOutcome:
	return null if error.is_empty() else BlueMarbleOutcome.rejected(STORE_FAILED, error)


## Returns the players whom this world may know, the likeliest first.
func players() -> Array[_Remembered]:
	var of_here: Array[_Remembered] = []
	var others: Array[_Remembered] = []
	for known in _read():
		if known.player != 0:
			(of_here if is_of_here(known) else others).append(known)
	of_here.append_array(others)
	return of_here


## Returns null if the store doesn't have this device.
func find_device(device: String) -> _Remembered:
	_read()
	return _stored.find(device)


## Returns null if the device doesn't remember this player of this world.
func find_player(player: int) -> _Remembered:
	for known in players():
		if known.player == player and _may_be_of_here(known):
			return known
	return null


## Returns the player who has entered this world last on this device, or null.
func latest() -> _Remembered:
	var all := players()
	return all[0] if not all.is_empty() and is_of_here(all[0]) else null


## Returns the ID of this device if it remembers this player, else an empty text.
func id_for(player: int) -> String:
	var known := find_player(player)
	return "" if known == null else known.device


## It saves the device at once, so that a repeat finds the same guest. Null if the store fails.
func new_guest() -> _Remembered:
	for known in _read():
		if known.player == 0 and _may_be_of_here(known):
			return known
	return _add(new_device(), 0, true)


## Whether the key has worked at one of this world's addresses.
func is_of_here(known: _Remembered) -> bool:
	return _elsewhere(known).size() < known.addresses.size()


## Remembers the player in place of this world's former one. A guest stays behind them.
## Returns null if the store fails.
func adopt(device: Dictionary, session: BlueMarbleLoggedIn) -> _Remembered:
	_read()
	_remove(func(each: _Remembered) -> bool: return not each.is_guest and _may_be_of_here(each))
	return _add(device, session.player, session.is_guest)


## The world has let the player in, by `used_key` if that isn't empty. If the store fails, the
## former key still works.
func confirm(session: BlueMarbleLoggedIn, device: String, used_key := "") -> void:
	var known := find_device(device)
	if known == null:
		return
	# Another copy of the game may have logged in since.
	if known.key == used_key:
		_advance(known)
	known.player = session.player
	known.is_guest = session.is_guest
	known.addresses = (_addresses() + _elsewhere(known)).slice(0, ADDRESSES_MAX)
	_make_latest(known)


## The world knows the key with this number. Returns false if it isn't here any more.
func go_to(device: String, key_number: String) -> bool:
	var known := find_device(device)
	if known == null or not key_number.is_valid_int() or key_number.length() > 16:
		return false
	var back := known.key_number - key_number.to_int()
	if back < -1 or back > known.older.size():
		return false
	if back == -1:
		_advance(known)
	elif back > 0:
		known.key_number -= back
		known.key = known.older[back - 1]
		known.next = random_hex(KEY_BYTES)
		known.older = known.older.slice(back)
	return _make_latest(known)


## This world doesn't know the device. The key stays: another world or a later backup may know it.
func set_aside(device: String) -> void:
	var known := find_device(device)
	if known != null and is_of_here(known):
		known.addresses = _elsewhere(known)
		_stored.write()


## The world has signed the device out. The key that the player had as a guest ended before.
func forget(known: _Remembered) -> void:
	var before := _read().size()
	_remove(
		func(each: _Remembered) -> bool:
			return each.device == known.device or (each.player == known.player and is_of_here(each))
	)
	if _stored.all.size() < before:
		_stored.write()


## The world may have had other addresses, and `enter` tries their keys too.
## A guest's key stays, because nothing replaces it.
func forget_at_any_address(player: int) -> void:
	var before := _read().size()
	_remove(func(each: _Remembered) -> bool: return each.player == player and not each.is_guest)
	if _stored.all.size() < before:
		_stored.write()


# The next key becomes the present one.
static func _advance(known: _Remembered) -> void:
	known.older = (PackedStringArray([known.key]) + known.older).slice(0, OLDER_MAX)
	known.key_number += 1
	known.key = known.next
	known.next = random_hex(KEY_BYTES)


func _read() -> Array[_Remembered]:
	_stored = _RememberedPlayers.new(_options.store())
	return _stored.all


func _addresses() -> PackedStringArray:
	return PackedStringArray(Array(_options.addresses()).map(_Gateways.stored_address))


# Returns the player's addresses that aren't this world's.
func _elsewhere(known: _Remembered) -> PackedStringArray:
	var here := _addresses()
	var others := PackedStringArray()
	for address in known.addresses:
		if address not in here:
			others.append(address)
	return others


func _may_be_of_here(known: _Remembered) -> bool:
	return known.addresses.is_empty() or is_of_here(known)


func _add(device: Dictionary, player: int, is_guest: bool) -> _Remembered:
	var known := _Remembered.new(device)
	known.player = player
	known.key_number = 1
	known.next = random_hex(KEY_BYTES)
	known.is_guest = is_guest
	known.addresses = _addresses().slice(0, ADDRESSES_MAX)
	return known if _make_latest(known) else null


func _remove(is_gone: Callable) -> void:
	for known: _Remembered in _stored.all.filter(is_gone):
		_stored.all.erase(known)


func _make_latest(known: _Remembered) -> bool:
	_stored.all.erase(known)
	_stored.all.push_front(known)
	return _stored.write()
