extends Node
## The base of a script that answers a test's questions, which come from [code]godot.ask[/code].
##
## Each question and each answer is one line of JSON. A script overrides [method _answer].

const LINE_BYTES_MAX: int = 16 * 1024 * 1024

var _callback: JavaScriptObject
var _reader: Thread


func _ready() -> void:
	if OS.has_feature("web"):
		# The browser calls at once, without waiting for a frame.
		_callback = JavaScriptBridge.create_callback(_hear_page)
		JavaScriptBridge.get_interface("testLink").set("hear", _callback)
	else:
		_reader = Thread.new()
		_reader.start(_read_input)
	print("test link: ready")


## Returns the answer as a value that JSON can hold. It may await.
func _answer(_question: Variant) -> Variant:
	return null


## Reads a question. Whole numbers arrive as floats.
func _parse(line: String) -> Variant:
	return JSON.parse_string(line)


func _stringify(answer: Variant) -> String:
	return JSON.stringify(answer, "", false, true)


func _hear_page(arguments: Array) -> void:
	_hear(str(arguments[0]))


func _read_input() -> void:
	var line: String = OS.read_string_from_stdin(LINE_BYTES_MAX)
	while not line.is_empty():
		_hear.call_deferred(line)
		line = OS.read_string_from_stdin(LINE_BYTES_MAX)


func _hear(line: String) -> void:
	@warning_ignore("redundant_await")
	var answer: Variant = await _answer(_parse(line))
	print("test link: answer ", _stringify(answer))
