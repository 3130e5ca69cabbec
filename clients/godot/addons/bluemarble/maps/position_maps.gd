extends "../motion/position.gd"
## The part of [BlueMarblePosition] for worlds with maps: entering without a place, and walking on
## tiles and levels.

## Layers have changed near the player, or the player has come near other parts of them. Draw the
## [param loaded] areas and the [param changed] tiles, and clear the [param forgotten] areas.
signal tiles_changed(loaded: Array[Rect2i], changed: Array[Vector2i], forgotten: Array[Rect2i])

const _Gait := preload("gait.gd")

const _DASH_METRES_MAX := 20.0
const _DASH_SECONDS_MAX := 1.0

## The player's map. It's null until [method enter_map] ends, and while the next map's tiles load.
var map: BlueMarbleMap:
	get:
		return _stay.map
## The player's own position on [member map] in tiles, or zero without a map. Corrections, portals
## and shoves change it too.
var point: Vector2:
	get:
		return (
			_stay.map.point_of(_stay.shown()) if _stay.map != null and is_in_world else Vector2.ZERO
		)
## The player's feet on a level, and otherwise zero. It's exactly the point of your last
## [method move_on_level], unless a correction, a portal or a shove has changed it. So start your
## physics from it, and stop a fall if it differs.
var level_point: Vector3:
	get:
		return _stay.shown_on_level()

var _gait := _Gait.new()
var _route := BlueMarbleRoute.new()


## In a world with maps, puts the player where the world has them. It ends once [member map] is
## there.
func enter_map(cancel: BlueMarbleCancel = null) -> BlueMarbleEntry:
	return Entry.new(await _main.run(_begin_to_appear, cancel))


## Returns a layer by its feature and name, such as [code]"building.land"[/code].
func layer(layer_name: String) -> BlueMarbleLayer:
	return BlueMarbleLayer.new(_stay, layer_name)


## Walks on the map for a frame of [param delta] seconds, at the player's speed and along walls.
## A direction that is shorter than 1 walks more slowly. It does nothing without a connection.
func walk(direction: Vector2, delta: float) -> void:
	if is_nan(delta):
		push_error("walk() needs the seconds since the last frame, but got NAN.")
	# Without a connection, the world would put the player back to where it has them.
	elif _can_move_on_tiles(direction) and _lane.is_in_region():
		_step_to(_gait.walk(_stay.map, _lane.place, direction, delta * 1000.0, _session.now_ms))


## Walks towards a point for a frame of [param delta] seconds, around walls and closed doors.
## Call it in each frame while it returns [constant BlueMarbleRoute.WALKING].
func walk_to(target: Vector2, delta: float) -> BlueMarbleRoute.Progress:
	if not _has_entered_a_map():
		return BlueMarbleRoute.Progress.NO_WAY
	if _stay.map != null and not _is_right(_stay.map.mistake_about_tiles(target)):
		return BlueMarbleRoute.Progress.NO_WAY
	if _stay.map == null or _stay.is_gliding() or not _lane.is_in_region() or is_nan(delta):
		return BlueMarbleRoute.Progress.WALKING
	var goal := _stay.map.place_of(target)
	var to := _route._walk(_stay.map, _gait, _lane.place, goal, delta * 1000.0, _session.now_ms)
	if to == BlueMarblePlace.NONE:
		return BlueMarbleRoute.Progress.NO_WAY
	_step_to(to)
	return BlueMarbleRoute.Progress.ARRIVED if to == goal else BlueMarbleRoute.Progress.WALKING


## Reports where the player is on the map, in tiles. It checks neither walls nor speed:
## [method walk] does.
func move_to(to: Vector2) -> void:
	if _can_move_on_tiles(to):
		_step_to(_stay.map.place_of(to))


## Reports the player's feet on a level. Call it after each step of your physics. It does nothing
## during a shove, and without a connection.
func move_on_level(feet: Vector3) -> void:
	if not _has_entered_a_map() or _stay.map == null:
		return
	if _is_right(_stay.map.mistake_about_level(feet)) and _stay.step_on_level(feet):
		_stepped()


