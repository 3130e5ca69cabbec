extends "steps.gd"
## Accounts, characters and the owners of watches, for test/processes/godot/accounts.test.ts.

var _mailed: BlueMarbleClient


func sign_up_and_log_out() -> Dictionary:
	var device := BlueMarbleDeviceStore.new()
	var first := _new_client(device)
	var guest := await first.enter()
	var seen := {"wasGuest": guest.is_guest, "guestLogOut": _refusal(await first.log_out())}
	first.free()
	var client := _new_client(device)
	var signed := await client.sign_up("gil", PASSWORD)
	seen["isSamePlayer"] = signed.player == guest.player
	seen["hasToken"] = BlueMarbleJson.at(signed.json, "token") != null
	var proofs := await client.account.proofs()
	seen["proofs"] = [proofs.name, proofs.devices.size(), proofs.devices[0].is_this]
	seen["again"] = _refusal(await _new_client().sign_up("gil", PASSWORD))
	seen["wrong"] = _refusal(await _new_client().log_in("gil", "something else"))
	seen["ticket"] = _refusal(await _new_client().enter_by_ticket("nobody", "a ticket"))
	seen["code"] = _refusal(await _new_client().enter_by_code("AAAA-BBBB", PASSWORD))
	var stored := client.stored_session
	_must(await client.log_out())
	# The gateway hears of the log-out a moment after its answer.
	var resumed := await _new_client().resume(stored)
	while resumed.is_done:
		resumed = await _new_client().resume(stored)
	seen["resumed"] = _refusal(resumed)
	seen["isForgotten"] = (await client.enter()).player != guest.player
	return seen


## Returns the details of a call before the log-in, and of a log-in that a second one has ended.
func call_early_and_enter_twice() -> Array:
	var client := _new_client()
	var details := [(await client.call_world("holdings.mine")).detail]
	var enter_first := func() -> void: details.append((await client.enter()).detail)
	enter_first.call()
	_must(await client.enter())
	return details


func link_and_unlink() -> Dictionary:
	var device := BlueMarbleDeviceStore.new()
	var client := _new_client(device)
	var guest := (await client.enter()).player
	_must(await client.account.link_ticket("club", "lin's"))
	var seen := {"isGuest": client.account.is_guest}
	var issuer := (await client.account.proofs()).issuers[0]
	seen["onlyService"] = _refusal(await client.account.unlink(issuer))
	_must(await client.account.link("lin", PASSWORD))
	client.close()
	var options := BlueMarbleEnterOptions.new()
	options.remember = true
	var second := _new_client()
	var players := [(await _new_client(device).enter()).player]
	players.append((await second.enter_by_ticket("club", "lin's", "", options)).player)
	_must(await second.account.unlink(issuer))
	for each in (await second.account.proofs()).devices:
		if not each.is_this:
			_must(await second.account.end_device(each.number))
	var left := await second.account.proofs()
	seen["left"] = [left.name, left.issuers.size(), left.devices.size()]
	seen["endedDevice"] = _refusal(await _new_client(device).enter())
	seen["isSamePlayer"] = players == [guest, guest]
	seen["gold"] = BlueMarbleJson.at((await second.call_world("holdings.mine")).json, "gold")
	return seen


func enter_by_code(code: String) -> Array:
	var client := _new_client()
	_must(await client.enter_by_code(code, "another horse"))
	var player_name := (await client.account.proofs()).name
	return [player_name, _refusal(await _new_client().log_in(player_name, "another horse"))]


## Returns each outcome's reason, and the states that the client has had meanwhile.
func send_odd_arguments() -> Array:
	var client := await _entered("otto")
	var seen := []
	client.state_changed.connect(func(state: int) -> void: seen.append(state))
	var deep: Variant = BlueMarbleJson.parse("[".repeat(199) + "]".repeat(199))
	for args: Variant in [5, "text", [], {"to": deep}, {"to": 1e300}]:
		seen.append((await client.call_world("trade.give", args)).reason)
	for query: String in ["", "x".repeat(300), "bell.ring"]:
		var shown: BlueMarbleOutcome = await client.watch(query, null, null).updated
		seen.append(shown.reason)
	return seen


