class_name BlueMarbleLevelBody
extends RefCounted
## The measures by which the world checks a player's steps on a level.
##
## Give your [CharacterBody3D] the same ones. [member BlueMarbleMap.body] has them.

## The radius of the player's capsule, in metres.
var radius: float
## The height of the player's capsule, in metres.
var height: float
## The highest step that a player walks up, in metres.
var step: float
## The steepest slope that a player walks up, in degrees.
var slope: float
## How high a player jumps, in metres.
var jump: float
## In metres per second squared.
var gravity: float


func _init(body := {}) -> void:
	radius = BlueMarbleJson.as_float(body.get("radius"))
	height = BlueMarbleJson.as_float(body.get("height"))
	step = BlueMarbleJson.as_float(body.get("step"))
	slope = BlueMarbleJson.as_float(body.get("slope"))
	jump = BlueMarbleJson.as_float(body.get("jump"))
	gravity = BlueMarbleJson.as_float(body.get("gravity"))
