extends "res://tests/test_link.gd"
## The base of a script whose methods are a test's steps. A question lists a name and arguments.

const PASSWORD := "long enough"

var _gateway := OS.get_cmdline_user_args()[0]


func _parse(line: String) -> Variant:
	return BlueMarbleJson.parse(line)


func _answer(question: Variant) -> Variant:
	var words := BlueMarbleJson.items(question)
	return await callv(BlueMarbleJson.as_string(words[0]), words.slice(1))


func _new_client(device := BlueMarbleDeviceStore.new()) -> BlueMarbleClient:
	var client := BlueMarbleClient.new()
	client.gateways = [_gateway]
	client.device = device
	client.deadline_ms = 120000
	add_child(client)
	return client


func _entered(player_name: String, options: BlueMarbleEnterOptions = null) -> BlueMarbleClient:
	var client := _new_client()
	_must(await client.enter_by_password(player_name, PASSWORD, options))
	return client


# The test's own patience limits this wait.
func _until(holds: Callable) -> void:
	while not holds.call():
		await get_tree().process_frame


func _must(outcome: BlueMarbleOutcome) -> void:
	if not outcome.is_done:
		push_error("A call ended as %s." % outcome)


func _refusal(result: BlueMarbleAccount.Result) -> String:
	return BlueMarbleAccount.Refusal.find_key(result.refusal)
