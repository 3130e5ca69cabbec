extends RefCounted
## Answers the vectors of `level-points.json`.

const FetchedGrid := preload("res://addons/bluemarble/maps/fetched_grid.gd")
const TileLines := preload("res://addons/bluemarble/maps/tile_lines.gd")
const Words := preload("../words.gd")


static func answer(command: Dictionary) -> Variant:
	var origin := BlueMarblePlace.from_json(command.get("origin"))
	var no_tiles := FetchedGrid.new("", 1, 1, true)
	var lines := TileLines.new(no_tiles, origin, BlueMarbleMap.LEVEL_UNITS_PER_METRE)
	var level := BlueMarbleMap.new({"body": {}}, lines, {})
	var place := level.place_on_level(Words.vector3(BlueMarbleJson.fields(command.get("point"))))
	return {
		"place": BlueMarblePlace.to_json(place), "point": Words.xyz(level.level_point_of(place))
	}
