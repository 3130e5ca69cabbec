class_name BlueMarbleLayerTile
extends RefCounted
## The seen columns of one tile of a [BlueMarbleLayer], as they were when you read it.
##
## Each method returns [code]otherwise[/code] if the layer has no seen column of that name and kind.

var _columns: Array
var _code: int


func _init(columns: Array = [], code := 0) -> void:
	_columns = columns
	_code = code


## Reads a column of [code]t.word[/code].
func word(column: String, otherwise := "") -> String:
	var at := _find(column, "word")
	if at < 0:
		return otherwise
	var words := BlueMarbleJson.items(BlueMarbleJson.fields(_columns[at]).get("words"))
	var index := _index_at(at)
	return BlueMarbleJson.as_string(words[index]) if index < words.size() else otherwise


## Reads a column of [code]t.int[/code].
func integer(column: String, otherwise := 0) -> int:
	var at := _find(column, "integer")
	if at < 0:
		return otherwise
	return BlueMarbleJson.as_int(BlueMarbleJson.fields(_columns[at]).get("min")) + _index_at(at)


## Reads a column of [code]t.flag[/code].
func flag(column: String, otherwise := false) -> bool:
	var at := _find(column, "flag")
	return otherwise if at < 0 else _index_at(at) == 1


static func _bits_of(column: Dictionary) -> int:
	var highest := 1
	match BlueMarbleJson.as_string(column.get("kind")):
		"word":
			highest = BlueMarbleJson.items(column.get("words")).size() - 1
		"integer":
			highest = (
				BlueMarbleJson.as_int(column.get("max")) - BlueMarbleJson.as_int(column.get("min"))
			)
	var bits := 0
	while highest > 0:
		highest >>= 1
		bits += 1
	return bits


func _find(name: String, kind: String) -> int:
	for at in _columns.size():
		var column := BlueMarbleJson.fields(_columns[at])
		if (
			BlueMarbleJson.as_string(column.get("name")) == name
			and BlueMarbleJson.as_string(column.get("kind")) == kind
		):
			return at
	return -1


# The first column has the lowest bits of the code.
func _index_at(column: int) -> int:
	var rest := _code
	for at in column:
		rest >>= _bits_of(BlueMarbleJson.fields(_columns[at]))
	return rest & ((1 << _bits_of(BlueMarbleJson.fields(_columns[column]))) - 1)
