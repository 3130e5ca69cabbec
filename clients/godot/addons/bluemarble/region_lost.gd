class_name BlueMarbleRegionLost
extends RefCounted
## Commands of this player that a failover has lost. Only one disk had them.

## The name of the push that reports it.
const PUSH := "region-lost"

## The region that lost them.
var region := ""
## The [member BlueMarbleOutcome.epoch] of the lost commands.
var epoch := 0
## The lowest [member BlueMarbleOutcome.order] that is lost.
var from := 0
## The highest one.
var to := 0


func _init(json: Variant = null) -> void:
	var given := BlueMarbleJson.fields(json)
	region = BlueMarbleJson.as_string(given.get("region"))
	epoch = BlueMarbleJson.as_int(given.get("epoch"))
	from = BlueMarbleJson.as_int(given.get("from"))
	to = BlueMarbleJson.as_int(given.get("to"))
