extends RefCounted
## Writes JSON text with Godot's writer, and refuses what JSON can't carry.
##
## Godot would write 3.0 for a whole float, a text for an object, and broken JSON for most control
## characters. A gateway closes the connection for broken JSON, again at each repeat.

const _Reader := preload("json_reader.gd")

const TOO_LARGE := "the arguments do not fit in a frame"
# A list that holds another one twice, at each of many levels, would take hours to write.
const VALUES_MAX := 1_000_000

static var _unescaped := RegEx.create_from_string(r"\\\\(*SKIP)(*FAIL)|\\v|[\x01-\x1f]")

## Why the latest value was refused, or empty.
var error := ""
## The path of the refused part, such as `lines[2].gold`.
var field := ""

var _values_left := 0
var _holders := []


## Returns an empty text if it refuses the value.
func write(value: Variant, values_max := VALUES_MAX) -> String:
	error = ""
	field = ""
	_values_left = values_max
	var plain: Variant = _plain(value)
	if not error.is_empty():
		field = "" if error == TOO_LARGE else field.trim_prefix(".")
		return ""
	return _escaped(JSON.stringify(plain, "", false, true))


static func _escaped(text: String) -> String:
	var escaped := ""
	var from := 0
	for found in _unescaped.search_all(text):
		var code := 0x0B if found.get_string() == "\\v" else text.unicode_at(found.get_start())
		escaped += text.substr(from, found.get_start() - from) + "\\u%04x" % code
		from = found.get_end()
	return escaped + text.substr(from)


func _plain(value: Variant) -> Variant:
	_values_left -= 1
	if _values_left < 0:
		return _refuse(TOO_LARGE)
	match typeof(value):
		TYPE_NIL, TYPE_BOOL, TYPE_STRING, TYPE_STRING_NAME:
			return value
		TYPE_INT:
			if value > _Reader.WHOLE_MAX or value < -_Reader.WHOLE_MAX:
				return _refuse("an integer must be below 2^53: send a larger one as text")
			return value
		TYPE_FLOAT:
			var number: float = value
			if not is_finite(number):
				return _refuse("a number must not be NaN or infinite")
			if _Reader.is_whole(number):
				return int(number)
			return number
	# Dictionaries, arrays and packed arrays are the last types.
	if typeof(value) < TYPE_DICTIONARY:
		return _refuse("JSON can't carry a value of the type %s" % type_string(typeof(value)))
	for holder: Variant in _holders:
		if is_same(holder, value):
			return _refuse("a value must not contain itself")
	if _holders.size() >= _Reader.DEPTH_MAX:
		return _refuse("a value must have at most %d levels" % _Reader.DEPTH_MAX)
	_holders.push_back(value)
	var plain: Variant = _plain_fields(value) if value is Dictionary else _plain_items(value)
	_holders.pop_back()
	return plain


func _plain_items(list: Variant) -> Variant:
	var plain := []
	for item: Variant in list:
		plain.append(_plain(item))
		if not error.is_empty():
			field = "[%d]%s" % [plain.size() - 1, field]
			break
	return plain


func _plain_fields(fields: Variant) -> Variant:
	var plain := {}
	for key: Variant in fields:
		if not (key is String or key is StringName or key is int):
			return _refuse("the keys of a dictionary must be texts or integers")
		plain[str(key)] = _plain(fields[key])
		if not error.is_empty():
			field = ".%s%s" % [key, field]
			break
	return plain


func _refuse(why: String) -> Variant:
	error = why
	return null
