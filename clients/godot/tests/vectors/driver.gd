extends "../test_link.gd"
## Carries out the commands of the vectors' runner on the GDScript client.
##
## clients/vectors/README.md lists the commands. Each frame or formula has a script in formulas/.
## Scripts load at their first use, so one that doesn't compile fails only its own vectors.

const FORMULA: String = "res://tests/vectors/formulas/%s.gd"
const GAME: String = "res://tests/vectors/game.gd"

var _formulas: Dictionary[String, GDScript] = {}
var _game_script: GDScript
var _typed_script: GDScript
var _game: RefCounted
var _objects_before: int = 0


func _parse(line: String) -> Variant:
	return BlueMarbleJson.parse(line)


func _stringify(answer: Variant) -> String:
	return BlueMarbleJson.stringify(answer)


func _answer(question: Variant) -> Variant:
	var command: Dictionary = question
	var action: String = command["do"]
	if action == "end":
		return _end()
	if action == "start":
		_start()
	if not _formulas.has(action):
		var path: String = FORMULA % action
		_formulas[action] = load(path) if ResourceLoader.exists(path) else null
	if _formulas[action] != null:
		return _formulas[action].call("answer", command)
	if _game == null:
		return {"thrown": "There is no formula %s, and no game." % action}
	return _game.call("carry_out", command)


func _start() -> void:
	if _game_script == null:
		_game_script = load(GAME)
		# Its inner classes would count as objects of the first conversation with types.
		_typed_script = load("res://tests/vectors/typed.gd")
	_objects_before = _objects()
	if _game_script != null and _game_script.can_instantiate():
		_game = _game_script.new()


## Frees the game, and returns how many objects it leaves behind.
func _end() -> int:
	if _game == null:
		return 0
	_game.call("end")
	_game = null
	return _objects() - _objects_before


## Doesn't count scripts, which load on the way.
func _objects() -> int:
	var all: float = Performance.get_monitor(Performance.OBJECT_COUNT)
	return int(all - Performance.get_monitor(Performance.OBJECT_RESOURCE_COUNT))
