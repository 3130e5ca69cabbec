class_name BlueMarbleEntered
extends RefCounted
## The region that has the player.

## Its name.
var region: String
## How often it sends what is in sight.
var tick_ms: int
## How far players see.
var sight_metres: int


func _init(json: Variant = null) -> void:
	var fields := BlueMarbleJson.fields(json)
	region = BlueMarbleJson.as_string(fields.get("region"))
	tick_ms = maxi(0, BlueMarbleJson.as_int(fields.get("tickMs")))
	sight_metres = maxi(0, BlueMarbleJson.as_int(fields.get("sightMetres")))
