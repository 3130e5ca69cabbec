extends RefCounted
## Gives each instance that the editor runs a device file of its own.
##
## All instances share `user://`. As one player, they would throw each other out.
## Godot can't lock a file, so an instance holds its slot by listening on a port of 127.0.0.1.
## It accepts nothing there. The system frees the port after a crash, and keeps it at a breakpoint.

# The editor runs at most 20 instances.
const SLOTS_MAX := 32
# These ports lie below those that systems give to outgoing connections.
const FIRST_PORT := 20000
const PROJECTS_MAX := 300

static var _lock: TCPServer = null
static var _slot := 0


## Returns this process's slot, from 1.
static func own() -> int:
	if _lock == null:
		_lock = TCPServer.new()
		var base := FIRST_PORT + posmod(OS.get_user_data_dir().hash(), PROJECTS_MAX) * SLOTS_MAX
		_slot = first_free(
			func(slot: int) -> bool: return _lock.listen(base + slot, "127.0.0.1") == OK
		)
	return _slot


## If the system lets the game claim no slot, all instances share the first.
static func first_free(claim: Callable) -> int:
	for slot in range(1, SLOTS_MAX + 1):
		if claim.call(slot):
			return slot
	return 1


static func path_in(slot: int, path: String) -> String:
	return path if slot == 1 else "%s.%d" % [path, slot]
