extends RefCounted
## Fetches the tiles of the player's map, one page at a time, and unpacks them between frames.
##
## `map_stay.gd` owns one.

## The wanted grid has another page.
signal added
## A page of the wanted grid didn't come, or was damaged. It's asked for again after a pause.
signal failed

const _CallFacts := preload("../session/call_facts.gd")
const _FetchedGrid := preload("fetched_grid.gd")
const _Session := preload("../session/session.gd")

const _AGAIN_MS := 1000.0
# A frame spends about this long on unpacking. The player can't move meanwhile, so it may be much.
const _UNPACK_MS := 8.0

var _session: _Session
var _wanted: _FetchedGrid
# A page of this grid is under way, or being unpacked.
var _busy: _FetchedGrid
var _is_unpacking := false
var _ask_at_ms := INF


func _init(session: _Session) -> void:
	_session = session


func is_unpacking() -> bool:
	return _is_unpacking


## Fetches the rest of this grid, or with null, nothing more.
func want(grid: _FetchedGrid) -> void:
	_wanted = grid
	_ask_at_ms = INF
	if grid == null or grid.is_complete() or _busy != null:
		return
	_busy = grid
	_session.call_with("position.tiles", _CallFacts.position(), grid.next_page(), null, _answered)


func pump(now_ms: float) -> void:
	if _is_unpacking:
		_unpack()
	if _ask_at_ms <= now_ms:
		want(_wanted)


func _answered(outcome: BlueMarbleOutcome) -> void:
	var page := BlueMarbleJson.fields(outcome.json if outcome.is_done else null)
	_go_on(_busy.add(page))


func _unpack() -> void:
	var until_ms := _session.now_ms + _UNPACK_MS
	var page := _busy.unpack()
	while page == _FetchedGrid.BlueMarblePage.UNPACKING and _session.now_ms < until_ms:
		page = _busy.unpack()
	_go_on(page)


func _go_on(page: _FetchedGrid.BlueMarblePage) -> void:
	_is_unpacking = page == _FetchedGrid.BlueMarblePage.UNPACKING
	if _is_unpacking:
		return
	var is_wanted := _busy == _wanted
	_busy = null
	if not is_wanted:
		want(_wanted)
	elif page == _FetchedGrid.BlueMarblePage.ADDED:
		added.emit()
	else:
		_ask_at_ms = _session.now_ms + _AGAIN_MS
		failed.emit()
