extends "test_link.gd"
## Lists the names that a class inherits, and the names of Godot's classes.
##
## A question is a script's path, and then the names of any inner classes. An empty one asks for the
## classes.


func _answer(question: Variant) -> Variant:
	var words: Array = question
	if words.is_empty():
		return ClassDB.get_class_list()
	var script: Script = load("res://%s" % words[0])
	for inner: String in words.slice(1):
		script = script.get_script_constant_map()[inner]
	var native: StringName = script.get_instance_base_type()
	var names: Array = Array(ClassDB.class_get_integer_constant_list(native))
	var members: Array[Dictionary] = ClassDB.class_get_method_list(native)
	members.append_array(ClassDB.class_get_property_list(native))
	members.append_array(ClassDB.class_get_signal_list(native))
	var base: Script = script.get_base_script()
	while base != null:
		names.append_array(base.get_script_constant_map().keys())
		members.append_array(base.get_script_method_list())
		members.append_array(base.get_script_property_list())
		members.append_array(base.get_script_signal_list())
		base = base.get_base_script()
	for member: Dictionary in members:
		names.append(member["name"])
	return names
