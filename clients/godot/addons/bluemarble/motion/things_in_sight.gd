extends RefCounted
## Keeps the things that a player sees: herbs, wolves, or whatever rows a world shows.
##
## The position hands in each frame.
## Invariant: a thing keeps its object over connections and gateways, for as long as it's in sight.

signal came(thing: BlueMarbleThing)
## It has another row, or takes another way.
signal changed(thing: BlueMarbleThing)
signal went(thing: BlueMarbleThing)
## A row has come, changed or gone. Only this signal also reports poses.
signal row_changed(thing: BlueMarbleThing)

const _InSight := preload("in_sight.gd")
const _RemoteClock := preload("remote_clock.gd")
const _ThingsFrame := preload("things_frame.gd")
const _Track := preload("track.gd")

## Poses travel as things of this table, but a game never gets them as things.
const POSE_TABLE := "$pose"

## By this client's numbers, without poses. The player's map shares it, so it's never replaced.
var all: Dictionary[int, BlueMarbleThing] = {}
var sight := _InSight.new()

# By the numbers of the gateway.
var _numbers: Dictionary[int, BlueMarbleThing] = {}
# The things whose key is a number, which may be a player's: lists by that key, oldest first.
var _by_key: Dictionary[int, Array] = {}
# The first frames of everything in sight, with the times at which they were sent.
var _coming: Array[_ThingsFrame] = []
var _coming_at_ms: Array[float] = []
var _last := 0
var _clock := _RemoteClock.new()


## A new connection may lead to another gateway, which has a clock of its own.
func linked() -> void:
	_clock = _RemoteClock.new()


## Ways begin when their frame was sent, so jitter doesn't shift them.
func saw(frame: _ThingsFrame, now_ms: float) -> void:
	var sent_at_ms := _clock.local_ms(frame.time_ms, now_ms)
	if frame.is_all:
		_forget_coming()
	elif _coming.is_empty():
		for number: Variant in frame.gone:
			_remove(BlueMarbleJson.as_int(number, -1))
		_put_all(frame, sent_at_ms, now_ms)
		return
	_coming.append(frame)
	_coming_at_ms.append(sent_at_ms)
	if not frame.is_more:
		_replace(now_ms)


## Returns the thing whose key is this player, or null. If two regions show one, the later counts.
func of_player(table: String, player: int) -> BlueMarbleThing:
	var found: BlueMarbleThing = null
	for thing: BlueMarbleThing in _by_key.get(player, []):
		if thing.table == table:
			found = thing
	return found


## The player has left the world.
func forget() -> void:
	_forget_coming()
	if not _numbers.is_empty():
		_replace(0.0)


func _forget_coming() -> void:
	_coming.clear()
	_coming_at_ms.clear()


func _replace(now_ms: float) -> void:
	var before: Array[BlueMarbleThing] = _numbers.values()
	var former: Dictionary[String, BlueMarbleThing] = {}
	for thing in before:
		former[thing._id] = thing
	_numbers.clear()
	var staying: Dictionary[BlueMarbleThing, bool] = {}
	for frame in _coming:
		for number in frame.rows:
			var id := BlueMarbleThing._id_of(frame.rows[number])
			if former.has(id) and not _numbers.has(number):
				_numbers[number] = former[id]
				staying[former[id]] = true
				former.erase(id)
	for thing in before:
		if not staying.has(thing):
			_drop(thing)
	for index in _coming.size():
		_put_all(_coming[index], _coming_at_ms[index], now_ms)
	_forget_coming()


func _put_all(frame: _ThingsFrame, sent_at_ms: float, now_ms: float) -> void:
	var rows := frame.rows
	for index in frame.count:
		var number := frame.number_at(index)
		var thing: BlueMarbleThing = _numbers.get(number)
		if thing == null:
			if rows.has(number):
				_add(number, rows[number], frame.track_at(index, sent_at_ms), frame.up_at(index))
			continue
		var is_changed := _move(
			thing, frame.track_at(index, sent_at_ms), frame.up_at(index), now_ms
		)
		if rows.has(number):
			var row := BlueMarbleJson.fields(rows[number].get("row"))
			if row != thing.row:
				is_changed = true
				thing.row = row
				row_changed.emit(thing)
		if is_changed and thing.table != POSE_TABLE:
			changed.emit(thing)


func _add(number: int, described: Dictionary, track: _Track, up: int) -> void:
	_last += 1
	var thing := BlueMarbleThing.new(_last, described, sight)
	thing._track = track
	thing._up = up
	_numbers[number] = thing
	if thing.key is int:
		var same_key: Array = _by_key.get_or_add(thing.key, [])
		same_key.append(thing)
	if thing.table != POSE_TABLE:
		all[thing.number] = thing
		came.emit(thing)
	row_changed.emit(thing)


# Returns whether the thing takes another way.
func _move(thing: BlueMarbleThing, track: _Track, up: int, now_ms: float) -> bool:
	var was := thing._track
	if (
		track.lasts_ms == 0.0
		and was.lasts_ms == 0.0
		and was.place == track.place
		and thing._up == up
	):
		return false
	thing._track = track
	thing._up = up
	if thing._past != null:
		thing._past.note(track, now_ms)
	return true


func _remove(number: int) -> void:
	var thing: BlueMarbleThing = _numbers.get(number)
	if thing != null:
		_numbers.erase(number)
		_drop(thing)


func _drop(thing: BlueMarbleThing) -> void:
	if thing.key is int:
		var same_key: Array = _by_key[thing.key]
		same_key.erase(thing)
		if same_key.is_empty():
			_by_key.erase(thing.key)
	if all.erase(thing.number):
		went.emit(thing)
	row_changed.emit(thing)
