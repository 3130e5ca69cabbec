extends "res://tests/test_link.gd"
## Answers questions about generated types that need no world.
##
## godot-types.test.ts generates [code]AwkwardWorld[/code] and the other scripts.

# gdlint:ignore = constant-name
const Forms := AwkwardWorld.FormsFeature


func _parse(line: String) -> Variant:
	return BlueMarbleJson.parse(line)


func _answer(question: Variant) -> Variant:
	var asked: Dictionary = question
	return await call("_" + str(asked["do"]), asked.get("given"))


func _loads(path: String) -> bool:
	var script: GDScript = load("res://" + path)
	return script != null and script.can_instantiate()


func _row(json: Variant) -> Dictionary:
	return Forms.AllRow.from_json(json).to_json()


func _newer(json: Variant) -> Dictionary:
	var row := Forms.AllRow.from_json(json)
	var refused := Forms.CountOutcome.new(BlueMarbleOutcome.rejected("brand-new"))
	return {
		"mood": [row.mood == Forms.AllRowMood.OTHER, row.json["mood"]],
		"count": [row.count, row.json.has("count")],
		"unheardOf": row.json["unheardOf"],
		"refusal": [refused.refusal == Forms.CountRefusal.OTHER, refused.reason],
	}


func _thing(_given: Variant) -> Array:
	var thing := BlueMarbleThing.new(1, {}, null)
	thing.table = "get.all"
	thing.key = "a"
	var typed := AwkwardWorld.Get.AllThing.from(thing)
	var before := typed.free_
	thing.row = {"free": true}
	var other := AwkwardWorld.Get.NodeThing.from(thing)
	return [typed.key, before, typed.free_, other, AwkwardWorld.Get.AllThing.of(null)]


func _defaults(_given: Variant) -> Dictionary:
	return Forms.PresetsValue.new().to_json()


func _texts(_given: Variant) -> Dictionary:
	return AwkwardWorld.GetFeature.FreeValue.new().to_json()


func _godot_names(_given: Variant) -> Dictionary:
	var members: Array[String] = []
	for method in ClassDB.class_get_method_list("RefCounted"):
		if not method["flags"] & METHOD_FLAG_VIRTUAL:
			members.append(method["name"])
	for each in ClassDB.class_get_signal_list("RefCounted"):
		members.append(each["name"])
	var types := Array(ClassDB.get_class_list())
	for type in TYPE_MAX:
		types.append(type_string(type))
	return {"members": members, "types": types}


# Returns how many objects are left of a client and a world whose listeners hold them.
func _left_objects(_given: Variant) -> int:
	# Each of the first two awaits adds an object of its own.
	await get_tree().process_frame
	_use_and_free()
	await get_tree().process_frame
	var before := Performance.get_monitor(Performance.OBJECT_COUNT)
	_use_and_free()
	await get_tree().process_frame
	return int(Performance.get_monitor(Performance.OBJECT_COUNT) - before)


func _use_and_free() -> void:
	var client := BlueMarbleClient.new()
	var world := AwkwardWorld.new(client)
	world.forms.count_pushed.connect(func(_push: Variant) -> void: print(world))
	var watch := world.forms.watch_count(self, 1)
	watch.changed.connect(func(_value: int) -> void: watch.stop())
	client.free()


func _without_client(_given: Variant) -> Array:
	var client := BlueMarbleClient.new()
	var world := AwkwardWorld.new(client)
	client.free()
	world.still.set_pose()
	var outcome := await world.forms.inner([])
	var is_unavailable := outcome.kind == BlueMarbleOutcome.Kind.UNAVAILABLE
	return [is_unavailable, outcome.value.to_json(), world.forms.watch_count(self, 1).is_active]
