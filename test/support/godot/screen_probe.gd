extends "res://tests/test_link.gd"
## Tells a test what a game shows. It's an autoload. A list asks it to press those buttons in one frame.
##
## Drawing is slow without a graphics card, so the game draws only for the question "picture".


func _init() -> void:
	RenderingServer.render_loop_enabled = false


func _answer(question: Variant) -> Variant:
	if question is String:
		RenderingServer.render_loop_enabled = true
		await RenderingServer.frame_post_draw
		RenderingServer.render_loop_enabled = false
		var picture := get_viewport().get_texture().get_image()
		return Marshalls.raw_to_base64(picture.save_png_to_buffer())
	if question is Array:
		for button: String in question:
			(get_tree().root.find_child(button, true, false) as Button).pressed.emit()
		return null
	var texts: Array[Dictionary] = []
	var bars: Array[Dictionary] = []
	for control: Control in get_tree().root.find_children("*", "Control", true, false):
		if not control.is_visible_in_tree():
			continue
		var middle := control.get_global_transform_with_canvas() * (control.size / 2)
		if control is ProgressBar:
			bars.append(_describe_bar(control))
		elif control is Label or control is Button or control is LineEdit:
			var text: String = control.get("placeholder_text" if control is LineEdit else "text")
			texts.append({"text": text, "x": middle.x, "y": middle.y})
	return {"texts": texts, "bars": bars, "frame": Engine.get_process_frames()}


## A figure is named by its label, or else by its scene. Its position is in pixels of the map.
func _describe_bar(bar: ProgressBar) -> Dictionary:
	var figure: Node2D = bar.get_parent()
	var label: Label = figure.get_node_or_null("Name")
	return {
		"name": label.text if label else figure.scene_file_path.get_file().get_basename(),
		"x": figure.position.x,
		"y": figure.position.y,
		"health": bar.value,
	}
