class_name BlueMarbleJson
extends RefCounted
## Reads JSON values without errors: a missing or wrong part gives a default.
##
## JSON values are plain variants. A whole number up to 2^53 - 1 is always an [int], and any other
## number is a [float].

const _Reader := preload("json_reader.gd")
const _Writer := preload("json_writer.gd")


## Returns a field of a dictionary or an item of an array, or [code]null[/code].
static func at(value: Variant, key: Variant) -> Variant:
	if value is Dictionary:
		var all: Dictionary = value
		return all.get(key)
	if value is Array and key is int:
		var list: Array = value
		var index: int = key
		if index >= 0 and index < list.size():
			return list[index]
	return null


## Returns a whole number, or [param otherwise].
static func as_int(value: Variant, otherwise := 0) -> int:
	if value is int:
		return value
	if value is float:
		var number: float = value
		if _Reader.is_whole(number):
			return int(number)
	return otherwise


## Returns any number, or [param otherwise].
static func as_float(value: Variant, otherwise := 0.0) -> float:
	if value is float or value is int:
		return value
	return otherwise


## Returns a text, or [param otherwise].
static func as_string(value: Variant, otherwise := "") -> String:
	if value is String:
		return value
	return otherwise


## Whether the value is [code]true[/code].
static func as_bool(value: Variant) -> bool:
	return value is bool and value


## Returns the array itself, or an empty one for any other value.
static func items(value: Variant) -> Array:
	if value is Array:
		return value
	return []


## Returns the dictionary itself, or an empty one for any other value.
static func fields(value: Variant) -> Dictionary:
	if value is Dictionary:
		return value
	return {}


## Whether the value is a whole number of at least 0.
static func is_count(value: Variant) -> bool:
	return as_int(value, -1) >= 0


## Whether the value is an [int] or a [float].
static func is_number(value: Variant) -> bool:
	return value is int or value is float


## Reads JSON text, and returns [code]null[/code] if it's damaged. Godot's strings can't hold
## U+0000 or half of a surrogate pair, so each becomes U+FFFD.
static func parse(text: String) -> Variant:
	return _Reader.read(text)


## Writes JSON text, with whole numbers as integers. It's empty if JSON can't carry the value.
static func stringify(value: Variant) -> String:
	return _Writer.new().write(value)


## Counts a text as the world's limits do. Most emoji count 2.
static func utf16_length(text: String) -> int:
	return text.to_utf16_buffer().size() >> 1
