extends Node2D
## A row of the table [code]glade.stalls[/code]. The shop opens near it.

const WOOD := Color("9a6238")


func _draw() -> void:
	draw_rect(Rect2(-46, -4, 96, 10), Color(0, 0, 0, 0.2))
	for x: float in [-42, 37]:
		draw_rect(Rect2(x, -60, 5, 40), WOOD.darkened(0.3))
	draw_rect(Rect2(-44, -24, 88, 24), WOOD)
	draw_rect(Rect2(-47, -27, 94, 6), WOOD.lightened(0.25))
	for x: float in [-26, -11]:
		draw_rect(Rect2(x - 2, -43, 4, 6), Color.AZURE)
		draw_circle(Vector2(x, -33), 6, Color.CRIMSON, true, -1, true)
	draw_line(Vector2(6, -29), Vector2(32, -38), Color.AZURE, 3, true)
	for stripe in 6:
		var cloth := Color("e8574f") if stripe % 2 == 0 else Color("fff3dc")
		draw_rect(Rect2(stripe * 16 - 48, -80, 16, 22), cloth)
		draw_circle(Vector2(stripe * 16 - 40, -58), 8, cloth)
