extends RefCounted
## Answers the vectors of `edits.json`.

const Edits := preload("res://addons/bluemarble/edits.gd")


static func answer(command: Dictionary) -> Variant:
	return Edits.edited(command.get("value"), command.get("edits"))
