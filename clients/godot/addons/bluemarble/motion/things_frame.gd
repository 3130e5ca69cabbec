extends RefCounted
## Reads a frame of things that came, changed or went.

const _MotionFrames := preload("motion_frames.gd")
const _Track := preload("track.gd")

const HEAD_BYTES := 8
const FLAT_KIND := 6
const RISING_KIND := 10

var count: int
var time_ms: int
## This frame and those that go on with it hold everything in sight.
var is_all: bool
var is_more: bool
## By the things' numbers. A thing without one keeps its former row.
var rows: Dictionary[int, Dictionary] = {}
var gone := []

var _bytes: PackedByteArray
var _stride: int


## Returns false for any other frame, and for a damaged one.
func read(bytes: PackedByteArray) -> bool:
	if bytes.size() < HEAD_BYTES or (bytes[0] != FLAT_KIND and bytes[0] != RISING_KIND):
		return false
	_bytes = bytes
	_stride = 24 if bytes[0] == RISING_KIND else 22
	time_ms = bytes.decode_u32(1)
	is_all = bytes[5] & 1 != 0
	is_more = bytes[5] & 2 != 0
	count = bytes.decode_u16(6)
	var end := HEAD_BYTES + count * _stride
	if bytes.size() < end:
		return false
	if not _MotionFrames.are_places(bytes, HEAD_BYTES + 4, count, _stride):
		return false
	return bytes.size() == end or _read_rows(bytes.slice(end))


func number_at(index: int) -> int:
	return _bytes.decode_u32(HEAD_BYTES + index * _stride)


## In centimetres above the sea, or the height on a level.
func up_at(index: int) -> int:
	return _bytes.decode_s32(HEAD_BYTES + index * _stride + 12)


func track_at(index: int, at_ms: float) -> _Track:
	var at := HEAD_BYTES + index * _stride
	var place := _MotionFrames.place_at(_bytes, at + 4, _bytes.decode_s32(at + 12))
	var track := _Track.new(place, at_ms)
	var lasts_ms := _bytes.decode_u16(at + 20) * 10.0
	track.lasts_ms = lasts_ms
	if lasts_ms > 0.0:
		track.north = _bytes.decode_s16(at + 16)
		track.east = _bytes.decode_s16(at + 18)
		if _stride > 22 and place.z != 0:
			track.rise = _bytes.decode_s16(at + 22)
	return track


# Returns false if the JSON is damaged, or has a row for a thing without a place.
func _read_rows(utf8: PackedByteArray) -> bool:
	var json: Variant = BlueMarbleJson.parse(utf8.get_string_from_utf8())
	if json is not Dictionary:
		return false
	gone = BlueMarbleJson.items(BlueMarbleJson.at(json, "gone"))
	var placed: Dictionary[int, bool] = {}
	for index in count:
		placed[number_at(index)] = true
	for each: Variant in BlueMarbleJson.items(BlueMarbleJson.at(json, "rows")):
		var described := BlueMarbleJson.fields(each)
		var number := BlueMarbleJson.as_int(described.get("thing"), -1)
		if not placed.has(number):
			return false
		rows[number] = described
	return true
