extends "client_realms.gd"
## The live queries of a client.
##
## [BlueMarbleClient] inherits these methods.

const _Watches := preload("watches.gd")

var _watches: _Watches


## Watches a query, such as [code]auction.lots[/code], until [param watcher] is freed or leaves the
## tree. With null it lasts until [method BlueMarbleWatch.stop]. Don't await this method: the first
## result comes by a signal in a later frame. Generated code passes its typed watch as [param into].
func watch(
	query: String, args: Variant, watcher: Node, into: BlueMarbleWatch = null
) -> BlueMarbleWatch:
	var added := BlueMarbleWatch.new() if into == null else into
	_watches.add(query, args, watcher, added)
	return added


## Waits until all watches have a result that includes the [param command]. Returns false if the
## command isn't done, if the world can't confirm it in time, or if you cancel.
func synced(command: BlueMarbleOutcome, cancel: BlueMarbleCancel = null) -> bool:
	var begin := func(settle: Callable) -> Callable:
		return _watches.catch_ups.synced(command, settle)
	var outcome: BlueMarbleOutcome = await _main.run(begin, cancel)
	return outcome.is_done


func _make_parts() -> void:
	super()
	_watches = _Watches.new(_session, _main)
	_parts.append(_watches)


func _logged_out() -> void:
	super()
	_watches.forget_results()
