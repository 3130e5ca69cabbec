extends RefCounted
## Says what one push of chunks has changed.
##
## `known_chunks.gd` makes it. `loaded` and `forgotten` name chunks, and `changed` names tiles.

var loaded: Array[Vector2i] = []
var changed: Array[Vector2i] = []
var forgotten: Array[Vector2i] = []
var has_other_source := false


func is_empty() -> bool:
	return loaded.is_empty() and changed.is_empty() and forgotten.is_empty()
