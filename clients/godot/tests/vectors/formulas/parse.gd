extends RefCounted
## Reads one text frame as the session does.

const ServerFrame := preload("res://addons/bluemarble/session/server_frame.gd")
const Words := preload("../words.gd")


static func answer(command: Dictionary) -> Variant:
	var frame := ServerFrame.new(BlueMarbleJson.parse(BlueMarbleJson.as_string(command["text"])))
	match frame.kind:
		ServerFrame._Kind.PUSH:
			return {"push": frame.push, "value": frame.value}
		ServerFrame._Kind.ERROR:
			return {"error": frame.error}
		ServerFrame._Kind.DAMAGED:
			return null
	var fields := Words.outcome(frame.outcome).merged({"id": frame.id})
	if not frame.slip.is_empty():
		fields["slip"] = frame.slip
	if not frame.at_one.is_empty():
		fields["atOne"] = frame.at_one
	return fields
