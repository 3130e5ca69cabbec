extends RefCounted
## One player whom this device remembers, with their keys.

const _Gateways := preload("gateways.gd")

## It's 0 before the world has let the guest in.
var player := 0
var device := ""
var key_number := -1
var key := ""
var next := ""
## The last key comes first.
var older := PackedStringArray()
var is_guest := false
## The gateways at which the key has worked. An old record has none.
var addresses := PackedStringArray()


func _init(json: Variant) -> void:
	var stored := BlueMarbleJson.fields(json)
	player = BlueMarbleJson.as_int(stored.get("player"))
	device = BlueMarbleJson.as_string(stored.get("device"))
	key_number = BlueMarbleJson.as_int(stored.get("keyNumber"), -1)
	key = BlueMarbleJson.as_string(stored.get("key"))
	next = BlueMarbleJson.as_string(stored.get("next"))
	is_guest = BlueMarbleJson.as_bool(stored.get("isGuest"))
	for each: Variant in BlueMarbleJson.items(stored.get("older")):
		older.append(BlueMarbleJson.as_string(each))
	for each: Variant in BlueMarbleJson.items(stored.get("addresses")):
		addresses.append(BlueMarbleJson.as_string(each))


func is_complete() -> bool:
	return key_number >= 0 and not (device.is_empty() or key.is_empty() or next.is_empty())


func is_dispensable() -> bool:
	var is_local := not addresses.is_empty() and Array(addresses).all(_Gateways.is_on_this_machine)
	return player == 0 or not is_guest or is_local


func to_proof() -> Dictionary:
	return {"device": device, "key": key, "keyNumber": key_number, "next": next}


func to_json() -> Dictionary:
	var rest := {"player": player, "isGuest": is_guest, "older": older, "addresses": addresses}
	return to_proof().merged(rest)
