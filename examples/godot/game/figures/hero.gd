extends Node2D
## A player. The node Figures creates, moves and frees it.

const SKIN := Color("ffd9b0")
const DARK := Color("3b2f2f")

var _figure: BlueMarbleFigure
var _is_armed := false
## The weapon's angle, in radians.
var _swing := 0.0

@onready var _health: ProgressBar = $Health
## A Label shows a name as it is. A RichTextLabel with BBCode would let players style your game.
@onready var _name: Label = $Name


func _ready() -> void:
	Net.world.glade.struck.connect(_on_struck)


func _process(_delta: float) -> void:
	queue_redraw()


## Figures calls this when the hero comes into sight, and whenever their row changes.
func _figure_changed(figure: BlueMarbleFigure) -> void:
	_figure = figure
	var hero := GameWorld.Glade.HeroesThing.of(figure)
	_health.visible = hero != null
	if hero:
		_name.text = hero.name if hero.name else ""
		_health.max_value = hero.full_health
		_health.value = hero.health
		_is_armed = hero.is_armed


func _on_struck(blow: GameWorld.Glade.StruckPush) -> void:
	if blow.player == _figure.player:
		create_tween().tween_property(self, "_swing", 0.0, 0.25).from(1.8)


func _draw() -> void:
	var cloak := Color.from_hsv(fmod(_figure.player * 0.382 + 0.25, 1.0), 0.6, 0.85)
	var hop := absf(sin(Time.get_ticks_msec() / 80.0)) * 4 if _figure.is_moving else 0.0
	draw_set_transform(Vector2.ZERO, 0, Vector2(1, 0.4))
	draw_circle(Vector2.ZERO, 14, Color(0, 0, 0, 0.2))
	draw_set_transform(Vector2(0, -hop), 0, Vector2(-1 if _figure.facing.x < 0 else 1, 1))
	draw_circle(Vector2(0, -11), 12, cloak, true, -1, true)
	draw_circle(Vector2(0, -29), 12, cloak.darkened(0.2), true, -1, true)
	draw_circle(Vector2(2, -27), 8.5, SKIN, true, -1, true)
	draw_rect(Rect2(0, -30, 2, 4), DARK)
	draw_rect(Rect2(6, -30, 2, 4), DARK)
	var hand := Vector2(13, -12)
	var tip := hand + Vector2.UP.rotated(0.4 + _swing) * (26 if _is_armed else 16)
	draw_line(hand, tip, Color.AZURE if _is_armed else Color.SADDLE_BROWN, 3, true)
	draw_circle(hand, 3.5, SKIN, true, -1, true)
