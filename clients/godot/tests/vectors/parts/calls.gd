extends "../part.gd"
## The game's calls, and what it hears of pushes, the door and lost regions.


func _listen() -> void:
	_client.on("trade.received").connect(_on_trade)
	_client.door_changed.connect(_on_door)
	_client.region_lost.connect(_on_lost)


func _do_call(command: Dictionary) -> void:
	_settle(Words.text(command, "as"), await _call(command))


func _do_close(_command: Dictionary) -> void:
	_client.close()


func _on_trade(value: Variant) -> void:
	_events.append({"push": "trade.received", "value": value})


func _on_door(door: BlueMarbleDoor) -> void:
	var event: Dictionary = {
		"door": true,
		"lowestVersion": Words.unless(door.lowest_version, ""),
		"refusal": Words.unless(Words.word(BlueMarbleDoor.Refusal, door.refusal), "none"),
		"ban": _shown(door.ban),
		"mute": _shown(door.mute),
	}
	if door.announcement != null:
		event["announcement"] = door.announcement.text
	if door.maintenance != null:
		event["maintenance"] = door.maintenance.text
		event["expectedEndMs"] = Words.unless(door.maintenance.expected_end_ms, 0)
	_events.append(event)


func _on_lost(lost: BlueMarbleRegionLost) -> void:
	_events.append({"lost": lost.region, "epoch": lost.epoch, "from": lost.from, "to": lost.to})


func _shown(sanction: BlueMarbleDoor.Sanction) -> Variant:
	if sanction == null:
		return null
	return {
		"reason": Words.unless(sanction.reason, ""),
		"untilMs": Words.unless(sanction.until_ms, 0),
		"canAppeal": sanction.can_appeal,
		"number": sanction.number,
	}
