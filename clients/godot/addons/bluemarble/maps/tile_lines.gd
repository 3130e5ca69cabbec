extends RefCounted
## Lays a grid of tiles on its plot of the Earth, and says which straight lines are free.
##
## It ports `src/base/tile-map.ts`, by which the server checks steps. Both compute in whole units,
## so they always agree. A place's `x` is its latitude, and its `y` its longitude.

const _FetchedGrid := preload("fetched_grid.gd")
const _KnownChunks := preload("known_chunks.gd")

const GROUND := 0
const WATER := 1
const WALL := 2

var grid: _FetchedGrid
var origin: Vector3i
var units_per_tile: int
## The numbers of the tiles that doors close now, as a set.
var closed: Dictionary[int, bool] = {}
## Says what the layers stop. It's null for a map without layers.
var chunks: _KnownChunks
## The chunks count only while they belong to this map.
var map_id := 0


func _init(of_grid: _FetchedGrid, at_origin: Vector3i, tile_units: int) -> void:
	grid = of_grid
	origin = at_origin
	units_per_tile = tile_units


func point_of(place: Vector3i) -> Vector2:
	var side := float(units_per_tile)
	return Vector2((place.y - origin.y) / side, (origin.x - place.x) / side)


func place_of(point: Vector2) -> Vector3i:
	var south := BlueMarblePlace.rounded(point.y * units_per_tile)
	var east := BlueMarblePlace.rounded(point.x * units_per_tile)
	return BlueMarblePlace.wrapped(origin.x - south, origin.y + east)


## Returns the number of the tile under a place, or -1 outside the map.
func tile_at(place: Vector3i) -> int:
	return _tile(_tiles_in(place.y - origin.y), _tiles_in(origin.x - place.x))


func kind_of(tile: int) -> int:
	if tile < 0:
		return WALL
	return GROUND if grid.is_blank else mini(grid.tiles[tile], WALL)


## Closes a door's tile. A gate `covers` a rectangle, whose corner counts from the gate's own tile.
func close(place: Vector3i, covers: Variant) -> void:
	closed[tile_at(place)] = true
	var numbers: Array[int] = []
	for at in 4:
		numbers.append(BlueMarbleJson.as_int(BlueMarbleJson.at(covers, at)))
	var left := _tiles_in(place.y - origin.y) + numbers[0]
	var top := _tiles_in(origin.x - place.x) + numbers[1]
	for y in range(clampi(top, 0, grid.height), clampi(top + numbers[3], 0, grid.height)):
		for x in range(clampi(left, 0, grid.width), clampi(left + numbers[2], 0, grid.width)):
			closed[_tile(x, y)] = true


func is_free(place: Vector3i) -> bool:
	return not _stops(_tiles_in(place.y - origin.y), _tiles_in(origin.x - place.x), GROUND)


## The first tile doesn't count, so a player can leave a closing door.
func can_step(from: Vector3i, to: Vector3i) -> bool:
	return _is_clear(from, to, GROUND)


func can_see(from: Vector3i, to: Vector3i) -> bool:
	return _is_clear(from, to, WATER)


## Returns `wanted` if the step is free. Otherwise the step goes along the wall, or ends before it.
func slide(from: Vector3i, wanted: Vector3i) -> Vector3i:
	if can_step(from, wanted):
		return wanted
	var across := Vector3i(from.x, wanted.y, 0)
	if across != from and can_step(from, across):
		return across
	var down := Vector3i(wanted.x, from.y, 0)
	if down != from and can_step(from, down):
		return down
	return reach(from, wanted)


## Returns `to` if the step is free, or else a place on the line just before the first obstacle.
func reach(from: Vector3i, to: Vector3i) -> Vector3i:
	if can_step(from, to):
		return to
	var north := to.x - from.x
	var east := to.y - from.y
	var units := maxi(absi(north), absi(east))
	var reached := from
	var passed := 0
	var blocked := units
	# A binary search over the units of the line's longer side.
	while blocked - passed > 1:
		var middle := (passed + blocked) >> 1
		@warning_ignore("integer_division")
		var place := Vector3i(from.x + north * middle / units, from.y + east * middle / units, 0)
		if can_step(from, place):
			passed = middle
			reached = place
		else:
			blocked = middle
	return reached


# Visits the tiles of a line in order. Through an exact corner, both tiles beside it must be clear.
func _is_clear(from: Vector3i, to: Vector3i, highest: int) -> bool:
	var side := units_per_tile
	var u := from.y - origin.y
	var v := origin.x - from.x
	var du := to.y - from.y
	var dv := from.x - to.x
	var past_x := posmod(u, side)
	var past_y := posmod(v, side)
	# Most lines of most figures stay in one tile.
	if past_x + du >= 0 and past_x + du < side and past_y + dv >= 0 and past_y + dv < side:
		return true
	var x := _tiles_in(u)
	var y := _tiles_in(v)
	var end_x := _tiles_in(u + du)
	var end_y := _tiles_in(v + dv)
	# These count half units from the first unit's middle to the next edge, so both ways agree.
	var to_edge_x := 2 * (side - past_x) - 1 if du > 0 else 2 * past_x + 1
	var to_edge_y := 2 * (side - past_y) - 1 if dv > 0 else 2 * past_y + 1
	while x != end_x or y != end_y:
		var order := to_edge_x * absi(dv) - to_edge_y * absi(du)
		if x == end_x or y == end_y:
			order = 1 if x == end_x else -1
		var across := signi(du) if order <= 0 else 0
		var down := signi(dv) if order >= 0 else 0
		if order == 0 and (_stops(x + across, y, highest) or _stops(x, y + down, highest)):
			return false
		if grid.has_edges and _edge_stops(x, y, across, down) > highest:
			return false
		x += across
		y += down
		to_edge_x += 2 * side * absi(across)
		to_edge_y += 2 * side * absi(down)
		if _stops(x, y, highest, x == end_x and y == end_y):
			return false
	return true


func _stops(x: int, y: int, highest: int, is_last := false) -> bool:
	var tile := _tile(x, y)
	if kind_of(tile) > highest or closed.has(tile):
		return true
	# A layer never hides the last tile of a line.
	if chunks == null or (is_last and highest != GROUND):
		return false
	var stops := chunks.value_at(0, x, y) if chunks.belong_to(map_id, grid.tiles_hash) else -1
	# An unknown tile has all bits, so it stops both.
	return (
		stops & (_KnownChunks.STOPS_STEPS if highest == GROUND else _KnownChunks.STOPS_SIGHT) != 0
	)


# Returns what the edges stop on the way to a neighbour. A diagonal needs both ways round.
func _edge_stops(x: int, y: int, across: int, down: int) -> int:
	if _tile(x, y) < 0:
		return GROUND
	var sideways := 1 if across > 0 else 3
	var upright := 2 if down > 0 else 0
	if across == 0 or down == 0:
		return _side_at(x, y, sideways if down == 0 else upright)
	var across_first := maxi(_side_at(x, y, sideways), _side_at(x + across, y, upright))
	return maxi(across_first, maxi(_side_at(x, y, upright), _side_at(x, y + down, sideways)))


func _side_at(x: int, y: int, side: int) -> int:
	return grid.edges[_tile(x, y) * _FetchedGrid.SIDES_PER_TILE + side]


# Rounds down, also below zero.
func _tiles_in(units: int) -> int:
	@warning_ignore("integer_division")
	return (units - posmod(units, units_per_tile)) / units_per_tile


func _tile(x: int, y: int) -> int:
	return -1 if x < 0 or y < 0 or x >= grid.width or y >= grid.height else y * grid.width + x
