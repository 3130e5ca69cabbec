class_name BlueMarbleDoor
extends RefCounted
## All that a player should know about entering the world and speaking in it.
##
## Each part is [code]null[/code] or empty while it doesn't apply. Times are Unix milliseconds.

## Why the world keeps a player out.
enum Refusal {
	NONE,  ## The door lets the player in.
	MAINTENANCE,  ## Only staff can play now.
	CLIENT_TOO_OLD,  ## The game is older than [member lowest_version].
}

## The name of the push that shows the door.
const PUSH := "door"

# A game's class or autoload may have a constant's name, but not an inner class's.
const Announcement := BlueMarbleDoorAnnouncement
const Maintenance := BlueMarbleDoorMaintenance
const Sanction := BlueMarbleDoorSanction

## The text that staff show to all players.
var announcement: BlueMarbleDoorAnnouncement = null
## The maintenance that is on, or planned.
var maintenance: BlueMarbleDoorMaintenance = null
## The world admits only games of this version or a later one.
var lowest_version := ""
## Why the world keeps this player out now. A client that was logged in returns by itself.
var refusal := Refusal.NONE
## A banned player stays connected, and can only read their sanctions and appeal.
var ban: BlueMarbleDoorSanction = null
## A muted player can send no text that others see.
var mute: BlueMarbleDoorSanction = null
## All parts as the world sent them.
var json := {}


func _init(value: Variant = null) -> void:
	for part: String in ["announcement", "maintenance", "lowestVersion", "refusal", "ban", "mute"]:
		json[part] = BlueMarbleJson.at(value, part)
	lowest_version = BlueMarbleJson.as_string(json["lowestVersion"])
	refusal = refusal_of(BlueMarbleJson.as_string(json["refusal"]))
	if json["announcement"] != null:
		announcement = BlueMarbleDoorAnnouncement.new(BlueMarbleJson.fields(json["announcement"]))
	if json["maintenance"] != null:
		maintenance = BlueMarbleDoorMaintenance.new(BlueMarbleJson.fields(json["maintenance"]))
	if json["ban"] != null:
		ban = BlueMarbleDoorSanction.new(BlueMarbleJson.fields(json["ban"]))
	if json["mute"] != null:
		mute = BlueMarbleDoorSanction.new(BlueMarbleJson.fields(json["mute"]))


## Returns the refusal that a rejected log-in's reason stands for.
static func refusal_of(reason: String) -> BlueMarbleDoor.Refusal:
	match reason:
		"maintenance":
			return Refusal.MAINTENANCE
		"client-too-old":
			return Refusal.CLIENT_TOO_OLD
	return Refusal.NONE


## A text from staff for all players.
class BlueMarbleDoorAnnouncement:
	extends RefCounted

	## Show it as plain text, and not as BBCode.
	var text := ""
	## It disappears at this time. It's 0 if staff must end it.
	var until_ms := 0

	func _init(given: Dictionary) -> void:
		text = BlueMarbleJson.as_string(given.get("text"))
		until_ms = BlueMarbleJson.as_int(given.get("untilMs"))


## Maintenance that is on, or planned.
class BlueMarbleDoorMaintenance:
	extends RefCounted

	## Staff explain it with this text.
	var text := ""
	## From this time on, only staff can play.
	var starts_at_ms := 0
	## Staff expect to open the world at this time. It's only an estimate, and 0 if they gave none.
	var expected_end_ms := 0
	## It's false while the maintenance is only planned.
	var is_on := false

	func _init(given: Dictionary) -> void:
		text = BlueMarbleJson.as_string(given.get("text"))
		starts_at_ms = BlueMarbleJson.as_int(given.get("startsAtMs"))
		expected_end_ms = BlueMarbleJson.as_int(given.get("expectedEndMs"))
		is_on = BlueMarbleJson.as_bool(given.get("isOn"))


## A ban or mute, as its player sees it.
class BlueMarbleDoorSanction:
	extends RefCounted

	## Staff have given this reason.
	var reason := ""
	## It ends at this time. It's 0 if it's permanent.
	var until_ms := 0
	## Whether [code]moderation.appeal[/code] would take an appeal now.
	var can_appeal := false
	## Pass it to [code]moderation.appeal[/code]. It's 0 unless the player can appeal.
	var number := 0

	func _init(given: Dictionary) -> void:
		reason = BlueMarbleJson.as_string(given.get("reason"))
		until_ms = BlueMarbleJson.as_int(given.get("untilMs"))
		can_appeal = BlueMarbleJson.as_bool(given.get("canAppeal"))
		number = BlueMarbleJson.as_int(given.get("number"))
