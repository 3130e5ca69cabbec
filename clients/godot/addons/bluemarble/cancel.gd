class_name BlueMarbleCancel
extends RefCounted
## Stops the wait for the calls that have it in their options.
##
## A command that may have happened then ends as uncertain. Any other call ends as unavailable.

## Fires once, at the first [method cancel].
signal canceled

## Whether [method cancel] was called.
var is_canceled := false


## Stops all waits, and also those that begin later.
func cancel() -> void:
	if not is_canceled:
		is_canceled = true
		canceled.emit()
