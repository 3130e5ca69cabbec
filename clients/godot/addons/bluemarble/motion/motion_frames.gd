extends RefCounted
## The bytes of updates and corrections, and what all motion frames share.
##
## docs/reference/motion.md has every byte.
## Invariant: a frame that is cut, too long, or has a place that isn't on Earth is refused whole.

const _Track := preload("track.gd")

const UPDATE := 4
const LEVEL_UPDATE := 7
const CORRECTION := 3
const LEVEL_CORRECTION := 9


static func update(sequence: int, track: _Track) -> PackedByteArray:
	var has_height := track.place.z != 0
	var bytes := PackedByteArray()
	bytes.resize(27 if has_height else 21)
	bytes[0] = LEVEL_UPDATE if has_height else UPDATE
	bytes.encode_u32(1, sequence & 0xFFFFFFFF)
	bytes.encode_u32(5, int(track.at_ms) & 0xFFFFFFFF)
	bytes.encode_s32(9, track.place.x)
	bytes.encode_s32(13, track.place.y)
	bytes.encode_s16(17, track.north)
	bytes.encode_s16(19, track.east)
	if has_height:
		bytes.encode_s32(21, track.place.z)
		bytes.encode_s16(25, track.rise)
	return bytes


## Returns null for any other frame.
static func read_correction(bytes: PackedByteArray) -> BlueMarbleCorrection:
	var is_flat := bytes.size() == 14 and bytes[0] == CORRECTION
	if not is_flat and not (bytes.size() == 18 and bytes[0] == LEVEL_CORRECTION):
		return null
	if not are_places(bytes, 5, 1, 0) or bytes[13] not in BlueMarbleCorrection.Reason.values():
		return null
	var place := place_at(bytes, 5, 0 if is_flat else bytes.decode_s32(14))
	var reason := bytes[13] as BlueMarbleCorrection.Reason
	return BlueMarbleCorrection.new(place, reason, bytes.decode_u32(1))


static func are_places(bytes: PackedByteArray, at: int, count: int, stride: int) -> bool:
	for _index in count:
		if absi(bytes.decode_s32(at)) > BlueMarblePlace.LAT_MAX:
			return false
		if absi(bytes.decode_s32(at + 4)) > BlueMarblePlace.HALF_TURN:
			return false
		at += stride
	return true


## It keeps `up` only for a place on a level.
static func place_at(bytes: PackedByteArray, at: int, up: int) -> Vector3i:
	var height := BlueMarblePlace.clamped_up(up) if up > BlueMarblePlace.FLAT_UP_MAX else 0
	return Vector3i(bytes.decode_s32(at), bytes.decode_s32(at + 4), height)
