extends RefCounted
## Follows the player from map to map: it takes the gateway's news, and judges corrections.
##
## `position.gd` owns one. It has no effect until the game enters without a place.
## Only the latest push decides the map. The game gets a map only with all its drawn tiles and the
## chunks around the player, and can't move before.

const _ChunksChange := preload("chunks_change.gd")
const _FetchedGrid := preload("fetched_grid.gd")
const _Gait := preload("gait.gd")
const _Glide := preload("glide.gd")
const _KeptTiles := preload("kept_tiles.gd")
const _KnownChunks := preload("known_chunks.gd")
const _MapNews := preload("map_news.gd")
const _MotionLane := preload("../motion/motion_lane.gd")
const _Session := preload("../session/session.gd")
const _TileFetch := preload("tile_fetch.gd")
const _TileLines := preload("tile_lines.gd")

# A call of `enter_map` waits this long for a map's layers, or for a lost connection.
const _WAIT_MS := 15000.0

## The map of the latest push, or null. Its tiles may still be missing.
var current: BlueMarbleMap
## The same map once it has all its tiles.
var map: BlueMarbleMap

var _session: _Session
var _lane: _MotionLane
var _things: Dictionary[int, BlueMarbleThing]
var _show: Callable
var _correct: Callable
var _fetch: _TileFetch
var _kept := _KeptTiles.new()
var _chunks := _KnownChunks.new()
var _no_tiles := _FetchedGrid.new("", 1, 1, true)
# Each waits for the tiles on behalf of a call of `enter_map`.
var _waiting: Array[Callable] = []
var _give_up_at_ms := INF
# The game hears of this move once the tiles are there.
var _untold_move := BlueMarblePlace.NONE
# A correction has reported this move before its push.
var _told_move := BlueMarblePlace.NONE
var _glide: _Glide
# The time of the last pump, so that the player has one place during a frame.
var _glided_at_ms := 0.0
# The game's last step on a level. Its physics starts from these numbers again, so they stay exact.
var _given_point := Vector3.ZERO
var _given_place := BlueMarblePlace.NONE


func _init(
	session: _Session,
	lane: _MotionLane,
	things: Dictionary[int, BlueMarbleThing],
	on_shown: Callable,
	on_corrected: Callable
) -> void:
	_session = session
	_lane = lane
	_things = things
	_show = on_shown
	_correct = on_corrected
	_fetch = _TileFetch.new(session)
	_fetch.added.connect(_show_or_fetch)
	_fetch.failed.connect(_end_waiting.bind(false))


## The game's own steps wait meanwhile.
func is_gliding() -> bool:
	return _glide != null


## Where the screen has the player. After a shove, the world has them at its end already.
func shown() -> Vector3i:
	return _lane.place if _glide == null or _glide.is_dash else _glide.at(_glided_at_ms)


## The same place on a level, or zero.
func shown_on_level() -> Vector3:
	if map == null or not map.is_level or _lane.place == BlueMarblePlace.NONE:
		return Vector3.ZERO
	return _given_point if shown() == _given_place else map.point_on_level(shown())


## Returns whether it has taken the step. A player without a connection stands still, as on tiles.
## One who falls out of all bounds stays there until the world puts them back.
func step_on_level(point: Vector3) -> bool:
	if is_gliding() or not _lane.is_in_region() or not BlueMarbleMap.is_on_level(point):
		return false
	_given_place = map.place_on_level(point)
	_given_point = point
	_lane.move_to(_given_place, null, _session.now_ms)
	return true


## Brings a glide up to this time.
func glide_on(now_ms: float) -> void:
	_glided_at_ms = now_ms
	var glide := _glide
	if glide == null:
		return
	# A player without a connection stands still.
	var is_stopped := glide.is_dash and (map == null or not _lane.is_in_region())
	if is_stopped or glide.is_over(now_ms):
		_glide = null
	if glide.is_dash and not is_stopped and _lane.place != glide.at(now_ms):
		# A door may have closed meanwhile.
		_lane.move_to(map.reach(_lane.place, glide.at(now_ms)), map, now_ms)


## The player must be free to move, and the direction must have a length.
func dash(direction: Vector2, metres: float, over_ms: float) -> void:
	var from := _lane.place
	var units := metres * map.units_per_metre()
	var length := _Gait.length_of(direction.x, direction.y)
	var south := int(direction.y / length * units)
	var east := int(direction.x / length * units)
	var to := map.reach(from, BlueMarblePlace.wrapped(from.x - south, from.y + east))
	# An obstacle shortens the time too.
	var share := 0.0 if units == 0.0 else _Gait.length_of(to.y - from.y, to.x - from.x) / units
	_glide = _Glide.new(from, to, _session.now_ms, over_ms * share)
	_glide.is_dash = true


