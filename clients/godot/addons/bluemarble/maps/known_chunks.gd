extends RefCounted
## Keeps the chunks that the world has sent around the player, and says what each push has changed.
##
## `map_stay.gd` owns one. It ports `src/client/known-chunks.ts`.

const _ChunksChange := preload("chunks_change.gd")

const SIDE := 32
const STOPS_STEPS := 1
const STOPS_SIGHT := 2
const _SIDE_SHIFT := 5
const _TILES := SIDE * SIDE
const _SIDE_CHUNKS_MAX := 512
const _CODE_MAX := 0xffffffff

## Says that all chunks around the player have been here at some time.
var was_complete := false
## Describes each layer: its name, and its seen columns.
var layers: Array[Dictionary] = []

# A chunk has its planes in a row. Plane 0 has the stops, and each further one the codes of a layer.
var _chunks: Dictionary[Vector2i, PackedInt32Array] = {}
var _source := {}
var _map := 0
var _hash := ""
var _keep := Rect2i()


func belong_to(map: int, tiles_hash: String) -> bool:
	return _map == map and _hash == tiles_hash


## Returns the column and the row of each known chunk.
func all() -> Array[Vector2i]:
	return _chunks.keys()


## The tile must lie on the map. Returns -1 if its chunk is unknown.
func value_at(plane: int, x: int, y: int) -> int:
	var key := Vector2i(x >> _SIDE_SHIFT, y >> _SIDE_SHIFT)
	if not _chunks.has(key):
		return -1
	var codes := _chunks[key]
	var at := plane * _TILES + y % SIDE * SIDE + x % SIDE
	return codes[at] & _CODE_MAX if at < codes.size() else -1


## Takes the value of the push `position.chunks`. Returns null and changes nothing if it's damaged.
func heard(news: Dictionary) -> _ChunksChange:
	if not _is_valid(news):
		return null
	var change := _ChunksChange.new()
	# After a failover the source is the same. The player walks by the known chunks meanwhile.
	var source := BlueMarbleJson.fields(news.get("source"))
	change.has_other_source = news.get("source") != null and source != _source
	if change.has_other_source:
		_begin(source)
	if news.get("keep") != null:
		var edges := PackedInt32Array(BlueMarbleJson.items(news.get("keep")))
		_keep = Rect2i(edges[0], edges[1], edges[2] - edges[0] + 1, edges[3] - edges[1] + 1)
		for key in all():
			if not _is_kept(key):
				change.forgotten.append(key)
				_chunks.erase(key)
	for packed: Dictionary in BlueMarbleJson.items(news.get("chunks")):
		var key := Vector2i(
			BlueMarbleJson.as_int(packed.get("x")), BlueMarbleJson.as_int(packed.get("y"))
		)
		if _is_kept(key):
			_take(key, BlueMarbleJson.items(packed.get("planes")), change)
	was_complete = was_complete or (_keep.has_area() and _chunks.size() == _keep.get_area())
	return change


func forget() -> void:
	_begin({})


static func _is_valid(news: Dictionary) -> bool:
	var source: Variant = news.get("source")
	if source != null and not _is_list_of(BlueMarbleJson.fields(source).get("layers"), _is_layer):
		return false
	var keep: Variant = news.get("keep")
	if (
		keep != null
		and not (BlueMarbleJson.items(keep).size() == 4 and _is_list_of(keep, _is_coordinate))
	):
		return false
	return _is_list_of(news.get("chunks"), _is_chunk)


static func _is_list_of(value: Variant, fits: Callable) -> bool:
	return value is Array and BlueMarbleJson.items(value).all(fits)


static func _is_layer(layer: Variant) -> bool:
	var is_column := func(column: Variant) -> bool: return column is Dictionary
	return _is_list_of(BlueMarbleJson.fields(layer).get("columns"), is_column)


static func _is_chunk(value: Variant) -> bool:
	var chunk := BlueMarbleJson.fields(value)
	var has_key := _is_coordinate(chunk.get("x")) and _is_coordinate(chunk.get("y"))
	return has_key and _is_list_of(chunk.get("planes"), _is_plane)


static func _is_coordinate(value: Variant) -> bool:
	return BlueMarbleJson.is_count(value) and BlueMarbleJson.as_int(value) < _SIDE_CHUNKS_MAX


static func _is_plane(plane: Variant) -> bool:
	var tiles := 0
	for item: Variant in BlueMarbleJson.items(plane):
		if item == null:
			tiles += 1
			continue
		if not (item is int or item is float):
			return false
		var number: float = item
		if number != floorf(number) or number <= -_TILES or number > _CODE_MAX:
			return false
		tiles += maxi(1, -int(number))
	return plane is Array and tiles <= _TILES


# A null leaves a tile as it is, and -n repeats the item before it n times.
static func _unpack(packed: Array, codes: PackedInt32Array, first: int) -> void:
	var tile := first
	var code := -1
	for item: Variant in packed:
		var end := tile + 1
		if item == null:
			code = -1
		else:
			var number: float = item
			if number < 0.0:
				end = tile - int(number)
			else:
				code = int(number)
		if code >= 0:
			for at in range(tile, end):
				codes[at] = code
		tile = end


func _begin(source: Dictionary) -> void:
	_source = source
	_map = BlueMarbleJson.as_int(source.get("map"))
	_hash = BlueMarbleJson.as_string(source.get("hash"))
	_keep = Rect2i()
	_chunks.clear()
	layers.assign(BlueMarbleJson.items(source.get("layers")))
	was_complete = false


func _is_kept(key: Vector2i) -> bool:
	return _keep.has_area() and _keep.has_point(key)


func _take(key: Vector2i, planes: Array, change: _ChunksChange) -> void:
	var is_new := not _chunks.has(key)
	if is_new:
		var zeros := PackedInt32Array()
		zeros.resize(mini(planes.size(), layers.size() + 1) * _TILES)
		zeros.fill(0)
		_chunks[key] = zeros
		change.loaded.append(key)
	var before := _chunks[key]
	var codes := before.duplicate()
	for plane in planes.size():
		if plane * _TILES < codes.size():
			_unpack(BlueMarbleJson.items(planes[plane]), codes, plane * _TILES)
	_chunks[key] = codes
	if not is_new:
		change.changed.append_array(_differences(key, before, codes))


# Compares whole rows first, which the engine does much faster than a script.
static func _differences(
	key: Vector2i, before: PackedInt32Array, after: PackedInt32Array
) -> Array[Vector2i]:
	var tiles: Dictionary[Vector2i, bool] = {}
	for first in range(0, after.size(), SIDE):
		if before.slice(first, first + SIDE) == after.slice(first, first + SIDE):
			continue
		for x in SIDE:
			if before[first + x] != after[first + x]:
				tiles[key * SIDE + Vector2i(x, (first >> _SIDE_SHIFT) % SIDE)] = true
	return tiles.keys()
