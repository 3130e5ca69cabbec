extends RefCounted
## Answers the vectors of dead reckoning.

const Track := preload("res://addons/bluemarble/motion/track.gd")


static func answer(command: Dictionary) -> Variant:
	var after_ms := BlueMarbleJson.as_float(command.get("afterMs"))
	return BlueMarblePlace.to_json(track_in(command).at(after_ms))


static func track_in(command: Dictionary) -> Track:
	var place := Vector3i(_whole(command, "lat"), _whole(command, "lon"), _whole(command, "up"))
	var north := _whole(command, "north")
	var track := Track.new(place, _whole(command, "timeMs"), north, _whole(command, "east"))
	track.rise = _whole(command, "rise")
	track.rise_cm = BlueMarbleJson.as_int(command.get("riseCm"), Track.ENDLESS_RISE)
	return track


static func _whole(command: Dictionary, field: String) -> int:
	return BlueMarbleJson.as_int(command.get(field))
