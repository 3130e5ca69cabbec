extends Node
## Shows what the add-on makes of JSON, arguments, addresses and files.

const Edits := preload("res://addons/bluemarble/edits.gd")
const Gateways := preload("res://addons/bluemarble/session/gateways.gd")
const InstanceSlot := preload("res://addons/bluemarble/session/instance_slot.gd")
const Request := preload("res://addons/bluemarble/session/request.gd")

const FILE := "user://probe/player.json"


func rewritten(text: String) -> String:
	return BlueMarbleJson.stringify(BlueMarbleJson.parse(text))


func all_read(texts: Array) -> Array:
	return texts.map(BlueMarbleJson.parse)


func types(text: String) -> Array:
	var values := BlueMarbleJson.items(BlueMarbleJson.parse(text))
	return values.map(func(value: Variant) -> String: return type_string(typeof(value)))


func written() -> String:
	return BlueMarbleJson.stringify({&"a": 3.0, 7: PackedFloat64Array([-0.0, 0.5]), "b": &"c"})


## Returns the field of each refused value.
func refused_fields() -> Array:
	var ring := {}
	ring["next"] = [ring]
	var doubled := []
	var deep := []
	for _level in 60:
		doubled = [doubled, doubled]
	for _level in 300:
		deep = [deep]
	var all := [
		{"lines": [1, {"gold": NAN}]},
		{"gold": -INF},
		{"id": 1 << 53},
		{"at": Vector2.ONE},
		{"who": self},
		{"keys": {1.5: 1}},
		ring,
		doubled,
		{"text": "狼".repeat(6000)},
		deep,
	]
	var fields := all.map(func(args: Variant) -> String: return Request.refusal_of(args).field)
	ring.clear()
	return fields


func dialled(given: Array, variable: String, page: String) -> PackedStringArray:
	var urls := PackedStringArray()
	for address in Gateways.named(PackedStringArray(given), variable, page):
		urls.append_array(Gateways.to_dial(address))
	return urls


## Lays out the files that a crash leaves, and returns what a store reads before and after a write.
func read_after_crash(files: Dictionary) -> Array:
	var store := BlueMarbleFileDeviceStore.new(FILE)
	store.write("")
	DirAccess.remove_absolute(FILE)
	for ending: String in files:
		FileAccess.open(FILE + ending, FileAccess.WRITE).store_string(str(files[ending]))
	return [store.read(), store.write("later"), store.read()]


func files_of_instances(count: int) -> Array:
	var held := {}
	var claim := func(slot: int) -> bool: return not held.has(slot)
	for _instance in count:
		var slot := InstanceSlot.first_free(claim)
		held[slot] = InstanceSlot.path_in(slot, "player.json")
	return held.values()


## Each edit puts 150 further levels at the bottom of a result.
func depth_after_edits(count: int) -> int:
	var edits := []
	for edit in count:
		var path := []
		path.resize(150 * edit)
		path.fill(0)
		edits.append(path + [BlueMarbleJson.parse("[".repeat(150) + "1" + "]".repeat(150))])
	var value: Variant = Edits.edited(1, edits)
	var depth := 0
	while value is Array:
		value = BlueMarbleJson.at(value, 0)
		depth += 1
	return depth
