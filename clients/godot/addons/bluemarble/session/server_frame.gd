extends RefCounted
## A text frame from a gateway: the answer to a call, a push, or the error before a close.
##
## The session reads each one. It ignores unknown fields, since a later release may add some.

enum _Kind { DAMAGED, ANSWER, PUSH, ERROR }

const RETRY_AFTER_MS_MAX := 60000
const SLIP_MAX := 256

var kind := _Kind.DAMAGED
var id := 0
var outcome: BlueMarbleOutcome = null
## Where a region decided the command, if a single disk had it: `region`, `epoch` and `order`.
var at_one := {}
var slip := ""
var push := ""
var value: Variant = null
## The gateway's error, or what is damaged.
var error := ""


func _init(json: Variant) -> void:
	var given := BlueMarbleJson.fields(json)
	if given.get("push") is String:
		kind = _Kind.PUSH
		push = given["push"]
		value = given.get("value")
	elif given.get("w") is Array:
		# This is the short form of the push `watched`.
		var list: Array = given["w"]
		kind = _Kind.PUSH
		push = "watched"
		value = {
			"watch": BlueMarbleJson.at(list, 0),
			"state": BlueMarbleJson.at(list, 1),
			"edits": list.slice(2) if list.size() > 2 else [],
		}
	elif given.get("error") is String:
		kind = _Kind.ERROR
		error = given["error"]
	else:
		error = _read_answer(given)
		kind = _Kind.ANSWER if error.is_empty() else _Kind.DAMAGED


static func _count_in(json: Variant) -> int:
	return maxi(BlueMarbleJson.as_int(json, -1), -1)


static func _outcome_of(given: Dictionary) -> BlueMarbleOutcome:
	var detail := BlueMarbleJson.as_string(given.get("detail"))
	var read: BlueMarbleOutcome = null
	match BlueMarbleJson.as_string(given.get("kind")):
		"done":
			read = BlueMarbleOutcome.done(given.get("value"))
		"rejected" when given.get("reason") is String:
			read = BlueMarbleOutcome.rejected(BlueMarbleJson.as_string(given["reason"]), detail)
			read.has_field = given.get("field") is String
			read.field = BlueMarbleJson.as_string(given.get("field"))
		"unavailable":
			var after_ms := clampi(_count_in(given.get("retryAfterMs")), 0, RETRY_AFTER_MS_MAX)
			read = BlueMarbleOutcome.unavailable(after_ms, detail)
			read.place_in_line = maxi(_count_in(given.get("place")), 0)
			return read
		"uncertain":
			return BlueMarbleOutcome.in_doubt()
		_:
			return null
	read.order = _count_in(given.get("order"))
	read.epoch = _count_in(given.get("epoch"))
	return read


# Returns what is damaged, or an empty text.
func _read_answer(given: Dictionary) -> String:
	id = _count_in(given.get("id"))
	if id < 0:
		return "A gateway sent an answer without an id."
	var told := BlueMarbleJson.fields(given.get("outcome"))
	outcome = _outcome_of(told)
	if outcome == null:
		return "A gateway sent an outcome that is none."
	slip = BlueMarbleJson.as_string(told.get("slip"))
	if slip.length() > SLIP_MAX:
		slip = ""
	if given.get("atOne") == null:
		return ""
	var region := BlueMarbleJson.as_string(BlueMarbleJson.at(given["atOne"], "region"))
	var epoch := _count_in(BlueMarbleJson.at(given["atOne"], "epoch"))
	if region.is_empty() or epoch < 0 or outcome.order < 0:
		return "A gateway sent an answer at a position that is none."
	at_one = {"region": region, "epoch": epoch, "order": outcome.order}
	return ""
