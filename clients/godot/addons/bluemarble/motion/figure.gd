class_name BlueMarbleFigure
extends RefCounted
## A player or a thing, as a game draws it.
##
## The same object stays until the figure goes out of sight. [BlueMarbleFigures] gives each
## figure a node.

## The figure has another [member row] or [member pose], or another result of [method row_of].
signal changed

const _Heading := preload("heading.gd")
const _InSight := preload("in_sight.gd")
const _OwnPose := preload("own_pose.gd")
const _ShownPast := preload("shown_past.gd")
const _ThingsInSight := preload("things_in_sight.gd")

## The player's number, or 0 for a thing.
var player := 0
## The thing with its key and region, or null for a player.
var thing: BlueMarbleThing
## Whether this is the client's own player.
var is_me := false
## It's false once the figure has gone.
var is_in_sight := true
## A thing's table, as [code]feature.table[/code]. It's empty for a player.
var table: String:
	get:
		return "" if thing == null else thing.table
## A thing's row. It's empty for a player: see [method row_of].
var row: Dictionary:
	get:
		return {} if thing == null else thing.row
## A player's last pose. It's empty for a thing, and for a player who has set none.
var pose: Dictionary:
	get:
		return _shared.own_pose.pose if is_me else _row_of_player(_ThingsInSight.POSE_TABLE)
## Where to draw it, in tiles. On the Earth, it's metres east and south of the player's first place.
var point: Vector2:
	get:
		return _shared.sight.point_of(place)
## Where to draw its feet, on a level.
var level_point: Vector3:
	get:
		return _own_feet if is_me else _shared.sight.level_point_of(place)
## The same position in latitude and longitude. See [BlueMarblePlace].
var place: Vector3i:
	get:
		return _own_place if is_me else _past.at(_shared.sight.now_ms)
## The direction in which it moves, or moved last. Its length is 1, and at first it points down.
var facing: Vector2:
	get:
		if is_me:
			return _own_heading.facing
		if _past.heading == null:
			return Vector2.DOWN
		return _shared.sight.velocity_of(_past.heading).normalized()
## The same direction on a level. Its [code]y[/code] is 0.
var level_facing: Vector3:
	get:
		var above := facing
		return Vector3(above.x, 0.0, above.y)
## Whether it's walking now.
var is_moving: bool:
	get:
		return _own_heading.is_moving if is_me else _past.is_moving(_shared.sight.now_ms)

var _shared: _Shared
# The own figure has no past, and no other figure has the rest.
var _past: _ShownPast
var _own_heading: _Heading
var _own_place: Vector3i
var _own_feet: Vector3


## Returns the player's row in a seen table whose only key is the player, such as
## [code]"arena.heroes"[/code]. It's empty if there is none.
func row_of(player_table: String) -> Dictionary:
	var found := thing_of(player_table)
	return {} if found == null else found.row


## Returns the thing that has the row of [method row_of], or null.
func thing_of(player_table: String) -> BlueMarbleThing:
	if thing != null or not _shared.player_tables.has(player_table):
		return null
	return _shared.things.of_player(player_table, player)


func _row_of_player(of_table: String) -> Dictionary:
	var found := _shared.things.of_player(of_table, player) if thing == null else null
	return {} if found == null else found.row


# All figures of a client read this. It holds no figure, so nothing forms a cycle.
class _Shared:
	var sight := _InSight.new()
	var things: _ThingsInSight
	var own_pose: _OwnPose
	var player_tables := {}
