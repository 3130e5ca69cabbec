extends Node2D
## A row of the table [code]glade.slimes[/code]. A slain slime is invisible until it returns.

const JELLY := Color("b678e8")

var _id := 0

@onready var _health: ProgressBar = $Health


func _ready() -> void:
	Net.world.glade.struck.connect(_on_struck)


func _process(_delta: float) -> void:
	queue_redraw()


func _figure_changed(figure: BlueMarbleFigure) -> void:
	var slime := GameWorld.Glade.SlimesThing.of(figure)
	_id = slime.key
	visible = slime.health > 0
	_health.max_value = slime.full_health
	_health.value = slime.health


func _on_struck(blow: GameWorld.Glade.StruckPush) -> void:
	if blow.slime == _id:
		create_tween().tween_property(self, "self_modulate", Color.WHITE, 0.3).from(Color.RED)


func _draw() -> void:
	var wobble := sin(Time.get_ticks_msec() / 160.0 + _id) * 0.08
	draw_set_transform(Vector2.ZERO, 0, Vector2(1, 0.4))
	draw_circle(Vector2.ZERO, 18, Color(0, 0, 0, 0.2))
	draw_set_transform(Vector2.ZERO, 0, Vector2(1.1 + wobble, 0.85 - wobble))
	draw_circle(Vector2(0, -14), 16, JELLY, true, -1, true)
	draw_circle(Vector2(-7, -22), 4, JELLY.lightened(0.5), true, -1, true)
	draw_rect(Rect2(-6, -16, 3, 6), JELLY.darkened(0.7))
	draw_rect(Rect2(3, -16, 3, 6), JELLY.darkened(0.7))
