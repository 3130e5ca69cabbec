extends RefCounted
## The text in a device's store, as it is now: the players whom the device remembers.
##
## The device's keys make one for each step. The TypeScript and C# clients have the same text.
## 1. The latest player stands at the top. The rest stand in `others`.
## 2. Only a key proves a guest, so no limit drops it. Worlds on this machine are the exception.
## 3. A store that can't be read never counts as empty: a new guest would overwrite the player.
## 4. `world` has the highest rank that the device has met.

const _Remembered := preload("remembered.gd")

# The device keeps this many players whom it may forget. Each costs a question in an unknown world.
const DISPENSABLE_MAX := 8

## The latest player comes first.
var all: Array[_Remembered] = []
var world: Variant = null
## Why the store has failed, or empty.
var error := ""

var _store: BlueMarbleDeviceStore


func _init(store: BlueMarbleDeviceStore) -> void:
	_store = store
	var text: Variant = store.read()
	if text is not String:
		_fail()
		return
	var stored := BlueMarbleJson.fields(BlueMarbleJson.parse(BlueMarbleJson.as_string(text)))
	world = stored.get("world")
	for each: Variant in [stored] + BlueMarbleJson.items(stored.get("others")):
		var known := _Remembered.new(each)
		if known.is_complete():
			all.append(known)


## Returns null if the store doesn't have this device.
func find(device: String) -> _Remembered:
	for known in all:
		if known.device == device:
			return known
	return null


## Returns whether the store has saved it. It never writes to a store that it couldn't read.
func write() -> bool:
	if not error.is_empty():
		return false
	var dispensable := 0
	var kept: Array[Dictionary] = []
	for known in all:
		dispensable += int(known.is_dispensable())
		if not known.is_dispensable() or dispensable <= DISPENSABLE_MAX:
			kept.append(known.to_json())
	var top := {} if kept.is_empty() else kept[0].merged({"others": kept.slice(1)})
	if world != null:
		# Any other field might be one that JSON can't carry, and the text would then be empty.
		top["world"] = {
			"origin": BlueMarbleJson.as_string(BlueMarbleJson.at(world, "origin")),
			"rank": BlueMarbleJson.as_int(BlueMarbleJson.at(world, "rank")),
		}
	if not _store.write("" if top.is_empty() else BlueMarbleJson.stringify(top)):
		_fail()
	return error.is_empty()


func _fail() -> void:
	error = "the device's store has failed" if _store.error.is_empty() else _store.error
