class_name BlueMarbleThing
extends RefCounted
## A row with a place, such as a herb or a wolf.
##
## The same object stays until the thing goes out of sight.

const _InSight := preload("in_sight.gd")
const _ShownPast := preload("shown_past.gd")
const _Track := preload("track.gd")

## This client's number for it.
var number: int
## The region that has its row. Name it in the options of a call about the thing.
var region: String
## Its table, as [code]feature.table[/code].
var table: String
## The key of its row.
var key: Variant
## The columns that players see. The table's generated class reads them with their types.
var row: Dictionary
## Where the thing is in this frame.
var place: Vector3i:
	get:
		return _track.at(_sight.now_ms)
## Its height above the sea. On a level, use [member level_point].
var up_centimetres: int:
	get:
		return place.z if _track.place.z != 0 else _up
## Its place in tiles, on a map.
var point: Vector2:
	get:
		return _sight.point_of(place)
## In tiles per second. On the Earth, it's metres east and south.
var velocity: Vector2:
	get:
		return _sight.velocity_of(_track) if _is_on_its_way() else Vector2.ZERO
## Its place in metres, on a level.
var level_point: Vector3:
	get:
		return _sight.level_point_of(place)
## In metres per second, on a level.
var level_velocity: Vector3:
	get:
		return _sight.level_velocity_of(_track) if _is_on_its_way() else Vector3.ZERO

var _sight: _InSight
var _track: _Track
var _up: int
var _id: String
# It's null unless the thing has a figure.
var _past: _ShownPast


func _init(own_number: int, described: Dictionary, sight: _InSight) -> void:
	number = own_number
	region = BlueMarbleJson.as_string(described.get("region"))
	table = BlueMarbleJson.as_string(described.get("of"))
	key = described.get("key")
	row = BlueMarbleJson.fields(described.get("row"))
	_id = _id_of(described)
	_sight = sight


# Each region gives its rows keys of its own.
static func _id_of(described: Dictionary) -> String:
	return JSON.stringify([described.get("region"), described.get("of"), described.get("key")])


func _is_on_its_way() -> bool:
	return _sight.now_ms < _track.at_ms + _track.lasts_ms
