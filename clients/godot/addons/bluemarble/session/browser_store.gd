extends BlueMarbleDeviceStore
## Remembers the player in the browser's localStorage.
##
## On the web, `user://` is a copy in memory that the engine saves later. A tab that closes would
## lose its newest key there, and two tabs would overwrite each other's guest.

var _name: String


func _init(name: String) -> void:
	_name = name


## A blocked storage has no player to overwrite, so only its writes fail.
func read() -> Variant:
	var storage := _storage()
	return "" if storage == null else BlueMarbleJson.as_string(storage.call("getItem", _name))


func write(text: String) -> bool:
	var storage := _storage()
	if storage != null:
		storage.call("setItem", _name, text)
	# The bridge passes no exception on, so only a read shows that the storage is full.
	if storage != null and read() == text:
		return true
	error = "this page's storage is blocked or full"
	return false


# A browser may throw for this property. The bridge catches that, but not in `get_interface`.
static func _storage() -> JavaScriptObject:
	var storage: Variant = JavaScriptBridge.get_interface("window").get("localStorage")
	return storage if storage is JavaScriptObject else null
