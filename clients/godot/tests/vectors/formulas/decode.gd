extends RefCounted
## Reads a binary frame from a gateway.

const MotionFrames := preload("res://addons/bluemarble/motion/motion_frames.gd")
const ThingsFrame := preload("res://addons/bluemarble/motion/things_frame.gd")
const TickFrame := preload("res://addons/bluemarble/motion/tick_frame.gd")
const Track := preload("res://addons/bluemarble/motion/track.gd")
const Words := preload("../words.gd")


static func answer(command: Dictionary) -> Variant:
	var bytes := BlueMarbleJson.as_string(command.get("hex")).hex_decode()
	var tick := TickFrame.new()
	if tick.read(bytes):
		return _tick(tick)
	var things := ThingsFrame.new()
	if things.read(bytes):
		return _things(things)
	var correction := MotionFrames.read_correction(bytes)
	if correction == null:
		return null
	return (
		BlueMarblePlace
		. to_json(correction.place)
		. merged(
			{
				"kind": "correction",
				"sequence": correction.sequence,
				"reason": Words.word(BlueMarbleCorrection.Reason, correction.reason),
			}
		)
	)


static func _tick(frame: TickFrame) -> Dictionary:
	var avatars := []
	for index in frame.count:
		avatars.append(
			_track(frame.track_at(index, 0.0)).merged({"player": frame.player_at(index)})
		)
	return {"kind": "tick", "timeMs": frame.time_ms, "avatars": avatars}


static func _things(frame: ThingsFrame) -> Dictionary:
	var things := []
	for index in frame.count:
		var track := frame.track_at(index, 0.0)
		var more := {
			"thing": frame.number_at(index), "up": frame.up_at(index), "lastsMs": track.lasts_ms
		}
		things.append(_track(track).merged(more, true))
	return {
		"kind": "things",
		"timeMs": frame.time_ms,
		"isAll": frame.is_all,
		"isMore": frame.is_more,
		"things": things,
		"rows": frame.rows.values(),
		"gone": frame.gone,
	}


static func _track(track: Track) -> Dictionary:
	var fields := BlueMarblePlace.to_json(track.place).merged(
		{"north": track.north, "east": track.east}
	)
	if track.place.z != 0:
		fields["rise"] = track.rise
	if track.rise_cm != Track.ENDLESS_RISE:
		fields["riseCm"] = track.rise_cm
	return fields
