extends RefCounted
## Writes an update's bytes.

const MotionFrames := preload("res://addons/bluemarble/motion/motion_frames.gd")
const Reckon := preload("reckon.gd")


static func answer(command: Dictionary) -> Variant:
	var sequence := BlueMarbleJson.as_int(command.get("sequence"))
	return MotionFrames.update(sequence, Reckon.track_in(command)).hex_encode()
