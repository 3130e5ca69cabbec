extends RefCounted
## Reads a tick: the players in sight, as of one time of the region's clock.

const _MotionFrames := preload("motion_frames.gd")
const _Track := preload("track.gd")

const HEAD_BYTES := 5
const FLAT_KIND := 5
const LEVEL_KIND := 8

var count: int
var time_ms: int

var _bytes: PackedByteArray
var _stride: int


## Returns false for any other frame, and for a damaged one.
func read(bytes: PackedByteArray) -> bool:
	if bytes.size() < HEAD_BYTES or (bytes[0] != FLAT_KIND and bytes[0] != LEVEL_KIND):
		return false
	_bytes = bytes
	_stride = 24 if bytes[0] == LEVEL_KIND else 16
	time_ms = bytes.decode_u32(1)
	@warning_ignore("integer_division")
	count = (bytes.size() - HEAD_BYTES) / _stride
	if bytes.size() != HEAD_BYTES + count * _stride:
		return false
	return _MotionFrames.are_places(bytes, HEAD_BYTES + 4, count, _stride)


## A player who is hidden from now on stands at the South Pole, with a speed that nobody has.
static func has_vanished(track: _Track) -> bool:
	return track.north == -32768 and track.place.x == -BlueMarblePlace.LAT_MAX


func player_at(index: int) -> int:
	return _bytes.decode_u32(HEAD_BYTES + index * _stride)


func track_at(index: int, at_ms: float) -> _Track:
	var at := HEAD_BYTES + index * _stride
	var place := _MotionFrames.place_at(
		_bytes, at + 4, _bytes.decode_s32(at + 16) if _stride > 16 else 0
	)
	var track := _Track.new(place, at_ms, _bytes.decode_s16(at + 12), _bytes.decode_s16(at + 14))
	if place.z != 0:
		track.rise = _bytes.decode_s16(at + 20)
		track.rise_cm = _bytes.decode_u16(at + 22)
	return track
