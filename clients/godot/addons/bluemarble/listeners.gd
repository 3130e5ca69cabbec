extends RefCounted
## Drops the lambdas and bound methods that listen to an object that will fire no further signal.
##
## They hold what they capture. If that includes the signal's own object, neither is ever freed.
## A plain method holds nothing. It stays, so that a game may still disconnect it.


static func drop_holders(object: Object) -> void:
	var script: Script = object.get_script()
	for declared in script.get_script_signal_list():
		var signal_name: StringName = declared["name"]
		for connection in object.get_signal_connection_list(signal_name):
			var listener: Callable = connection["callable"]
			if listener.is_custom():
				object.disconnect(signal_name, listener)
