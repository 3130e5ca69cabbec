extends Node
## Uses the client as a game does, against a test's gateway. Each method returns what the game saw.

var gateway := ""

var _seen: Array[String] = []


func aim(url: String) -> void:
	gateway = url


func while_paused() -> Array:
	var client := await _entered()
	get_tree().paused = true
	Engine.time_scale = 0
	client.deadline_ms = 200
	_note(await client.call_world("probe.silent"))
	client.deadline_ms = 60000
	client.on("probe.rung").connect(func(value: Variant) -> void: _seen.append(str(value)))
	_note(await client.call_world("probe.ring"))
	get_tree().paused = false
	Engine.time_scale = 1
	return _end(client)


## The game makes a command, loses its client in this way, and then makes another one.
func losing(way: String) -> Array:
	var scene := Node.new()
	add_child(scene)
	var client := await _entered(scene)
	var label := Node.new()
	scene.add_child(label)
	_call_twice(client, label)
	match way:
		"close":
			client.close()
		"free":
			client.free()
		"queue_free":
			scene.queue_free()
		"remove":
			remove_child(scene)
	while _seen.size() < 3:
		await get_tree().process_frame
	return _end(null if way == "queue_free" else scene)


## The game calls a part of a client that gets no frames any more.
func calling_late(way: String) -> Array:
	var client := await _entered()
	var account := client.account
	var hero := _client(self)
	hero.play(client, 2)
	client.pumps_itself = false
	client.close()
	if way != "closed":
		client.queue_free()
		await get_tree().process_frame
		await get_tree().process_frame
	var ask := func() -> void:
		if way == "character":
			_note(await hero.log_out(true))
		else:
			_note(await account.proofs())
	ask.call()
	for _frame in 5:
		await get_tree().process_frame
	var seen := _end(hero).duplicate()
	_end(client if way == "closed" else null)
	return seen


## A listener ends the client while a later answer waits in the same pump.
func ended_by_listener(way: String) -> Array:
	var scene := Node.new()
	add_child(scene)
	var client := await _entered(scene)
	var end: Callable = client.close if way == "close" else scene.free
	client.on("probe.rung").connect(end.unbind(1))
	_call_twice(client, self)
	await client.call_world("probe.ring")
	while _seen.size() < 3:
		await get_tree().process_frame
	return _end(scene if way == "close" else null)


func extended(calls_super: bool) -> Array:
	var client: BlueMarbleClient = Polite.new(gateway) if calls_super else Forgetful.new(gateway)
	add_child(client)
	if client.account == null or client.position == null:
		return ["has no parts"]
	client.device = BlueMarbleDeviceStore.new()
	_note(await client.enter())
	return _end(client)


## A guest's gateway says this before it has heard a log-in. Returns the first call that it gets,
## and whether the device still has the guest.
func greeted(text: String) -> Array:
	var client := await _entered()
	var key: String = BlueMarbleJson.at(BlueMarbleJson.parse(str(client.device.read())), "key")
	var socket := Greeting.new(text)
	client.open_socket = func(_url: String) -> BlueMarbleSocket: return socket
	client.enter()
	while socket.first_call.is_empty():
		await get_tree().process_frame
	_seen.assign([socket.first_call, "has key" if key in str(client.device.read()) else "lost key"])
	return _end(client)


## Returns the account's state after another player has logged out of a client that never played.
func after_refused_play() -> Array:
	var client := await _entered()
	var other := await _entered()
	var options := BlueMarbleEnterOptions.new()
	options.realm = "x".repeat(65)
	_note(await other.play(client, 2, options))
	await other.enter()
	await other.log_out(true)
	_seen.append(BlueMarbleClient.State.find_key(client.state))
	other.queue_free()
	return _end(client)


func moved() -> Array:
	var client := await _entered()
	client.reparent(get_parent())
	await get_tree().process_frame
	_note(await client.call_world("probe.ring"))
	return _end(client)


## Returns whether frames passed during a loop of calls that are refused at once.
func loop_of_refusals(is_closed: bool) -> Array:
	var client := _client(self)
	if is_closed:
		client.close()
	var before := Engine.get_process_frames()
	for _round in 5:
		_note(await client.call_world("probe.ring"))
	return [Engine.get_process_frames() - before >= 4, _end(client).back()]


func canceled() -> Array:
	var client := await _entered()
	var options := BlueMarbleCallOptions.new()
	options.cancel = BlueMarbleCancel.new()
	options.cancel.cancel.call_deferred()
	_note(await client.call_world("probe.silent", null, options))
	_note(await client.call_world("probe.silent", null, options))
	return _end(client)


func woken() -> Array:
	var client := await _entered()
	client.notification(NOTIFICATION_APPLICATION_RESUMED)
	client.pump()
	_note(await client.call_world("probe.ring"))
	return _end(client)


func entering(settings: Dictionary) -> Array:
	var client := _client(self)
	for setting: String in settings:
		client.set(setting, settings[setting])
	var outcome := await client.enter()
	_note(outcome)
	_seen.append(outcome.field if outcome.has_field else str(client.player))
	return _end(client)


func with_broken_store(can_read: bool) -> Array:
	var client := _client(self)
	var store := BrokenStore.new()
	store.can_read = can_read
	client.device = store
	_seen.append(str(await client.enter()))
	_seen.append("%d writes" % store.writes)
	return _end(client)


func _client(parent: Node) -> BlueMarbleClient:
	var client := BlueMarbleClient.new()
	client.gateways = [gateway]
	client.deadline_ms = 60000
	parent.add_child(client)
	return client


func _entered(parent: Node = self) -> BlueMarbleClient:
	var client := _client(parent)
	client.device = BlueMarbleDeviceStore.new()
	await client.enter()
	return client


func _call_twice(client: BlueMarbleClient, label: Node) -> void:
	_note(await client.call_world("probe.silent"))
	_seen.append("label is there" if is_instance_valid(label) else "label is freed")
	_note(await client.call_world("probe.silent"))


func _note(outcome: BlueMarbleOutcome) -> void:
	var kind: String = BlueMarbleOutcome.Kind.find_key(outcome.kind)
	_seen.append((kind.to_lower() + " " + outcome.reason).strip_edges())


func _end(node: Node) -> Array:
	if node != null:
		node.queue_free()
	var seen := _seen
	_seen = []
	return seen


class BrokenStore:
	extends BlueMarbleDeviceStore

	var can_read := false
	var writes := 0

	func read() -> Variant:
		error = "locked"
		if can_read:
			return ""
		return null

	func write(_next: String) -> bool:
		writes += 1
		error = "full"
		return false


class Forgetful:
	extends BlueMarbleClient

	func _init(url: String) -> void:
		gateways.append(url)


class Polite:
	extends BlueMarbleClient

	func _init(url: String) -> void:
		super()
		gateways = [url]


class Greeting:
	extends BlueMarbleSocket

	var first_call := ""
	var _unread: Array[BlueMarbleSocket.Message] = []

	func _init(text: String) -> void:
		_unread = [Message.new(Kind.OPENED), Message.new(Kind.TEXT, text.to_utf8_buffer())]

	func send_text(text: String) -> void:
		if first_call.is_empty():
			first_call = BlueMarbleJson.at(BlueMarbleJson.parse(text), "call")

	func receive() -> BlueMarbleSocket.Message:
		if _unread.is_empty() and first_call.is_empty():
			_unread = [Message.new(Kind.OPENED)]
			return null
		return _unread.pop_front()
