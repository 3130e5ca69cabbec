extends RefCounted
## The time and the map by which a list of players, things or figures answers.
##
## Each member works out its place only when the game asks, so an unread one costs nothing in a
## frame. These fields change only in a pump, so all places of one frame are as of the same time.

const _Track := preload("track.gd")

## The top speed on the Earth, in metres per second.
const EARTH_SPEED := 12.0

var now_ms := 0.0
## The player's map, or null.
var map: BlueMarbleMap:
	set(next):
		map = next
		walls = null if next == null or next.is_level else next
		own_speed = EARTH_SPEED if next == null else next.metres_per_second
## The same map if it has tiles. The client knows no walls of a level or of the Earth.
var walls: BlueMarbleMap
## In metres per second, as of when `map` was last set.
var own_speed := EARTH_SPEED
## On the Earth, points count metres east and south of this place.
var origin := BlueMarblePlace.NONE


func point_of(place: Vector3i) -> Vector2:
	if map != null:
		return map.point_of(place)
	if origin == BlueMarblePlace.NONE:
		return Vector2.ZERO
	return BlueMarblePlace.metres_between(origin, place) * Vector2(1, -1)


func level_point_of(place: Vector3i) -> Vector3:
	return Vector3.ZERO if map == null else map.point_on_level(place)


## In tiles per second. On the Earth, it's metres east and south.
func velocity_of(track: _Track) -> Vector2:
	if map == null:
		return track.velocity() * Vector2(1, -1)
	return Vector2(track.east, -track.north) / map.units_per_tile


func level_velocity_of(track: _Track) -> Vector3:
	if map == null or not map.is_level:
		return Vector3.ZERO
	var above := velocity_of(track)
	return Vector3(above.x, track.rise_at(now_ms) / 100.0, above.y)
