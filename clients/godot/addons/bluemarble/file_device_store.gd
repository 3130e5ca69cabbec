class_name BlueMarbleFileDeviceStore
extends BlueMarbleDeviceStore
## Remembers the player in a file. A crash during a write leaves the former text or the new one.

const _OWNER_ONLY := FileAccess.UNIX_READ_OWNER | FileAccess.UNIX_WRITE_OWNER

var _path: String
var _next_path: String


## One file holds one player. Choose a folder that only this user can read.
func _init(path: String) -> void:
	_path = path
	_next_path = path + ".new"


func read() -> Variant:
	# On Windows, Godot renames in two steps: it deletes the former file first.
	var is_renaming := not FileAccess.file_exists(_path)
	var path := _next_path if is_renaming else _path
	if not FileAccess.file_exists(path):
		return ""
	var file := FileAccess.open(path, FileAccess.READ)
	if file == null:
		_fail("read", FileAccess.get_open_error())
		return null
	var text := file.get_as_text()
	file.close()
	if is_renaming:
		# The next write would overwrite the only copy.
		DirAccess.rename_absolute(_next_path, _path)
	return text


func write(text: String) -> bool:
	var folder := _path.get_base_dir()
	if not DirAccess.dir_exists_absolute(folder):
		DirAccess.make_dir_recursive_absolute(folder)
	var file := FileAccess.open(_next_path, FileAccess.WRITE)
	if file == null:
		return _fail("write", FileAccess.get_open_error())
	if OS.get_name() in ["Linux", "macOS"]:
		FileAccess.set_unix_permissions(_next_path, _OWNER_ONLY)
	file.store_string(text)
	file.close()
	# Godot doesn't report a disk that is full when it closes a file.
	if FileAccess.get_file_as_string(_next_path) != text:
		return _fail("write", ERR_FILE_CANT_WRITE)
	var renamed := DirAccess.rename_absolute(_next_path, _path)
	return renamed == OK or _fail("replace", renamed)


func _fail(verb: String, cause: Error) -> bool:
	error = "the game can't %s %s: %s" % [verb, _path, error_string(cause)]
	return false
