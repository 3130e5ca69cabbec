extends RefCounted
## The calls of the world, as its gateways have described them.
##
## The session asks here before each call, so a game that is older or newer than its world gets a
## clear answer. A world that changes its calls describes them again.

const _CallFacts := preload("call_facts.gd")

const PUSH := "calls"
const UNKNOWN := "unknown-call"
# Machines are upgraded within minutes.
const UPGRADING_RETRY_MS := 1000
const GUARANTEES: Array[String] = ["linearizable", "regional", "tunable", "convergent", "ephemeral"]

## It's empty before the first description.
var version := ""
## The rows of these tables move with their players.
var player_tables: Dictionary[String, bool] = {}

var _calls: Dictionary[String, _CallFacts] = {}


func is_described() -> bool:
	return not version.is_empty()


func find(name: String) -> _CallFacts:
	return _calls.get(name)


func may_have(name: String) -> bool:
	return not is_described() or _calls.has(name)


## Explains a call that has no facts. Only a description says whether it may be repeated.
func missing(name: String) -> BlueMarbleOutcome:
	if not is_described():
		var early := "no gateway has described the world's calls yet: await the log-in"
		return BlueMarbleOutcome.unavailable(UPGRADING_RETRY_MS, early)
	var sentence := "the world has no call %s: update the game, or generate its types again"
	return BlueMarbleOutcome.rejected(UNKNOWN, sentence % name)


## While a world is upgraded, some gateways know a call and others don't yet.
func why_not(name: String) -> BlueMarbleOutcome:
	if not may_have(name):
		return missing(name)
	var why := "the world is older than this game, or is being upgraded"
	var sentence := "the gateway doesn't know %s yet: %s" % [name, why]
	return BlueMarbleOutcome.unavailable(UPGRADING_RETRY_MS, sentence)


## Returns false for what no gateway sends. It ignores features with a guarantee of later releases.
func read(value: Variant) -> bool:
	var described := BlueMarbleJson.fields(value)
	var next_version := BlueMarbleJson.as_string(described.get("version"))
	if next_version.is_empty() or described.get("features") is not Dictionary:
		return false
	version = next_version
	_calls = {}
	var features: Dictionary = described["features"]
	for feature: String in features:
		_read_feature(feature, BlueMarbleJson.fields(features[feature]))
	player_tables = {}
	for table: Variant in BlueMarbleJson.items(described.get("playerTables")):
		player_tables[BlueMarbleJson.as_string(table)] = true
	return true


func _read_feature(feature: String, described: Dictionary) -> void:
	var guarantee := GUARANTEES.find(BlueMarbleJson.as_string(described.get("guarantee")))
	if guarantee < 0:
		return
	for kind: BlueMarbleCall.Kind in BlueMarbleCall.Kind.values():
		var facts := _CallFacts.new(kind, guarantee as BlueMarbleCall.Guarantee)
		var names: Variant = described.get("commands" if facts.has_command_id else "queries")
		for name: Variant in BlueMarbleJson.items(names):
			_calls[feature + "." + BlueMarbleJson.as_string(name)] = facts
