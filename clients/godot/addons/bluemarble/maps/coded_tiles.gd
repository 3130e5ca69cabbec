extends RefCounted
## Unpacks a compressed page of tiles, as `src/wire/space/coded-tiles.ts` does.
##
## `fetched_grid.gd` makes one for each page. A whole page would take several frames' time, so it
## works in slices. Each value is predicted from four neighbours.

const _VALUE_MAX := 3
const _CONTEXTS := 256
const _CERTAIN := 65536
const _LEARNING_SHIFT := 5
const _RANGE_BYTES := 4
const _RANGE := 0xffffffff
# Two ends of the range that differ by less have the same highest byte.
const _TOP_BYTE := 1 << 24

## Whether the values don't take exactly the page's bytes.
var is_damaged := false

var _bytes: PackedByteArray
var _stride: int
# A row of zeros and one more lie before the first value, as the neighbours of the first row.
var _values := PackedByteArray()
var _chances := PackedInt32Array()
var _at: int
var _read := 0
var _low := 0
var _high := _RANGE
var _code := 0


## The page holds `count` values from 0 to 3, and a row has `stride` of them.
func _init(bytes: PackedByteArray, count: int, stride: int) -> void:
	_bytes = bytes
	_stride = stride
	_at = stride + 1
	_values.resize(_at + count)
	_values.fill(0)
	_chances.resize(_CONTEXTS * _VALUE_MAX)
	_chances.fill(_CERTAIN >> 1)
	is_damaged = bytes.size() < _RANGE_BYTES
	while _read < _RANGE_BYTES and not is_damaged:
		_code = _code << 8 | bytes[_read]
		_read += 1


func is_over() -> bool:
	return is_damaged or _at == _values.size()


func values() -> PackedByteArray:
	return _values.slice(_stride + 1)


## Unpacks up to `count` more values. Locals are faster than members, and calls are slow.
func unpack(count: int) -> void:
	var all := _values
	var chances := _chances
	var low := _low
	var high := _high
	var code := _code
	var end := mini(_at + count, all.size())
	var back := _stride - 1
	var value := all[_at - 1]
	var above := all[_at - back - 2] << 2 | all[_at - back - 1]
	for at in range(_at, end):
		# In rows of one value, the tile above was still unknown a step ago.
		if back == 0:
			above |= value
		above = (above << 2 & 63) | all[at - back]
		var slot := (value << 6 | above) * _VALUE_MAX
		value = 0
		var is_above := true
		while is_above:
			var chance := chances[slot]
			var middle := low + ((high - low) * chance >> 16)
			if code <= middle:
				high = middle
				chances[slot] = chance + (_CERTAIN - chance >> _LEARNING_SHIFT)
				value += 1
				slot += 1
				is_above = value < _VALUE_MAX
			else:
				low = middle + 1
				chances[slot] = chance - (chance >> _LEARNING_SHIFT)
				is_above = false
			while low ^ high < _TOP_BYTE:
				if _read == _bytes.size():
					is_damaged = true
					return
				low = low << 8 & _RANGE
				high = (high << 8 | 255) & _RANGE
				code = (code << 8 | _bytes[_read]) & _RANGE
				_read += 1
		all[at] = value
	_at = end
	_low = low
	_high = high
	_code = code
	is_damaged = is_over() and _read != _bytes.size()
