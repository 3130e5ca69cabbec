class_name BlueMarbleOutcome
extends RefCounted
## How a call ended: done, rejected, unavailable or uncertain.
##
## Every awaited call returns one. Generated classes extend it with a typed
## [code]value[/code] and a typed [code]refusal[/code].

## The four ways in which a call ends.
enum Kind {
	DONE,  ## It happened, exactly once.
	REJECTED,  ## It didn't happen. [member reason] says why.
	UNAVAILABLE,  ## It didn't happen. You can try again later.
	UNCERTAIN,  ## It may have happened. Read the state before you try again.
}

## How the call ended.
var kind := Kind.UNAVAILABLE
## Whether the call happened.
var is_done: bool:
	get:
		return kind == Kind.DONE
## The value as the world sent it, also with fields that your generated types don't have.
var json: Variant = null
## Why the call was rejected, such as [code]not-enough-gold[/code]. It's empty for the other kinds.
var reason := ""
## A sentence for developers. It may be empty.
var detail := ""
## With [code]bad-arguments[/code]: the argument that breaks a limit, such as [code]name[/code].
var field := ""
## Whether the arguments break a limit. If [member field] is empty, all of them do together.
var has_field := false
## How long to wait before you repeat an unavailable call.
var retry_after_ms := 0
## The position in the log that decided the command, or that the query saw. Otherwise it's -1.
var order := -1
## The epoch of the region that answered, or -1. Compare it before [member order].
var epoch := -1
## The place of an unavailable log-in in the line, or 0. 1 is next.
var place_in_line := 0
## The name of the call that is done, if the outcome came from one.
var cause_call := ""
## The region that ran that call, if it's regional.
var cause_region := ""


func _init(from: BlueMarbleOutcome = null) -> void:
	if from != null:
		copy_from(from)


func _to_string() -> String:
	var why := "" if detail.is_empty() else " (%s)" % detail
	match kind:
		Kind.DONE:
			return "done"
		Kind.REJECTED:
			return "rejected: " + reason + why
		Kind.UNAVAILABLE:
			return "unavailable: it didn't happen, so try again later" + why
	return "uncertain: it may have happened, so read the state before you try again" + why


## Makes the outcome of a call that happened.
static func done(result: Variant = null) -> BlueMarbleOutcome:
	var made := BlueMarbleOutcome.new()
	made.kind = Kind.DONE
	made.json = result
	return made


## Makes the outcome of a refused call.
static func rejected(why: String, sentence := "") -> BlueMarbleOutcome:
	var made := BlueMarbleOutcome.new()
	made.kind = Kind.REJECTED
	made.reason = why
	made.detail = sentence
	return made


## Makes the refusal of an argument that breaks a limit.
static func bad_arguments(sentence: String, argument := "") -> BlueMarbleOutcome:
	var made := rejected("bad-arguments", sentence)
	made.field = argument
	made.has_field = true
	return made


## Makes the outcome of a call that may work later.
static func unavailable(after_ms: int, sentence := "") -> BlueMarbleOutcome:
	var made := BlueMarbleOutcome.new()
	made.retry_after_ms = after_ms
	made.detail = sentence
	return made


## Makes the outcome of a call that may have happened.
static func in_doubt() -> BlueMarbleOutcome:
	var made := BlueMarbleOutcome.new()
	made.kind = Kind.UNCERTAIN
	return made


## Whether the call was rejected for this reason.
func is_rejected_for(why: String) -> bool:
	return kind == Kind.REJECTED and reason == why


## Returns a copy with another [member detail].
func with_detail(sentence: String) -> BlueMarbleOutcome:
	var copy := BlueMarbleOutcome.new(self)
	copy.detail = sentence
	return copy


## Takes over all that this class knows of another outcome.
func copy_from(other: BlueMarbleOutcome) -> void:
	kind = other.kind
	json = other.json
	reason = other.reason
	detail = other.detail
	field = other.field
	has_field = other.has_field
	retry_after_ms = other.retry_after_ms
	order = other.order
	epoch = other.epoch
	place_in_line = other.place_in_line
	cause_call = other.cause_call
	cause_region = other.cause_region
