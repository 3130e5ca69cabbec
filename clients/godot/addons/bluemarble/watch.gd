class_name BlueMarbleWatch
extends RefCounted
## A live query. It gets the result now and after each change, also after a broken connection.
##
## [method BlueMarbleClient.watch] and generated code make one. The client keeps it until it ends,
## so you needn't store it. It ends when its owner is freed or leaves the tree.
## An owner that only gets another parent keeps it.

## Fires with each new result, and with a rejection while the query has no result.
## The result is this watch's own copy, so you may change it.
signal updated(outcome: BlueMarbleOutcome)

const _Listeners := preload("listeners.gd")

## The latest outcome. It's null before the first, and again once its player has logged out.
var outcome: BlueMarbleOutcome
## Whether further results can come.
var is_active: bool:
	get:
		return _end.is_valid() and not _has_lost_owner()

var _end := Callable()
# An ID, because a variable that holds a freed node compares equal to null.
var _owner_id := 0
var _was_in_tree := false


## Ends the watch. No signal fires afterwards.
func stop() -> void:
	var end := _end
	_end = Callable()
	if end.is_valid():
		end.call(self)
		_Listeners.drop_holders(self)


# Generated code overrides this, to read the result into its types.
func _show(_shown: BlueMarbleOutcome) -> void:
	pass


# Generated code overrides this, to drop the former player's result.
func _forget() -> void:
	pass


func _begin(owner: Node, end: Callable) -> void:
	stop()
	_end = end
	_owner_id = 0 if owner == null else owner.get_instance_id()
	_was_in_tree = owner != null and owner.is_inside_tree()


# The client asks in each poll. `tree_exiting` wouldn't do, because `reparent` fires it too.
func _has_lost_owner() -> bool:
	if _owner_id == 0:
		return false
	var owner := instance_from_id(_owner_id) as Node
	if owner == null or owner.is_queued_for_deletion():
		return true
	_was_in_tree = _was_in_tree or owner.is_inside_tree()
	return _was_in_tree and not owner.is_inside_tree()


func _deliver(shown: BlueMarbleOutcome) -> void:
	if not is_active:
		return
	var own := BlueMarbleOutcome.new(shown)
	# `duplicate(true)` stops at 100 levels, and a result may have 192.
	own.json = bytes_to_var(var_to_bytes(shown.json))
	outcome = own
	_show(own)
	if is_active:
		updated.emit(own)
