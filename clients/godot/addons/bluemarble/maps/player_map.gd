class_name BlueMarbleMap
extends RefCounted
## The map, level or instance that the player is on.
##
## The same object stays until the player leaves it, or its tiles change. A [Vector2] counts tiles
## from the map's top left corner, so the first tile's middle is (0.5, 0.5). On a level, a [Vector3]
## counts metres, with the axes of the level's file and of Godot.
## [br]The client knows no triangles of a level. So methods that need tiles report an error there.

## Water stops steps, and a wall stops sight too.
enum TileKind { GROUND, WATER, WALL }
## How a player may move on a level. A swimmer floats only inside objects of the type water.
enum Movement { WALK, SWIM, FLY }

const _KnownChunks := preload("known_chunks.gd")
const _TileLines := preload("tile_lines.gd")
const _Track := preload("../motion/track.gd")

const LEVEL_UNITS_PER_METRE := 90
## A level lies within so many metres of its origin.
const LEVEL_METRES_MAX := 2048.0
# No game has a reason to name a point farther from a map's corner.
const _COORDINATE_MAX := 20000.0
# The world confirms a boost within this time, or it has refused it.
const _BOOST_WAIT_MS := 1000.0

## The number of this map or instance. No other one ever gets it.
var id: int
## The map's name in the world file. All its instances have the same one.
var name: String
## Whether this is an instance, which closes at some time.
var is_instance: bool
## Whether this map is a level.
var is_level: bool
## The number of tiles in a row.
var width: int
## The number of rows.
var height: int
## The length of a tile's side, in metres.
var metres_per_tile := 1.0
## The player's top speed in tiles per second, or on a level in metres per second.
var speed: float:
	get:
		return metres_per_second / metres_per_tile
## The player's top speed in metres per second.
var metres_per_second := 0.0
## Whether the world's rules may allow dashes.
var has_dashes := false
## On a level, the measures by which the world checks steps.
var body := BlueMarbleLevelBody.new()
## On a level, how the player may move now.
var movement := Movement.WALK
## The client knows the layers in these areas around the player. On a map with layers, all other
## tiles count as blocked.
var areas: Array[Rect2i]:
	get:
		var none: Array[Rect2i] = []
		return none if chunks() == null else areas_of(chunks().all())
## It grows whenever a door or a layer may have changed what stops a step.
var revision := 0

var lines: _TileLines
var origin: Vector3i
var units_per_tile: int

var _things: Dictionary[int, BlueMarbleThing]
var _doors := []
var _knows_doors := false
# The game expects this speed, until the world names another or the time is over.
var _boosted_speed := 0.0
var _boosted_until_ms := -INF
# The speed without the world's boost.
var _base_speed := 0.0


func _init(
	news: Dictionary, its_lines: _TileLines, things: Dictionary[int, BlueMarbleThing]
) -> void:
	id = BlueMarbleJson.as_int(news.get("id"))
	name = BlueMarbleJson.as_string(news.get("name"))
	is_instance = BlueMarbleJson.as_bool(news.get("isInstance"))
	is_level = news.get("body") is Dictionary
	lines = its_lines
	lines.map_id = id
	width = lines.grid.width
	height = lines.grid.height
	origin = lines.origin
	units_per_tile = lines.units_per_tile
	_things = things


## The tile under a point as it's drawn, without layers. Everything outside the map is a wall.
func tile_at(point: Vector2) -> BlueMarbleMap.TileKind:
	if not _takes(point):
		return TileKind.WALL
	return lines.kind_of(lines.tile_at(lines.place_of(point))) as BlueMarbleMap.TileKind


## Whether a door closes the tile under a point. A door that is out of sight counts as open.
func is_closed(point: Vector2) -> bool:
	return _takes(point) and _with_doors().closed.has(lines.tile_at(lines.place_of(point)))


## Whether a player can stand at a point: on ground that no layer and no closed door blocks.
func is_free(point: Vector2) -> bool:
	return _takes(point) and _with_doors().is_free(lines.place_of(point))


