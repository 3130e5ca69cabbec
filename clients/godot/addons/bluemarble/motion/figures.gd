extends RefCounted
## Joins the players and things in sight into one list of figures.
##
## The position updates it in each pump, once the game has asked for figures. An update looks only
## at those that came, changed or went, so a figure that merely moves costs nothing here.

signal came(figure: BlueMarbleFigure)
signal changed(figure: BlueMarbleFigure)
signal went(figure: BlueMarbleFigure)

const _Heading := preload("heading.gd")
const _InSight := preload("in_sight.gd")
const _OtherPlayers := preload("other_players.gd")
const _OwnPose := preload("own_pose.gd")
const _ShownPast := preload("shown_past.gd")
const _ThingsInSight := preload("things_in_sight.gd")

const NONE := BlueMarblePlace.NONE
## On the Earth, a player who is this many metres from the origin gets a new one.
const ORIGIN_METRES_MAX := 20000.0

## By the player's number, or by the thing's as a negative one.
var all: Dictionary[int, BlueMarbleFigure] = {}
var sight: _InSight
var me: BlueMarbleFigure

var _shared := BlueMarbleFigure._Shared.new()
var _others: _OtherPlayers
var _things: _ThingsInSight
var _revision := 0
# The next update looks at these numbers: whether each has a figure, and whether that has changed.
var _unsure: Dictionary[int, bool] = {}
var _changed: Dictionary[int, bool] = {}


func _init(others: _OtherPlayers, things: _ThingsInSight, own_pose: _OwnPose) -> void:
	sight = _shared.sight
	_others = others
	_things = things
	_shared.things = things
	_shared.own_pose = own_pose
	others.came.connect(_saw_player)
	others.went.connect(_saw_player)
	things.came.connect(_saw_thing)
	things.changed.connect(_saw_thing)
	things.went.connect(_saw_thing)
	things.row_changed.connect(_saw_row)
	own_pose.changed.connect(_saw_own_pose)


## `own` is NONE while the player isn't in the world, and while a map loads.
## The rows of `player_tables` are no figures.
func update(
	player: int, own: Vector3i, map: BlueMarbleMap, player_tables: Dictionary, now_ms: float
) -> void:
	sight.now_ms = now_ms
	if own == NONE or (me != null and me.player != player):
		clear()
	if own == NONE:
		return
	if map == null and _is_far_from_origin(own):
		sight.origin = own
	if me == null or map != sight.map or player_tables != _shared.player_tables:
		_doubt_all(player, player_tables)
	sight.map = map
	if map != null and map.revision != _revision:
		_revision = map.revision
		_forget_walls()
	for number in _unsure:
		_judge(number)
	for number in _changed:
		if all.has(number):
			changed.emit(all[number])
	_unsure.clear()
	_changed.clear()


## The player's own step shows in the same frame. On a level, `feet` has it without rounding.
func step(own: Vector3i, feet: Vector3) -> void:
	if me == null:
		return
	me._own_place = own
	me._own_feet = feet
	me._own_heading.step(
		Vector2(feet.x, feet.z) if own.z != 0 else sight.point_of(own), sight.now_ms
	)


func clear() -> void:
	me = null
	_unsure.clear()
	_changed.clear()
	for number: int in all.keys():
		_remove(number)


func _is_far_from_origin(own: Vector3i) -> bool:
	return sight.origin == NONE or BlueMarblePlace.distance(sight.origin, own) > ORIGIN_METRES_MAX


func _doubt_all(player: int, player_tables: Dictionary) -> void:
	_forget_walls()
	if player_tables != _shared.player_tables:
		_shared.player_tables = player_tables.duplicate()
		for number in all:
			_changed[number] = true
	if me == null:
		me = BlueMarbleFigure.new()
		me.is_me = true
		me._own_heading = _Heading.new()
		_add(player, me)
	for number in _others.all:
		_unsure[number] = true
	for number in _things.all:
		_unsure[-number] = true


func _forget_walls() -> void:
	for other: BlueMarbleOtherPlayer in _others.all.values():
		if other._past != null:
			other._past.forget_walls()


func _judge(number: int) -> void:
	if number < 0:
		_judge_thing(number)
	elif number != me.player:
		_judge_player(number)


func _judge_player(number: int) -> void:
	var other: BlueMarbleOtherPlayer = _others.all.get(number)
	var figure: BlueMarbleFigure = all.get(number)
	# A player may have gone and come again since the last update.
	if figure != null and (other == null or other._past != figure._past):
		_remove(number)
	if other != null and not all.has(number):
		other._past = _ShownPast.new(other._track, sight, true)
		figure = BlueMarbleFigure.new()
		figure._past = other._past
		_add(number, figure)


func _judge_thing(number: int) -> void:
	var thing: BlueMarbleThing = _things.all.get(-number)
	var is_shown := (
		thing != null
		and not _shared.player_tables.has(thing.table)
		and (sight.map == null or sight.map.holds(thing._track.place))
	)
	if is_shown == all.has(number):
		return
	if not is_shown:
		_remove(number)
		return
	thing._past = _ShownPast.new(thing._track, sight, false)
	var figure := BlueMarbleFigure.new()
	figure.thing = thing
	figure._past = thing._past
	_add(number, figure)


func _add(number: int, figure: BlueMarbleFigure) -> void:
	figure.player = maxi(0, number)
	figure._shared = _shared
	all[number] = figure
	_changed.erase(number)
	came.emit(figure)


func _remove(number: int) -> void:
	var figure := all[number]
	all.erase(number)
	figure.is_in_sight = false
	went.emit(figure)


func _saw_player(other: BlueMarbleOtherPlayer) -> void:
	_unsure[other.player] = true


func _saw_thing(thing: BlueMarbleThing) -> void:
	_unsure[-thing.number] = true


func _saw_row(thing: BlueMarbleThing) -> void:
	if thing.table != _ThingsInSight.POSE_TABLE and not _shared.player_tables.has(thing.table):
		_changed[-thing.number] = true
	elif BlueMarbleJson.is_count(thing.key):
		_changed[BlueMarbleJson.as_int(thing.key)] = true


func _saw_own_pose() -> void:
	if me != null:
		_changed[me.player] = true
