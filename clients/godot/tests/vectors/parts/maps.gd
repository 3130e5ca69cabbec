extends "../part.gd"
## The game's steps on tiles and levels, and what it reads of maps and layers.

## A report shows only this corner of a larger map.
const ROWS_SIDE_MAX: int = 64


func _listen() -> void:
	_client.position.map_changed.connect(_on_map)
	_client.position.tiles_changed.connect(_on_tiles)


func _do_appear(_command: Dictionary) -> void:
	_settle("appear", await _client.position.enter_map())


func _do_stride(command: Dictionary) -> void:
	_client.position.walk(Words.vector2(command), Words.number(command, "ms") / 1000.0)


## A refused step prints an error, which the test turns into the event.
func _do_step(command: Dictionary) -> void:
	if command.has("z"):
		_client.position.move_on_level(Words.vector3(command))
	else:
		_client.position.move_to(Words.vector2(command))


func _do_dash(command: Dictionary) -> void:
	var metres: float = Words.number(command, "metres")
	var seconds: float = Words.number(command, "ms") / 1000.0
	var has_dashed: bool = _client.position.dash(Words.vector2(command), metres, seconds)
	_events.append({"dashed": has_dashed})


func _do_boost(command: Dictionary) -> void:
	_client.position.boost(Words.number(command, "factor"))


func _do_read(command: Dictionary) -> void:
	var map: BlueMarbleMap = _client.position.map
	var point: Vector2 = Words.vector2(command)
	var event: Dictionary = {
		"read": command["name"],
		"isFree": map.is_free(point),
		"isSeen": map.can_see(point + Vector2.LEFT, point),
		"isClear": map.can_see(point + Vector2.LEFT, point + Vector2.RIGHT),
	}
	var layer: BlueMarbleLayer = _client.position.layer(Words.text(command, "name"))
	var tile: BlueMarbleLayerTile = layer.tile_at(point)
	if Words.flag(command, "typed"):
		event["tile"] = _typed("land_at", point)
	elif tile != null:
		event["tile"] = {
			"kind": tile.word("kind"), "isLit": tile.flag("isLit"), "depth": tile.integer("depth")
		}
	_events.append(event)


func _on_map(map: BlueMarbleMap) -> void:
	var event: Dictionary = {
		"map": map.name,
		"id": map.id,
		"isInstance": map.is_instance,
		"speed": map.speed,
		"areas": _areas(map.areas),
	}
	if map.is_level:
		event["movement"] = Words.word(BlueMarbleMap.Movement, map.movement)
		var body: Dictionary = {}
		for field: String in ["radius", "height", "step", "slope", "jump", "gravity"]:
			body[field] = map.body.get(field)
		event["body"] = body
	else:
		event["rows"] = _rows(map)
	_events.append(event)


func _on_tiles(loaded: Array[Rect2i], changed: Array[Vector2i], forgotten: Array[Rect2i]) -> void:
	var tiles: Array[Dictionary] = []
	for tile: Vector2i in changed:
		tiles.append({"x": tile.x, "y": tile.y})
	_events.append(
		{"tiles": true, "loaded": _areas(loaded), "changed": tiles, "forgotten": _areas(forgotten)}
	)


func _areas(areas: Array[Rect2i]) -> Array[Dictionary]:
	var listed: Array[Dictionary] = []
	for area: Rect2i in areas:
		var corner: Vector2i = area.position
		listed.append({"x": corner.x, "y": corner.y, "width": area.size.x, "height": area.size.y})
	return listed


func _rows(map: BlueMarbleMap) -> Array[String]:
	var rows: Array[String] = []
	for y: int in mini(map.height, ROWS_SIDE_MAX):
		var row: String = ""
		for x: int in mini(map.width, ROWS_SIDE_MAX):
			row += Words.TILE_LETTERS[map.tile_at(Vector2(x + 0.5, y + 0.5))]
		rows.append(row)
	return rows
