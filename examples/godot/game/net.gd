extends BlueMarbleClient
## The game's connection. It's the autoload [code]Net[/code], so it outlives each scene.

## Name your real world here, such as "wss://play.example.com". Empty means the one on this machine.
const GATEWAYS: PackedStringArray = []

## The world's calls, pushes and rows. [code]npm run dev[/code] writes their types to world.gd.
var world := GameWorld.new(self)
## Why the player is back at the title screen.
var farewell := ""


func _ready() -> void:
	gateways = GATEWAYS


## Explains a call's outcome to the player. Returns an empty text if the call has worked.
## [param sentences] has the call's usual refusals.
func why_not(outcome: BlueMarbleOutcome, refusal := 0, sentences := {}) -> String:
	match outcome.kind:
		BlueMarbleOutcome.Kind.DONE:
			return ""
		BlueMarbleOutcome.Kind.UNAVAILABLE:
			return "The world doesn't answer. Try again in a moment."
		BlueMarbleOutcome.Kind.UNCERTAIN:
			return "No answer came, but it may have worked."
	if sentences.has(refusal):
		return sentences[refusal]
	return "The world refuses: %s." % (outcome.detail if outcome.detail else outcome.reason)
