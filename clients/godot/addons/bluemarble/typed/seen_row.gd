class_name BlueMarbleSeenRow
extends RefCounted
## The base of the generated class for the things of each table.

## The thing whose row this is. It's null for a row that came from a player's figure.
var thing: BlueMarbleThing

var _of_figure: BlueMarbleFigure
var _table: String


## Returns whether a figure is a thing of the table, or a player with a row in it.
static func shows(figure: BlueMarbleFigure, table: String) -> bool:
	return figure != null and (figure.table == table or not figure.row_of(table).is_empty())


func _init(seen: BlueMarbleThing, figure: BlueMarbleFigure = null, table: String = "") -> void:
	thing = seen
	_of_figure = figure
	_table = table


func _row() -> Dictionary:
	return thing.row if thing != null else _of_figure.row_of(_table)


func _key() -> Variant:
	return thing.key if thing != null else _of_figure.player
