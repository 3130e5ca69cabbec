extends "res://tests/test_link.gd"
## Unpacks a page of tiles, or converts places to points and back.

const FetchedGrid := preload("res://addons/bluemarble/maps/fetched_grid.gd")
const TileLines := preload("res://addons/bluemarble/maps/tile_lines.gd")


func _parse(line: String) -> Variant:
	return BlueMarbleJson.parse(line)


func _answer(question: Variant) -> Variant:
	var fields := BlueMarbleJson.fields(question)
	return _unpacked(fields) if fields.has("page") else _converted(fields)


# Returns the tiles as digits, or null for a damaged page.
func _unpacked(question: Dictionary) -> Variant:
	var grid := FetchedGrid.new("", BlueMarbleJson.as_int(question.get("count")), 1)
	var page := grid.add(BlueMarbleJson.fields(question.get("page")))
	while page == FetchedGrid.BlueMarblePage.UNPACKING:
		page = grid.unpack()
	if page == FetchedGrid.BlueMarblePage.DAMAGED and grid.tiles.is_empty():
		return null
	return "".join(Array(grid.tiles))


func _converted(question: Dictionary) -> Array:
	var origin := BlueMarblePlace.from_json(question.get("origin"))
	var side := BlueMarbleJson.as_int(question.get("unitsPerTile"))
	var lines := TileLines.new(FetchedGrid.new("", 1, 1, true), origin, side)
	var answers := []
	for place: Variant in BlueMarbleJson.items(question.get("places")):
		var point := lines.point_of(BlueMarblePlace.from_json(place))
		var back := BlueMarblePlace.to_json(lines.place_of(point))
		answers.append({"place": back, "column": floori(point.x), "row": floori(point.y)})
	return answers
