extends RefCounted
## Drops the listeners of an object that will fire no further signal.
##
## A lambda holds what it captures. If that includes the signal's own object, neither is ever freed.


static func drop_all(object: Object) -> void:
	var script: Script = object.get_script()
	for declared in script.get_script_signal_list():
		var signal_name: StringName = declared["name"]
		for connection in object.get_signal_connection_list(signal_name):
			var listener: Callable = connection["callable"]
			object.disconnect(signal_name, listener)
