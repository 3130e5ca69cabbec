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

# A game's own class or autoload would clash with an inner class of such a short name.
# gdlint: disable=constant-name
const Result := BlueMarblePositionResult
const Entry := BlueMarbleEntry
const Found := BlueMarbleFoundPlayers
const Whereabouts := BlueMarbleWhereabouts


## The outcome of a call that returns nothing.
class BlueMarblePositionResult:
	extends BlueMarbleOutcome

	## Why the call was rejected.
	var refusal := Refusal.NONE

	func _init(from: BlueMarbleOutcome) -> void:
		super(from)
		if kind == Kind.REJECTED:
			var word := reason.to_upper().replace("-", "_")
			refusal = Refusal.OTHER if word == "NONE" else Refusal.get(word, Refusal.OTHER)


## The outcome of entering.
class BlueMarbleEntry:
	extends BlueMarblePositionResult

	## The region that has the player. It's empty unless the call is done.
	var value: BlueMarbleEntered

	func _init(from: BlueMarbleOutcome) -> void:
		super(from)
		value = BlueMarbleEntered.new(json)


## The outcome of looking players up.
class BlueMarbleFoundPlayers:
	extends BlueMarblePositionResult

	## It's empty unless the call is done.
	var value: Array[BlueMarbleWhereabouts] = []

	func _init(from: BlueMarbleOutcome) -> void:
		super(from)
		for each: Variant in BlueMarbleJson.items(json):
			value.append(BlueMarbleWhereabouts.new(BlueMarbleJson.fields(each)))


## What a player is called, and where they are.
class BlueMarbleWhereabouts:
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
