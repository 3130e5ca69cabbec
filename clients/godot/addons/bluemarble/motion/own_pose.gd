extends RefCounted
## Sends the player's pose when it has changed, at most ten times a second, and after each entry.
##
## The position owns one. Nothing queues: a call holds the newest pose.

signal changed
signal refused(mistake: String)

const _CallFacts := preload("../session/call_facts.gd")
const _Request := preload("../session/request.gd")
const _Session := preload("../session/session.gd")

const EVERY_MS := 100.0

## The game gets this copy, and may change it in place.
var pose := {}

var _session: _Session
# The last pose that can be sent.
var _checked := {}
var _has_pose := false
var _is_sent := false
var _sent := {}
var _sent_at_ms := -INF
var _is_reported := false


func _init(session: _Session) -> void:
	_session = session


## A pose that can't be sent leaves the last one.
func take(next: Dictionary) -> void:
	var refusal := _Request.refusal_of(next)
	if refusal != null:
		_answered(refusal)
	elif not _has_pose or next != _checked:
		_has_pose = true
		_checked = next.duplicate(true)
		changed.emit()
	if pose != _checked:
		pose = _checked.duplicate(true)


func forget() -> void:
	pose = {}
	_checked = {}
	_has_pose = false


## The gateway may lack the pose, because the player has entered or the world's code has changed.
func repeat() -> void:
	_is_sent = false


## Call it only while a region has the player.
func send_due(now_ms: float) -> void:
	if pose != _checked:
		take(pose)
	if not _has_pose or (_is_sent and _sent == _checked) or now_ms < _sent_at_ms + EVERY_MS:
		return
	_is_sent = true
	_sent = _checked
	_sent_at_ms = now_ms
	_session.call_with("position.pose", _CallFacts.position(), _checked, null, _answered)


# Nobody awaits a pose, so a signal reports a mistake, once.
func _answered(outcome: BlueMarbleOutcome) -> void:
	if outcome.is_done:
		return
	if outcome.kind != BlueMarbleOutcome.Kind.REJECTED or outcome.reason == "too-fast":
		repeat()
	elif not _is_reported and outcome.reason in ["bad-arguments", "unknown-call"]:
		_is_reported = true
		var cause := outcome.detail if outcome.detail != "" else "the gateway is too old"
		refused.emit("Nobody sees this pose: " + cause)
