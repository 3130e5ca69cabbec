extends RefCounted
## Says when each tick was made, by the client's clock.

const RemoteClock := preload("res://addons/bluemarble/motion/remote_clock.gd")


static func answer(command: Dictionary) -> Variant:
	var clock := RemoteClock.new()
	var times := []
	for tick: Variant in BlueMarbleJson.items(command.get("ticks")):
		var stamp_ms := BlueMarbleJson.as_int(BlueMarbleJson.at(tick, 0))
		times.append(clock.local_ms(stamp_ms, BlueMarbleJson.as_float(BlueMarbleJson.at(tick, 1))))
	return times