## Whether a player can walk the straight line.
func can_step(from: Vector2, to: Vector2) -> bool:
	return _takes(from) and _takes(to) and can_step_between(place_of(from), place_of(to))


## Whether no wall, layer or closed door hides the straight line. Water doesn't stop sight.
func can_see(from: Vector2, to: Vector2) -> bool:
	return _takes(from) and _takes(to) and _with_doors().can_see(place_of(from), place_of(to))


## Where a step ends: at [param wanted] if the line is free, or else along the wall or before it.
func slide(from: Vector2, wanted: Vector2) -> Vector2:
	if not (_takes(from) and _takes(wanted)):
		return from
	return point_of(slide_between(place_of(from), place_of(wanted)))


## Converts a place, such as in a call's result, to tiles. On a level, it gives x and z.
func point_of(place: Vector3i) -> Vector2:
	return lines.point_of(place)


## Converts tiles to a place, such as for a call's arguments.
func place_of(point: Vector2) -> Vector3i:
	return lines.place_of(point) if _takes(point) else origin


## Converts a place on this level, such as in a call's result, to metres.
func level_point_of(place: Vector3i) -> Vector3:
	if not is_level or place.z == 0:
		push_error('This place has no height, or "%s" isn\'t a level. Check map.is_level.' % name)
	return point_on_level(place)


## Converts a point on this level to a place, such as for a call's arguments.
func place_on_level(point: Vector3) -> Vector3i:
	var mistake := mistake_about_level(point)
	if mistake != "":
		push_error(mistake)
		return origin
	var near := point.clampf(-_COORDINATE_MAX, _COORDINATE_MAX)
	var up := BlueMarblePlace.LEVEL_UP + BlueMarblePlace.rounded(near.y * 100.0)
	return BlueMarblePlace.with_up(lines.place_of(Vector2(near.x, near.z)), up)


# The client itself uses all that follows.


static func is_on_level(point: Vector3) -> bool:
	return maxf(absf(point.x), maxf(absf(point.y), absf(point.z))) <= LEVEL_METRES_MAX


# Returns a sentence for the game's programmer, or "" if the point fits this map.
func mistake_about_tiles(point: Vector2) -> String:
	if is_level:
		return (
			'"%s" is a level, and has no tiles. Use your physics and move_on_level() there.' % name
		)
	if absf(point.x) <= _COORDINATE_MAX and absf(point.y) <= _COORDINATE_MAX:
		return ""
	return (
		"A point must lie within %d tiles, but is %s. Is it in pixels?" % [_COORDINATE_MAX, point]
	)


func mistake_about_level(point: Vector3) -> String:
	if not is_level:
		return '"%s" has tiles, so pass a Vector2. map.is_level tells the two kinds apart.' % name
	return "" if point.is_finite() else "A point on a level needs three numbers, but is %s." % point


# It's zero for a place without a height, and on tiles.
func point_on_level(place: Vector3i) -> Vector3:
	if not is_level or place.z == 0:
		return Vector3.ZERO
	var side := float(units_per_tile)
	var up := (place.z - BlueMarblePlace.LEVEL_UP) / 100.0
	return Vector3((place.y - origin.y) / side, up, (origin.x - place.x) / side)


# Takes what a later push may change.
func heard(news: Dictionary) -> void:
	if is_level:
		body = BlueMarbleLevelBody.new(BlueMarbleJson.fields(news.get("body")))
		movement = Movement.get(
			BlueMarbleJson.as_string(news.get("movement")).to_upper(), Movement.WALK
		)
	else:
		metres_per_tile = BlueMarbleJson.as_float(news.get("metresPerTile"))
	var new_speed := BlueMarbleJson.as_float(news.get("speed"))
	if new_speed != metres_per_second:
		_boosted_until_ms = -INF
	metres_per_second = new_speed
	_base_speed = BlueMarbleJson.as_float(news.get("baseSpeed"), new_speed)
	has_dashes = BlueMarbleJson.as_bool(news.get("hasDashes"))
	_doors = BlueMarbleJson.items(news.get("doors"))
	_knows_doors = false
	revision += 1


