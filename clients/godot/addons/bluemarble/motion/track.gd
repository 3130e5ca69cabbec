extends RefCounted
## A place at a time, and a velocity: dead reckoning, so that a steady walk needs no messages.
##
## docs/reference/motion.md has the rule. Client and region come to the same unit.

## A region predicts a faster player to stand.
const METRES_PER_SECOND_MAX := 15.0
const UNITS_PER_SECOND_MAX := 32767.0
const ENDLESS_RISE := 1 << 40

var place: Vector3i
var at_ms: float
## In units a second.
var north: int
var east: int
## In centimetres a second. It's 0 unless the place is on a level.
var rise: int
## Another player's rise or fall ends after this many centimetres.
var rise_cm := ENDLESS_RISE
## A thing goes on for this long, and a player until further news comes.
var lasts_ms := INF


## Without a velocity, the track stands.
func _init(start: Vector3i, start_ms: float, northward := 0, eastward := 0) -> void:
	place = start
	at_ms = start_ms
	north = northward
	east = eastward


static func per_second(units: float, ms: float) -> int:
	var exact := clampf(units * 1000.0 / ms, -UNITS_PER_SECOND_MAX, UNITS_PER_SECOND_MAX)
	return BlueMarblePlace.rounded(exact)


func is_moving() -> bool:
	return north != 0 or east != 0 or rise != 0


## In metres a second, east and north.
func velocity() -> Vector2:
	return Vector2(east * BlueMarblePlace.cosine(place.x), north) * BlueMarblePlace.METRES_PER_UNIT


## In metres a second.
func speed() -> float:
	var on_ground := east * BlueMarblePlace.cosine(place.x)
	var flat := sqrt(north * north + on_ground * on_ground) * BlueMarblePlace.METRES_PER_UNIT
	return flat if rise == 0 else sqrt(flat * flat + rise * rise / 10000.0)


## It runs for each figure in each frame, so it calls nothing in the usual case.
func at(now_ms: float) -> Vector3i:
	var ms := clampf(now_ms - at_ms, 0.0, lasts_ms)
	var lat := place.x + floori(north * ms / 1000.0)
	var lon := place.y + floori(east * ms / 1000.0)
	if absi(lat) > BlueMarblePlace.LAT_MAX or absi(lon) >= BlueMarblePlace.HALF_TURN:
		lat = clampi(lat, -BlueMarblePlace.LAT_MAX, BlueMarblePlace.LAT_MAX)
		lon = lon if east == 0 else BlueMarblePlace.normal_lon(lon)
	if rise == 0:
		return Vector3i(lat, lon, place.z)
	var up := place.z + clampi(floori(rise * ms / 1000.0), -rise_cm, rise_cm)
	return Vector3i(lat, lon, BlueMarblePlace.clamped_up(up))


## Returns 0 once the rise or fall has ended.
func rise_at(now_ms: float) -> int:
	return 0 if absi(floori(rise * (now_ms - at_ms) / 1000.0)) >= rise_cm else rise