## Dashes in a straight line on tiles, up to the first obstacle. [method walk] waits meanwhile. If
## it returns true, make the call whose rule has [code]maps.allowDash[/code]. It returns false
## during another dash or a shove, and without a connection.
func dash(direction: Vector2, metres: float, seconds: float) -> bool:
	if not (_is_within(metres, _DASH_METRES_MAX) and _is_within(seconds, _DASH_SECONDS_MAX)):
		var limits := [_DASH_METRES_MAX, _DASH_SECONDS_MAX]
		return _is_right("A dash has 0 to %d metres, and takes at most %d second." % limits)
	if not _can_move_on_tiles(direction):
		return false
	if not _stay.map.has_dashes:
		return _is_right(
			"This world has no dashes. Write dashes: true in the options of tilemaps()."
		)
	if not _lane.is_in_region() or _stay.map.metres_per_second == 0.0 or direction == Vector2.ZERO:
		return false
	_stay.dash(direction, metres, seconds * 1000.0)
	return true


## Shows a boost before its rule has run: [method walk] goes so many times as fast. The world's
## speed applies again when it changes, or after a second.
func boost(times: float) -> void:
	if not (is_finite(times) and times >= 0.0):
		push_error("A boost needs a factor such as 1.5, but got %s." % times)
	elif _stay.map != null and _is_right(_stay.map.mistake_about_tiles(Vector2.ZERO)):
		_stay.map.boost(times, _session.now_ms)


func _is_within(number: float, most: float) -> bool:
	return number >= 0.0 and number <= most


func _is_right(mistake: String) -> bool:
	if mistake != "":
		push_error(mistake)
	return mistake == ""


func _has_entered_a_map() -> bool:
	if not is_in_world:
		return false
	if _stay.current != null:
		return true
	return _is_right("The player is on no map. Enter with enter_map(), or use move_to_place().")


# A game hears of the next map only once it has loaded. So no step is a mistake until then.
func _can_move_on_tiles(to: Vector2) -> bool:
	if not _has_entered_a_map() or _stay.map == null:
		return false
	return _is_right(_stay.map.mistake_about_tiles(to)) and not _stay.is_gliding()


func _begin_to_appear(settle: Callable) -> Callable:
	var done: Array[BlueMarbleOutcome] = []
	var shown := func(has_map: bool) -> void:
		settle.call(done[0] if has_map or _is_out else BlueMarbleOutcome.in_doubt())
	var answered := func(outcome: BlueMarbleOutcome) -> void:
		if outcome.is_done:
			done.append(outcome)
			_stay.when_shown(shown)
		else:
			settle.call(outcome)
	var give_up := _ask_to_enter(BlueMarblePlace.NONE, _took_entry, answered)
	return func() -> void:
		if not done.is_empty():
			_stay.give_up(shown)
		elif give_up.is_valid():
			give_up.call()


func _took_entry(entry: BlueMarbleEntered) -> void:
	_lane.reentered(entry.tick_ms)


# The client names layers and levels only if the world asks, because older gateways refuse them.
func _call_to_appear(wish: int, settle: Callable, knows := {}) -> Callable:
	var next: Array[Callable] = []
	var answered := func(outcome: BlueMarbleOutcome) -> void:
		var needed := _needed_after(outcome)
		if needed.size() <= knows.size():
			settle.call(outcome)
		elif wish == _wishes:
			next.append(_call_to_appear(wish, settle, needed))
		else:
			settle.call(BlueMarbleOutcome.unavailable(0))
	var args: Variant = null
	if not knows.is_empty():
		args = knows
	var first := _ask(answered, "position.appear", args)
	return func() -> void:
		var give_up := first if next.is_empty() else next[0]
		if give_up.is_valid():
			give_up.call()


func _needed_after(outcome: BlueMarbleOutcome) -> Dictionary:
	if outcome.is_rejected_for("needs-levels"):
		return {"layers": true, "levels": true}
	return {"layers": true} if outcome.is_rejected_for("needs-layers") else {}


func _heard_of_map(news: Dictionary) -> void:
	if _wants_map or _stay.current != null:
		_stay.heard(news, _entering > 0)
		# Doors are things.
		_want_things()


func _heard_of_chunks(news: Dictionary) -> void:
	if _is_out:
		return
	var change := _stay.heard_chunks(news)
	if change != null:
		var loaded := _stay.map.areas_of(change.loaded)
		var forgotten := _stay.map.areas_of(change.forgotten)
		_main.post(_tell_of_tiles.bind(loaded, change.changed, forgotten))


func _tell_of_tiles(
	loaded: Array[Rect2i], changed: Array[Vector2i], forgotten: Array[Rect2i]
) -> void:
	tiles_changed.emit(loaded, changed, forgotten)