## Takes the value of the push `position.map`. While the player appears, its place is no move.
func heard(news: Dictionary, is_appearing: bool) -> void:
	if not _MapNews.is_valid(news):
		return
	var grid := _no_tiles if _MapNews.names_level(news) else _kept.keep(_MapNews.empty_grid(news))
	var is_same_map := (
		current != null and current.lines.grid == grid and _MapNews.names(news, current)
	)
	if not is_same_map:
		var origin := BlueMarblePlace.from_json(news.get("origin"))
		var lines := _TileLines.new(grid, origin, _MapNews.units_per_tile(news))
		lines.chunks = _chunks if _MapNews.has_layers(news) else null
		current = BlueMarbleMap.new(news, lines, _things)
		_check_map()
	if BlueMarbleJson.as_float(news.get("speed")) == 0.0 and _glide != null and _glide.is_dash:
		glide_on(_session.now_ms)
		_glide = null
	current.heard(news)
	if news.get("place") != null:
		var glide_ms: Variant = news.get("glideMs") if is_same_map else null
		_put(BlueMarblePlace.from_json(news.get("place")), glide_ms, is_appearing)
	_show_or_fetch()


## Takes the value of the push `position.chunks`. Returns what the game must draw again, or null.
func heard_chunks(news: Dictionary) -> _ChunksChange:
	var was_shown := map != null
	var change := _chunks.heard(news)
	_check_map()
	if change == null or map == null or map.chunks() == null:
		return null
	map.revision += 1
	if not was_shown or change.has_other_source:
		_show_or_fetch()
		return null
	return null if change.is_empty() else change


## Ends the waits for chunks or for a connection that are overdue.
func limit_wait(now_ms: float) -> void:
	var is_waiting := not _waiting.is_empty()
	# A page's call has its own deadline, and a slow device's own work doesn't count.
	if is_waiting and _session.state == _Session.State.READY:
		is_waiting = current.has_layers() and not _fetch.is_unpacking()
	_give_up_at_ms = minf(_give_up_at_ms, now_ms + _WAIT_MS) if is_waiting else INF
	if _give_up_at_ms <= now_ms:
		_end_waiting(false)


## Calls back once the map is there, a page has failed, or the wait is overdue. The client goes on
## fetching then.
func when_shown(then: Callable) -> void:
	if current == null or map != null:
		then.call(map != null)
	else:
		_waiting.append(then)


## Ends a wait of `when_shown` early.
func give_up(then: Callable) -> void:
	if _waiting.has(then):
		_waiting.erase(then)
		then.call(false)


## The player has left the world, or entered at a place. The tiles stay.
func forget() -> void:
	current = null
	map = null
	_glide = null
	_chunks.forget()
	_fetch.want(null)
	_untold_move = BlueMarblePlace.NONE
	_told_move = BlueMarblePlace.NONE
	_end_waiting(false)


## Another realm has other tiles in its layers.
func change_realm() -> void:
	_chunks.forget()
	_check_map()


## Ignores the answers to updates that left before the player was put somewhere, because they would
## undo newer steps. Also ignores a place on another map, which a push will bring.
func corrected(correction: BlueMarbleCorrection) -> void:
	if _lane.is_outdated(correction.sequence) or not current.holds(correction.place):
		return
	_glide = null
	_lane.put(correction.place, _session.now_ms)
	if map == null:
		return
	if correction.reason == BlueMarbleCorrection.Reason.MOVED:
		_told_move = correction.place
	_report(correction)


func pump(now_ms: float) -> void:
	_fetch.pump(now_ms)


## Drops all that could keep a closed client alive.
func close() -> void:
	forget()
	_kept = _KeptTiles.new()
	_show = Callable()
	_correct = Callable()


func _put(place: Vector3i, glide_ms: Variant, is_appearing: bool) -> void:
	var from := shown()
	var is_shove := (
		not is_appearing and from != BlueMarblePlace.NONE and BlueMarbleJson.is_number(glide_ms)
	)
	_glided_at_ms = _session.now_ms
	_glide = null
	if is_shove:
		_glide = _Glide.new(from, place, _glided_at_ms, BlueMarbleJson.as_float(glide_ms))
	var is_told := is_appearing or is_shove or _told_move == place
	_untold_move = BlueMarblePlace.NONE if is_told else place
	_told_move = BlueMarblePlace.NONE
	_lane.put(place, _glided_at_ms)


# Each frame reads `map` many times, so it's worked out only when it can change.
func _check_map() -> void:
	map = current
	if map == null:
		return
	var lacks_chunks := map.has_layers() and (map.chunks() == null or not _chunks.was_complete)
	if lacks_chunks or not map.lines.grid.is_complete():
		map = null


func _show_or_fetch() -> void:
	_check_map()
	_fetch.want(current.lines.grid)
	if map == null:
		return
	_show.call(map)
	if _untold_move != BlueMarblePlace.NONE:
		_report(BlueMarbleCorrection.new(_untold_move, BlueMarbleCorrection.Reason.MOVED))
	_untold_move = BlueMarblePlace.NONE
	_end_waiting(true)


func _report(correction: BlueMarbleCorrection) -> void:
	correction.point = current.point_of(correction.place)
	correction.level_point = current.point_on_level(correction.place)
	_correct.call(correction)


func _end_waiting(has_map: bool) -> void:
	var waiting := _waiting
	_waiting = []
	_give_up_at_ms = INF
	for then in waiting:
		then.call(has_map)
