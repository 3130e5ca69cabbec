extends Node2D
## The root of a figure's scene, which notes what it's told.

var told := []


func _ready() -> void:
	told.append("ready at %s" % position)


func _figure_changed(figure: BlueMarbleFigure) -> void:
	told.append([figure.row, figure.pose, figure.row_of("arena.heroes")].duplicate(true))
