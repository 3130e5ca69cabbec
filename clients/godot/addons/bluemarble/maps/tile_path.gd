extends RefCounted
## Searches a way over a map's tiles by A* (Hart, Nilsson and Raphael 1968).
##
## `route.gd` calls it. It asks the map about each step, so walls, doors, layers and one-way edges
## all count. Godot's `AStarGrid2D` knows no edges, and needs a copy of the whole map.

## A search gives up after so many tiles, so that a click on an island doesn't freeze the game.
const TILES_MAX := 4096
const _SIDES: Array[Vector2i] = [Vector2i.RIGHT, Vector2i.DOWN, Vector2i.LEFT, Vector2i.UP]
# An entry of the queue has three numbers of so many bits: the estimate, the rest and the visit.
const _BITS := 20


## Returns the middles of the tiles from the goal back to the start, or none if there is no way.
static func between(map: BlueMarbleMap, from: Vector3i, to: Vector3i) -> Array[Vector3i]:
	var goal := _tile_of(map, to)
	if not map.is_free(Vector2(goal) + Vector2(0.5, 0.5)):
		return []
	var visits: Array[Vector2i] = [_tile_of(map, from)]
	# For each tile: the tile before it, and the steps from the start.
	var ways: Dictionary[Vector2i, Vector3i] = {visits[0]: Vector3i.ZERO}
	# The entries are negated, so that the best one is the last.
	var queue := PackedInt64Array([0])
	while not queue.is_empty() and ways.size() <= TILES_MAX:
		var tile := visits[-queue[-1] % (1 << _BITS)]
		queue.remove_at(queue.size() - 1)
		if tile == goal:
			return _back_from(map, goal, ways)
		var steps := ways[tile].z + 1
		var middle := _middle_of(map, tile)
		for side in _SIDES:
			var next := tile + side
			if ways.has(next) and ways[next].z <= steps:
				continue
			if not map.can_step_between(middle, _middle_of(map, next)):
				continue
			var rest := absi(goal.x - next.x) + absi(goal.y - next.y)
			var entry := -(((steps + rest) << (2 * _BITS)) + (rest << _BITS) + visits.size())
			queue.insert(queue.bsearch(entry), entry)
			visits.append(next)
			ways[next] = Vector3i(tile.x, tile.y, steps)
	return []


static func _back_from(
	map: BlueMarbleMap, tile: Vector2i, ways: Dictionary[Vector2i, Vector3i]
) -> Array[Vector3i]:
	var middles: Array[Vector3i] = [_middle_of(map, tile)]
	while ways[tile].z > 0:
		tile = Vector2i(ways[tile].x, ways[tile].y)
		middles.append(_middle_of(map, tile))
	return middles


static func _tile_of(map: BlueMarbleMap, place: Vector3i) -> Vector2i:
	var side := float(map.units_per_tile)
	return Vector2i(
		floori((place.y - map.origin.y) / side), floori((map.origin.x - place.x) / side)
	)


static func _middle_of(map: BlueMarbleMap, tile: Vector2i) -> Vector3i:
	var side := map.units_per_tile
	var half := side >> 1
	return Vector3i(map.origin.x - tile.y * side - half, map.origin.y + tile.x * side + half, 0)
