class_name BlueMarbleOtherPlayer
extends RefCounted
## Another player in sight, as far as the client can predict them.
##
## The same object stays until the player goes out of sight. To draw players, use
## [BlueMarbleFigure], which is smooth.

const _InSight := preload("in_sight.gd")
const _ShownPast := preload("shown_past.gd")
const _Track := preload("track.gd")

## The player's number.
var player: int
## Where the player is in this frame. On a map, the prediction stops at the first obstacle.
var place: Vector3i:
	get:
		var walls := _sight.walls
		var ahead := _track.at(_sight.now_ms)
		return ahead if walls == null else walls.reach(_track.place, ahead)
## The same place in tiles, on a map.
var point: Vector2:
	get:
		return _sight.point_of(place)
## In tiles per second. On the Earth, it's metres east and south.
var velocity: Vector2:
	get:
		var is_stopped := place != _track.at(_sight.now_ms)
		return Vector2.ZERO if is_stopped else _sight.velocity_of(_track)
## The player's feet, on a level.
var level_point: Vector3:
	get:
		return _sight.level_point_of(place)
## In metres per second, on a level.
var level_velocity: Vector3:
	get:
		return _sight.level_velocity_of(_track)

var _sight: _InSight
var _track: _Track
var _seen_at_ms: float
# It's null unless the player has a figure.
var _past: _ShownPast


func _init(number: int, sight: _InSight) -> void:
	player = number
	_sight = sight