# A thing came, changed or went.
func saw(thing: BlueMarbleThing) -> void:
	if _is_door(thing, false):
		_knows_doors = false
		revision += 1


# Guesses as for boosts without a name: the stronger of two hastes or slows counts, and a haste and
# a slow multiply.
func boost(times: float, now_ms: float) -> void:
	var now := metres_per_second
	var boosted := _base_speed
	if times > 1.0:
		boosted = now * times if now < _base_speed else maxf(now, _base_speed * times)
	elif times < 1.0:
		boosted = now * times if now > _base_speed else minf(now, _base_speed * times)
	_boosted_speed = 0.0 if _base_speed == 0.0 else minf(_Track.METRES_PER_SECOND_MAX, boosted)
	_boosted_until_ms = now_ms + _BOOST_WAIT_MS


func metres_per_second_at(now_ms: float) -> float:
	return _boosted_speed if now_ms < _boosted_until_ms else metres_per_second


# A tile's side is rounded to whole units. The player keeps to the speed in tiles and in metres.
func units_per_metre() -> float:
	return minf(units_per_tile / metres_per_tile, 1.0 / BlueMarblePlace.METRES_PER_UNIT)


func has_edges() -> bool:
	return lines.grid.has_edges


func has_layers() -> bool:
	return lines.chunks != null


# It's null while the client has no chunks of this map.
func chunks() -> _KnownChunks:
	return (
		lines.chunks if has_layers() and lines.chunks.belong_to(id, lines.grid.tiles_hash) else null
	)


func areas_of(keys: Array[Vector2i]) -> Array[Rect2i]:
	var found: Array[Rect2i] = []
	for key in keys:
		var corner := key * _KnownChunks.SIDE
		found.append(Rect2i(corner, (Vector2i(width, height) - corner).mini(_KnownChunks.SIDE)))
	return found


# Whether a place lies on this map, and not on another plot.
func holds(place: Vector3i) -> bool:
	# It runs for each player of each tick, so it calls nothing.
	var east := place.y - origin.y
	var south := origin.x - place.x
	if is_level:
		var is_near := maxi(absi(east), absi(south)) <= LEVEL_METRES_MAX * LEVEL_UNITS_PER_METRE
		return is_near and absi(place.z - BlueMarblePlace.LEVEL_UP) <= LEVEL_METRES_MAX * 100.0
	var side := units_per_tile
	return east >= 0 and south >= 0 and east < width * side and south < height * side


func can_step_between(from: Vector3i, to: Vector3i) -> bool:
	return (lines if _knows_doors else _with_doors()).can_step(from, to)


func slide_between(from: Vector3i, wanted: Vector3i) -> Vector3i:
	return _with_doors().slide(from, wanted)


func reach(from: Vector3i, to: Vector3i) -> Vector3i:
	return _with_doors().reach(from, to)


func _takes(point: Vector2) -> bool:
	var mistake := mistake_about_tiles(point)
	if mistake != "":
		push_error(mistake)
	return mistake == ""


# Returns the lines, after telling them which tiles the doors close now.
func _with_doors() -> _TileLines:
	if _knows_doors:
		return lines
	_knows_doors = true
	lines.closed.clear()
	for thing: BlueMarbleThing in _things.values():
		if _is_door(thing, true) and holds(thing.place):
			lines.close(thing.place, thing.row.get("$covers"))
	return lines


func _is_door(thing: BlueMarbleThing, must_be_closed: bool) -> bool:
	for door: Variant in _doors:
		if BlueMarbleJson.as_string(BlueMarbleJson.at(door, "of")) != thing.table:
			continue
		var column := BlueMarbleJson.as_string(BlueMarbleJson.at(door, "column"))
		if not must_be_closed or BlueMarbleJson.as_bool(thing.row.get(column)):
			return true
	return false
