class_name BlueMarbleSeenRow
extends RefCounted
## The base of the generated class for the things of each table.

## The thing whose row this is.
var thing: BlueMarbleThing


## Returns a figure's own thing, or the one that has its player's row in a table. It may be null.
static func thing_in(figure: BlueMarbleFigure, table: String) -> BlueMarbleThing:
	if figure == null:
		return null
	return figure.thing if figure.thing != null else figure.thing_of(table)


func _init(seen: BlueMarbleThing) -> void:
	thing = seen
