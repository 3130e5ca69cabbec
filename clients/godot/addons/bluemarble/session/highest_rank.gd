extends RefCounted
## Remembers the latest restore that this device has met, so it never plays in the replaced world.
##
## The session asks at each log-in. A world that was never restored writes nothing.

const _ClientOptions := preload("../client_options.gd")
const _RememberedPlayers := preload("remembered_players.gd")

const PUSH := "world-rank"
const REPLACED := "a restore has replaced the world at this gateway"

var _options: _ClientOptions
var _unsaved: Variant = null


func _init(options: _ClientOptions) -> void:
	_options = options


## Whether the world that has sent this push is still the latest one.
func admits(world: Variant) -> bool:
	var rank := _rank_of(world, world)
	var stored := _RememberedPlayers.new(_options.store())
	if maxi(_rank_of(_unsaved, world), _rank_of(stored.world, world)) > rank:
		return false
	if _rank_of(stored.world, world) < rank:
		stored.world = world
		# A full or blocked store must keep no player out, so only this program remembers the rank.
		if not stored.write():
			_unsaved = world
	return true


static func _rank_of(known: Variant, world: Variant) -> int:
	var origin := BlueMarbleJson.as_string(BlueMarbleJson.at(world, "origin"))
	var is_same_world := BlueMarbleJson.as_string(BlueMarbleJson.at(known, "origin")) == origin
	return BlueMarbleJson.as_int(BlueMarbleJson.at(known, "rank")) if is_same_world else 0
