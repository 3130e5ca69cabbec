extends RefCounted
## One call of the game, from when it's made until it's settled, and the text frame of each attempt.
##
## The call book keeps them.

const _CallFacts := preload("call_facts.gd")
const _JsonWriter := preload("../json_writer.gd")

# Leaves room in a frame of 16 KiB for the other fields.
const ARGS_BYTES_MAX := 16 * 1024 - 512
const NAME_MAX := 64
const MS_OLD_MAX := 60000
const ACKS := {
	BlueMarbleCall.Ack.ONE: "one",
	BlueMarbleCall.Ack.QUORUM: "quorum",
	BlueMarbleCall.Ack.ALL: "all"
}

var facts: _CallFacts
## Set for a call at which a gateway would close the connection, again at each repeat.
var refusal: BlueMarbleOutcome = null
var made_at_ms := 0.0
var sent_at_ms := 0.0
var retry_at_ms := 0.0
## Within the session, from 1. It's 0 until a command is sent for the first time.
var number := 0
## The frame whose answer is awaited, or 0.
var frame := 0
var named_region := ""
var region := ""
## The update that has the player's place at the call, or -1.
var step := -1
## An attempt may have been applied although no decision came back.
var may_have_happened := false
var doubts := 0
var is_settled := false

var _name: String
var _settle: Callable
# A text, so that a repeat has the same arguments whatever the game does to them.
var _args: String
var _fixed := {}


func _init(
	name: String, known: _CallFacts, args: Variant, options: BlueMarbleCallOptions, settle: Callable
) -> void:
	_name = name
	facts = known
	_settle = settle
	var writer := _JsonWriter.new()
	_args = writer.write(args, ARGS_BYTES_MAX)
	refusal = _refusal_of_text(_args, writer)
	if options != null:
		_take(options)
	var longest := maxi(BlueMarbleJson.utf16_length(name), BlueMarbleJson.utf16_length(region))
	if name.is_empty() or longest > NAME_MAX:
		var sentence := "names of calls and regions have 1 to %d characters" % NAME_MAX
		refusal = BlueMarbleOutcome.rejected("bad-arguments", sentence)


## Returns why no frame can carry these arguments, or null.
static func refusal_of(args: Variant) -> BlueMarbleOutcome:
	var writer := _JsonWriter.new()
	return _refusal_of_text(writer.write(args, ARGS_BYTES_MAX), writer)


func is_in_doubt() -> bool:
	return may_have_happened or (frame != 0 and facts.may_change)


func is_entry_or_exit() -> bool:
	return _name in ["position.enter", "position.appear", "position.leave"]


## Hands the outcome to the caller, and lets go of the caller.
func end(outcome: BlueMarbleOutcome) -> void:
	var settle := _settle
	_settle = Callable()
	if outcome.is_done:
		outcome.cause_call = _name
		outcome.cause_region = region if facts.is_regional else ""
	if settle.is_valid():
		settle.call(outcome)


func to_frame(session: int, answered_below: int) -> String:
	var fields := {"id": frame, "call": _name}.merged(_fixed)
	if facts.has_command_id:
		fields["commandId"] = "%d.%d" % [session, number]
		fields["answeredBelow"] = answered_below
	if step >= 0:
		fields["step"] = step
	if not region.is_empty():
		fields["region"] = region
	return BlueMarbleJson.stringify(fields).left(-1) + ',"args":' + _args + "}"


static func _refusal_of_text(text: String, writer: _JsonWriter) -> BlueMarbleOutcome:
	if text.is_empty():
		return BlueMarbleOutcome.bad_arguments(writer.error, writer.field)
	if text.to_utf8_buffer().size() > ARGS_BYTES_MAX:
		return BlueMarbleOutcome.bad_arguments(_JsonWriter.TOO_LARGE)
	return null


func _take(options: BlueMarbleCallOptions) -> void:
	named_region = options.region
	region = named_region
	if ACKS.has(options.ack):
		_fixed["ack"] = ACKS[options.ack]
	var after := options.after
	var has_age := options.ms_old != -1
	if after == null and not has_age:
		return
	if after == null and options.ms_old >= 0 and options.ms_old <= MS_OLD_MAX:
		_fixed["bound"] = {"msOld": options.ms_old}
	elif not has_age and after.epoch >= 0 and after.order >= 0:
		_fixed["bound"] = {"epoch": after.epoch, "order": after.order}
	else:
		var sentence := "give either ms_old from 0 to %d, or after with an outcome of a region"
		refusal = BlueMarbleOutcome.rejected("bad-arguments", sentence % MS_OLD_MAX)
