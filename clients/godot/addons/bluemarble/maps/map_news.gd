extends RefCounted
## Checks and reads the value of the push `position.map`.
##
## `map_stay.gd` calls it.

const _FetchedGrid := preload("fetched_grid.gd")

const _SIDE_TILES_MAX := 2048
const _BLANK_SIDE_TILES_MAX := 16384
# No world allows this. A far higher speed would split a frame's walk into endless parts.
const _METRES_PER_SECOND_MAX := 1000.0


static func is_valid(news: Dictionary) -> bool:
	var speed := BlueMarbleJson.as_float(news.get("speed"))
	var has_speed := speed >= 0.0 and speed <= _METRES_PER_SECOND_MAX
	if news.get("name") is not String or not has_speed or news.get("origin") == null:
		return false
	if names_level(news):
		return news.get("place") == null or BlueMarblePlace.from_json(news.get("place")).z != 0
	return (
		news.get("hash") is String
		and _is_side(news, "width")
		and _is_side(news, "height")
		and units_per_tile(news) > 0
		and BlueMarbleJson.as_float(news.get("metresPerTile")) > 0.0
	)


static func names_level(news: Dictionary) -> bool:
	return news.get("body") is Dictionary


## Whether the push is about this map, if the tiles are the same.
static func names(news: Dictionary, map: BlueMarbleMap) -> bool:
	return (
		map.id == BlueMarbleJson.as_int(news.get("id"))
		and map.origin == BlueMarblePlace.from_json(news.get("origin"))
		and map.has_layers() == has_layers(news)
	)


static func has_layers(news: Dictionary) -> bool:
	return not names_level(news) and BlueMarbleJson.as_bool(news.get("hasLayers"))


static func units_per_tile(news: Dictionary) -> int:
	if names_level(news):
		return BlueMarbleMap.LEVEL_UNITS_PER_METRE
	return BlueMarbleJson.as_int(news.get("unitsPerTile"))


static func empty_grid(news: Dictionary) -> _FetchedGrid:
	return _FetchedGrid.new(
		BlueMarbleJson.as_string(news.get("hash")),
		BlueMarbleJson.as_int(news.get("width")),
		BlueMarbleJson.as_int(news.get("height")),
		BlueMarbleJson.as_bool(news.get("isBlank")),
		BlueMarbleJson.as_string(news.get("edgesHash"))
	)


static func _is_side(news: Dictionary, side: String) -> bool:
	var tiles := BlueMarbleJson.as_int(news.get(side))
	var is_blank := BlueMarbleJson.as_bool(news.get("isBlank"))
	return tiles >= 1 and tiles <= (_BLANK_SIDE_TILES_MAX if is_blank else _SIDE_TILES_MAX)
