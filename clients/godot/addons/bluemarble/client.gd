class_name BlueMarbleClient
extends "client_watches.gd"
## One player's connection to a BlueMarble world.
##
## Add this node to your scene or as an autoload, and set [member gateways]. Then:
## [codeblock]
## await client.enter()
## var gift := await client.call_world("trade.give", {"to": 12, "gold": 5})
## [/codeblock]
## It reconnects by itself, and each command runs once. It closes when it leaves the tree.

## Where the player is, and what is in sight.
var position: BlueMarblePosition
## The world's time in Unix milliseconds, as rules have it. The first read starts the measuring.
## Until the answer, one ping later, you get the device's time.
var now: int:
	get:
		return position._clock.now()
## The usual time of a round trip to the gateway. It's 0 until one ping after the first read.
var ping_ms: int:
	get:
		return position._clock.ping_ms()


func _init() -> void:
	super()
	position = BlueMarblePosition.new(_session, _main)
	_parts.push_front(position)


func _is_reentering() -> bool:
	return position._is_reentering()


func _logged_out() -> void:
	super()
	position._logged_out()
