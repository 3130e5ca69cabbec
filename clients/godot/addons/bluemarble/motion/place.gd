class_name BlueMarblePlace
extends RefCounted
## Functions for places on Earth, and for metres around one of them.
##
## A place is a [Vector3i]: WGS84 latitude and longitude in units of 1e-7 degree (11 mm), and
## [code]up[/code], which is 0 except on a level. Never subtract two places: their parts have
## only 32 bits. Use [method metres_between], or let the map convert them.

## Stands for no place, such as that of a player outside the world.
const NONE := Vector3i.MAX
const LAT_MAX := 900_000_000
const HALF_TURN := 1_800_000_000
## A level lies 200 km above its plot, so a place itself says whether its height counts.
const LEVEL_UP := 20_000_000
const LEVEL_UP_SPAN := 1_000_000
const FLAT_UP_MAX := 10_000_000
const RADIANS_PER_UNIT := PI / HALF_TURN
const METRES_PER_UNIT := 6371008.771 * RADIANS_PER_UNIT


## Paris is [code]from_degrees(48.8566, 2.3522)[/code].
static func from_degrees(lat: float, lon: float) -> Vector3i:
	return wrapped(rounded(lat * 1e7), rounded(lon * 1e7))


## Reads [code]lat[/code], [code]lon[/code], and on a level [code]up[/code].
## A missing one counts as 0.
static func from_json(json: Variant) -> Vector3i:
	var fields := BlueMarbleJson.fields(json)
	var lat := BlueMarbleJson.as_int(fields.get("lat"))
	var lon := BlueMarbleJson.as_int(fields.get("lon"))
	return wrapped(lat, lon, BlueMarbleJson.as_int(fields.get("up")))


## Returns the place as calls take it.
static func to_json(place: Vector3i) -> Dictionary:
	if place.z == 0:
		return {"lat": place.x, "lon": place.y}
	return {"lat": place.x, "lon": place.y, "up": place.z}


## Returns the place that lies so many metres east and north of another.
static func offset(place: Vector3i, metres: Vector2) -> Vector3i:
	var north := rounded(metres.y / METRES_PER_UNIT)
	var east := rounded(metres.x / (METRES_PER_UNIT * maxf(cosine(place.x), 1e-9)))
	return wrapped(place.x + north, place.y + east, place.z)


## Returns how many metres [param to] lies east and north of [param from].
## It's good for some kilometres, and not at the poles.
static func metres_between(from: Vector3i, to: Vector3i) -> Vector2:
	var east := normal_lon(to.y - from.y) * METRES_PER_UNIT * cosine(from.x)
	return Vector2(east, (to.x - from.x) * METRES_PER_UNIT)


## Returns the straight distance in metres, as the world measures it. It counts a level's height.
static func distance(from: Vector3i, to: Vector3i) -> float:
	var of_lat := sin((to.x - from.x) * RADIANS_PER_UNIT / 2.0)
	var of_lon := sin(normal_lon(to.y - from.y) * RADIANS_PER_UNIT / 2.0)
	var chord := sqrt(of_lat * of_lat + cosine(from.x) * cosine(to.x) * of_lon * of_lon)
	var flat := 2.0 * METRES_PER_UNIT / RADIANS_PER_UNIT * chord
	var climb := (to.z - from.z) / 100.0
	return flat if climb == 0.0 else sqrt(flat * flat + climb * climb)


## Whether the latitude is within 90 degrees, and the longitude within 180.
static func is_on_earth(place: Vector3i) -> bool:
	return absi(place.x) <= LAT_MAX and absi(place.y) <= HALF_TURN


## Makes a place of any numbers. Latitude ends at the poles, and longitude goes round.
static func wrapped(lat: int, lon: int, up := 0) -> Vector3i:
	if lon < -HALF_TURN or lon >= HALF_TURN:
		lon = normal_lon(lon)
	return Vector3i(clampi(lat, -LAT_MAX, LAT_MAX), lon, clamped_up(up) if up > FLAT_UP_MAX else 0)


## Returns the same place on a level, at the nearest height that a level can have.
static func with_up(place: Vector3i, up: int) -> Vector3i:
	return Vector3i(place.x, place.y, clamped_up(up))


static func clamped_up(up: int) -> int:
	return clampi(up, LEVEL_UP - LEVEL_UP_SPAN, LEVEL_UP + LEVEL_UP_SPAN)


static func normal_lon(lon: int) -> int:
	return posmod(lon + HALF_TURN, 2 * HALF_TURN) - HALF_TURN


static func cosine(lat: int) -> float:
	return cos(lat * RADIANS_PER_UNIT)


## Halves go up, as in the protocol. Godot's [code]round[/code] takes them away from zero.
static func rounded(number: float) -> int:
	return floori(number + 0.5)
