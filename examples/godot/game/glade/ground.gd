extends Node2D
## Draws the map that the world has sent. Replace it with a TileMapLayer once you have art.

const TILE := 48.0
const GRASS := Color("7cbf5a")
const WATER := Color("58b0dc")
const LEAVES := Color("2f7d4a")
const FLOWERS: Array[Color] = [Color("fff6d6"), Color("ffd84f"), Color("f79ac0")]


func _ready() -> void:
	Net.position.map_changed.connect(queue_redraw.unbind(1))


func _draw() -> void:
	var map := Net.position.map
	if map == null:
		return
	# A tree overlaps its neighbors, so the whole floor comes first.
	for paint: Callable in [_draw_floor, _draw_plant]:
		for y in map.height:
			for x in map.width:
				var middle := Vector2(x + 0.5, y + 0.5)
				paint.call(middle * TILE, map.tile_at(middle), hash(middle))


func _draw_floor(at: Vector2, kind: BlueMarbleMap.TileKind, chance: int) -> void:
	var color := WATER if kind == BlueMarbleMap.TileKind.WATER else GRASS
	var square := Rect2(at - Vector2.ONE * TILE / 2, Vector2.ONE * TILE)
	draw_rect(square, color.darkened(chance % 3 * 0.02))


func _draw_plant(at: Vector2, kind: BlueMarbleMap.TileKind, chance: int) -> void:
	var spot := at + Vector2(chance % 29 - 14, chance % 31 - 15)
	if kind == BlueMarbleMap.TileKind.WALL:
		var leaves := LEAVES.lightened(chance % 4 * 0.04)
		draw_circle(at + Vector2(3, 7), 29, Color(0, 0.15, 0.1, 0.25))
		draw_circle(at, 29, leaves, true, -1, true)
		draw_circle(at + Vector2(-6, -7), 17, leaves.lightened(0.1), true, -1, true)
	elif kind == BlueMarbleMap.TileKind.WATER:
		draw_line(spot - Vector2(7, 0), spot + Vector2(7, 0), WATER.lightened(0.4), 2)
	elif chance % 5 == 0:
		draw_circle(spot, 3, FLOWERS[chance % 3], true, -1, true)
	elif chance % 5 == 1:
		var blades: PackedVector2Array = [spot + Vector2(-4, -6), spot, spot + Vector2(3, -8)]
		draw_polyline(blades, GRASS.darkened(0.2), 2)
