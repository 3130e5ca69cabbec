extends RefCounted
## Answers the vectors of `tile-lines.json`.

const FetchedGrid := preload("res://addons/bluemarble/maps/fetched_grid.gd")
const TileLines := preload("res://addons/bluemarble/maps/tile_lines.gd")


static func answer(command: Dictionary) -> Variant:
	var rows := PackedStringArray(BlueMarbleJson.items(command.get("rows")))
	var edges := BlueMarbleJson.items(command.get("edges"))
	var grid := FetchedGrid.new("", rows[0].length(), rows.size(), false, "edges" if edges else "")
	for letter in "".join(rows):
		grid.tiles.append(".~#".find(letter))
	for sides: int in edges:
		grid.edges.append_array([sides & 3, sides >> 2 & 3, sides >> 4 & 3, sides >> 6])
	var origin := BlueMarblePlace.from_json(command.get("origin"))
	var lines := TileLines.new(grid, origin, BlueMarbleJson.as_int(command.get("unitsPerTile")))
	for tile: int in BlueMarbleJson.items(command.get("closed")):
		lines.closed[tile] = true
	var from := BlueMarblePlace.from_json(command.get("from"))
	var to := BlueMarblePlace.from_json(command.get("to"))
	return {
		"canStep": lines.can_step(from, to),
		"canSee": lines.can_see(from, to),
		"reach": BlueMarblePlace.to_json(lines.reach(from, to)),
		"slide": BlueMarblePlace.to_json(lines.slide(from, to)),
	}
