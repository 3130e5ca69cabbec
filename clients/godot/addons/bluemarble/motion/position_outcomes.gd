extends RefCounted
## The outcomes of entering, leaving and looking players up.
##
## [BlueMarblePosition] inherits them, so a game writes [code]BlueMarblePosition.Entry[/code].

## Why a call was rejected. Each name is the protocol's reason in capitals.
enum Refusal {
	## The call wasn't rejected.
	NONE,
	## See [member BlueMarbleOutcome.reason].
	OTHER,
	## The place is at sea.
	NOT_ON_LAND,
	## The region has no room for another player.
	REGION_FULL,
	## The player hasn't entered.
	NOT_IN_THE_WORLD,
	## The world has no maps, so enter at a place.
	NO_MAPS,
}


## The outcome of a call that returns nothing.
class Result:
	extends BlueMarbleOutcome

	## Why the call was rejected.
	var refusal := Refusal.NONE

	func _init(from: BlueMarbleOutcome) -> void:
		super(from)
		if kind == Kind.REJECTED:
			var known: int = Refusal.get(reason.to_upper().replace("-", "_"), Refusal.OTHER)
			refusal = maxi(known, Refusal.OTHER) as Refusal


## The outcome of entering.
class Entry:
	extends Result

	## The region that has the player. It's empty unless the call is done.
	var value: BlueMarbleEntered

	func _init(from: BlueMarbleOutcome) -> void:
		super(from)
		value = BlueMarbleEntered.new(json)


## The outcome of looking players up.
class Found:
	extends Result

	## It's empty unless the call is done.
	var value: Array[Whereabouts] = []

	func _init(from: BlueMarbleOutcome) -> void:
		super(from)
		for each: Variant in BlueMarbleJson.items(json):
			value.append(Whereabouts.new(BlueMarbleJson.fields(each)))


## What a player is called, and where they are.
class Whereabouts:
	## The player's number.
	var player: int
	## The name in the game. It's empty if they have none.
	var name: String
	## It's empty if the player isn't in the world, as far as this gateway knows.
	var region: String

	func _init(fields: Dictionary) -> void:
		player = BlueMarbleJson.as_int(fields.get("player"))
		name = BlueMarbleJson.as_string(fields.get("name"))
		region = BlueMarbleJson.as_string(fields.get("region"))
