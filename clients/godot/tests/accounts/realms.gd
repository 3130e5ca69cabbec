extends "steps.gd"
## Realms in `test/support/door-world.ts`, for test/processes/godot/accounts.test.ts.

var _eve: BlueMarbleClient
var _places: Array[int] = []


## A young gateway may not have heard from every realm, and a busy machine may miss a ping.
func list_until_pinged() -> Array:
	var client := _new_client()
	var listed := await client.realms()
	while listed.value.any(func(each: BlueMarbleAccount.Realm) -> bool: return each.ping_ms < 0):
		listed = await client.realms()
	return Array(listed.value.map(func(each: BlueMarbleAccount.Realm) -> String: return each.name))


func travel() -> Dictionary:
	var ann := await _entered("ann", _in_eu())
	_must(await ann.position.enter_map())
	_must(await ann.call_world("field.plant"))
	var flags := ann.watch("field.count", null, self)
	await _until(func() -> bool: return flags.outcome != null and flags.outcome.json == 1)
	var seen := {"from": ann.realm, "mars": _refusal(await ann.travel("mars"))}
	_must(await ann.travel("asia"))
	seen["to"] = ann.realm
	_must(await ann.call_world("field.plant"))
	_must(await ann.call_world("field.plant"))
	await _until(func() -> bool: return flags.outcome.json == 2)
	var cancel := BlueMarbleCancel.new()
	cancel.cancel.call_deferred()
	seen["canceled"] = BlueMarbleOutcome.Kind.find_key((await ann.travel("eu", cancel)).kind)
	await _until(func() -> bool: return ann.realm == "eu")
	return seen


func queue() -> Array:
	_eve = _new_client()
	var is_full := func(each: BlueMarbleAccount.Realm) -> bool: return each.is_full
	while not (await _eve.realms()).value.any(is_full):
		pass
	_eve.queued.connect(_places.append)
	_eve.enter_by_password("eve", PASSWORD, _in_eu())
	await _until(func() -> bool: return not _places.is_empty())
	return [_places[0], _eve.place_in_line]


func leave_queue() -> Array:
	await _until(func() -> bool: return _eve.state == BlueMarbleClient.State.READY)
	return [_eve.realm, _eve.place_in_line]


func _in_eu() -> BlueMarbleEnterOptions:
	var options := BlueMarbleEnterOptions.new()
	options.realm = "eu"
	return options
