extends Node
## Loads each script and scene that the command line names, so that the engine prints its errors.


func _ready() -> void:
	for path: String in OS.get_cmdline_user_args():
		var loaded: Resource = load("res://" + path)
		if loaded == null:
			push_error("res://%s doesn't load." % path)
	get_tree().quit()
