extends "../part.gd"
## The game's live queries.

var _watches: Dictionary[String, BlueMarbleWatch] = {}


func _do_watch(command: Dictionary) -> void:
	var label: String = Words.text(command, "as")
	_watches[label] = _client.watch(Words.text(command, "call"), command.get("args"), null)
	_watches[label].updated.connect(_on_result.bind(label))


func _do_unwatch(command: Dictionary) -> void:
	_watches[Words.text(command, "as")].stop()


func _do_sync(command: Dictionary) -> void:
	var is_synced: bool = await _client.synced(await _call(command))
	_events.append({"synced": Words.text(command, "as"), "is": is_synced})


func _on_result(shown: BlueMarbleOutcome, label: String) -> void:
	var copy: Dictionary = bytes_to_var(var_to_bytes(Words.outcome(shown)))
	_events.append(copy.merged({"result": label}))
	# Games mark the rows that they get. That must not change later results.
	for row: Variant in BlueMarbleJson.items(shown.json):
		BlueMarbleJson.fields(row)["isDrawn"] = true