func play_characters() -> Dictionary:
	var client := await _entered("cora")
	var hero := _new_client()
	var second := (await client.account.create_character()).player
	var seen := {
		"own": _refusal(await client.play(client, second)),
		"stranger": _refusal(await hero.play(await _entered("dan"), second)),
		"plays": (await hero.play(client, second)).player == second,
	}
	var before := hero.stored_session
	_must(await client.account.change_password(PASSWORD, "another horse"))
	await _until(func() -> bool: return _is_ready(hero) and hero.stored_session != before)
	seen["gold"] = BlueMarbleJson.at((await hero.call_world("holdings.mine")).json, "gold")
	_must(await client.account.delete_character(second))
	await _until(func() -> bool: return hero.state == BlueMarbleClient.State.LOGGED_OUT)
	var left := await client.account.characters()
	seen["left"] = [left.players.size(), left.free_slots, left.next_slot_at_ms > 0]
	_must(await hero.play(client, (await client.account.create_character()).player))
	_must(await hero.log_out())
	seen["areLoggedOut"] = [client.player == 0, hero.player == 0]
	return seen


func browser_log_in(gateway: String) -> Array:
	var log_in := BlueMarbleBrowserLogIn.new(gateway, "my steam", "http://127.0.0.1:9/?a=b")
	return [log_in.address, log_in.nonce]


func ask_for_code(email: String) -> String:
	_mailed = _new_client()
	return _refusal(await _mailed.send_code(email, BlueMarbleAccount.CodePurpose.VERIFY))


func sign_up_by_email(email: String, code: String) -> Array:
	var signed := await _mailed.sign_up_by_email(email, code, PASSWORD)
	_must(signed)
	var proofs := await _mailed.account.proofs()
	var again := await _new_client().log_in_by_email(email, PASSWORD)
	return [proofs.email, again.player == signed.player]


## Returns the last count that each kind of owner has heard, and whether its watch is active.
func watch_with_owners() -> Dictionary:
	var client := await _entered("wendy")
	var heard := {}
	var owners: Dictionary[String, Node] = {}
	var watches: Dictionary[String, BlueMarbleWatch] = {}
	for kind: String in [
		"kept", "reparented", "removed", "freed", "queued", "stopped", "addedLater"
	]:
		owners[kind] = Node.new()
		if kind != "addedLater":
			add_child(owners[kind])
		watches[kind] = client.watch("bell.rings", null, owners[kind])
		watches[kind].updated.connect(
			func(shown: BlueMarbleOutcome) -> void: heard[kind] = shown.json
		)
	await _until(func() -> bool: return heard.size() == owners.size())
	owners["reparented"].reparent(owners["kept"])
	remove_child(owners["removed"])
	owners["freed"].free()
	owners["queued"].queue_free()
	watches["stopped"].stop()
	add_child(owners["addedLater"])
	var seen := {"isSynced": await client.synced(await client.call_world("bell.ring"))}
	add_child(owners["removed"])
	for kind in watches:
		seen[kind] = [heard[kind], watches[kind].is_active]
	_must(await client.log_out())
	seen["keepsResult"] = watches["kept"].outcome != null
	var weak: WeakRef = weakref(watches["kept"])
	var parts: Array[WeakRef] = [weak, weakref(client._watches), weakref(client._session)]
	watches.clear()
	client.free()
	await get_tree().process_frame
	seen["leaks"] = parts.filter(func(part: WeakRef) -> bool: return part.get_ref() != null).size()
	return seen


func _is_ready(client: BlueMarbleClient) -> bool:
	return client.state == BlueMarbleClient.State.READY
