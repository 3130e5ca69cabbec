extends Node2D
## Puts the player on the map, and turns their keys into steps and calls.

const STRIKE_SENTENCES := {
	GameWorld.Glade.StrikeRefusal.NO_SLIME_NEAR: "No slime is within reach.",
	GameWorld.Glade.StrikeRefusal.TIRED: "",
}
const DRINK_SENTENCES := {
	GameWorld.Glade.DrinkRefusal.NOT_ENOUGH_ITEMS: "You have no potion. The stall sells them.",
}

@onready var _figures: BlueMarbleFigures = $Figures
@onready var _camera: Camera2D = $Camera
@onready var _hud: Hud = $Hud


func _ready() -> void:
	_figures.client = Net
	Net.state_changed.connect(_on_state_changed)
	Net.position.map_changed.connect(_on_map_changed)
	Net.world.glade.fainted.connect(_on_fainted)
	var entered := await Net.position.enter_map()
	if not entered.is_done:
		_leave(Net.why_not(entered))


func _process(delta: float) -> void:
	Net.position.walk(Input.get_vector("left", "right", "up", "down"), delta)
	if Net.position.map:
		_camera.position = Net.position.point * _figures.pixels_per_tile


func _unhandled_input(event: InputEvent) -> void:
	if event.is_action_pressed("strike"):
		var struck := await Net.world.glade.strike()
		_hud.say(Net.why_not(struck, struck.refusal, STRIKE_SENTENCES))
	elif event.is_action_pressed("drink"):
		var drank := await Net.world.glade.drink()
		_hud.say(Net.why_not(drank, drank.refusal, DRINK_SENTENCES))


func _on_map_changed(map: BlueMarbleMap) -> void:
	_camera.limit_right = int(map.width * _figures.pixels_per_tile)
	_camera.limit_bottom = int(map.height * _figures.pixels_per_tile)


func _on_fainted(_push: GameWorld.Glade.FaintedPush) -> void:
	_hud.say("You have fainted, and wake up rested.")


## The client repairs a lost connection by itself. Only these states need a new log-in.
func _on_state_changed(state: BlueMarbleClient.State) -> void:
	if state == BlueMarbleClient.State.REPLACED:
		_leave("You are playing in another window.")
	elif state == BlueMarbleClient.State.LOGGED_OUT:
		_leave("You are logged out.")


func _leave(farewell: String) -> void:
	Net.farewell = farewell
	get_tree().change_scene_to_file.call_deferred("res://title/title.tscn")
