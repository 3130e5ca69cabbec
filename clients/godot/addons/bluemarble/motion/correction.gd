class_name BlueMarbleCorrection
extends RefCounted
## The world didn't take a move, or has moved the player itself.

## Why the world has put the player elsewhere.
enum Reason {
	## The player moved faster than they may, or the world has them appear at a spawn point.
	TOO_FAST = 1,
	## The region beyond the edge is full.
	OUTSIDE_REGION,
	## The region has lost the player, or they were at sea when the connection broke.
	## The client enters again.
	NOT_IN_THE_WORLD,
	## A rule has moved the player, such as through a portal. Only on a map.
	MOVED,
	## A wall, water or a closed door is in the way. Only on a map.
	BLOCKED,
}

## Where the player stands. See [BlueMarblePlace].
var place: Vector3i
## The same place in tiles, on a map.
var point: Vector2
## The same place in metres, on a level.
var level_point: Vector3
## Why the player stands there.
var reason: BlueMarbleCorrection.Reason
## The number of the update that the world has refused.
var sequence: int


func _init(stands_at: Vector3i, why: BlueMarbleCorrection.Reason, refused_sequence := 0) -> void:
	place = stands_at
	reason = why
	sequence = refused_sequence
