extends RefCounted
## Answers the vectors of `list-patches.json`.

const Edits := preload("res://addons/bluemarble/edits.gd")


static func answer(command: Dictionary) -> Variant:
	return Edits.patched(command.get("rows"), command.get("gone"), command.get("put"))
