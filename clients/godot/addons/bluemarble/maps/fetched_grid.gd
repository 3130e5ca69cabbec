extends RefCounted
## Holds the tiles and edges of one map, and takes them page by page.
##
## `map_stay.gd` fills it. A fetch that a portal interrupts goes on at the player's next visit.

enum BlueMarblePage { UNPACKING, ADDED, DAMAGED }

const _CodedTiles := preload("coded_tiles.gd")

const SIDES_PER_TILE := 4
const _PAGE_VALUES_MAX := 131072
# So many values take about a millisecond.
const _SLICE_VALUES := 2048

var tiles_hash: String
var width: int
var height: int
## A blank map is ground everywhere, and has no tiles to fetch.
var is_blank: bool
var has_edges: bool
## Row by row from the top.
var tiles := PackedByteArray()
## The upper, right, lower and left side of each tile.
var edges := PackedByteArray()

var _edges_hash: String
var _coded: _CodedTiles


func _init(of_hash: String, columns: int, rows: int, blank := false, edges_hash := "") -> void:
	tiles_hash = of_hash
	width = columns
	height = rows
	is_blank = blank
	has_edges = not blank and edges_hash != ""
	_edges_hash = edges_hash


func is_complete() -> bool:
	return is_blank or _filled().size() == _total()


## The bytes that it takes once it's complete.
func size() -> int:
	return 0 if is_blank else width * height * (1 + SIDES_PER_TILE if has_edges else 1)


## Returns the arguments of `position.tiles` for the next page: first of tiles, and then of edges.
func next_page() -> Dictionary:
	return {"hash": _edges_hash if _is_at_edges() else tiles_hash, "from": _filled().size()}


## Takes the answer for `next_page`. While it returns `UNPACKING`, go on with `unpack`.
func add(page: Dictionary) -> BlueMarblePage:
	var bytes := _bytes_of(BlueMarbleJson.as_string(page.get("tiles")))
	var end := _total() if page.get("next") == null else BlueMarbleJson.as_int(page.get("next"))
	var count := end - _filled().size()
	if bytes.is_empty() or count <= 0 or count > _PAGE_VALUES_MAX or end > _total():
		return BlueMarblePage.DAMAGED
	# Only a compressed page has a stride.
	if page.get("stride") == null:
		if bytes.size() != (count + 3) >> 2:
			return BlueMarblePage.DAMAGED
		_filled().append_array(_spread(bytes).slice(0, count))
		return BlueMarblePage.ADDED
	var stride := BlueMarbleJson.as_int(page.get("stride"))
	if stride < 1 or stride > _PAGE_VALUES_MAX:
		return BlueMarblePage.DAMAGED
	_coded = _CodedTiles.new(bytes, count, stride)
	return BlueMarblePage.UNPACKING


## Unpacks one slice of a compressed page.
func unpack() -> BlueMarblePage:
	var coded := _coded
	if not coded.is_over():
		coded.unpack(_SLICE_VALUES)
	if not coded.is_over():
		return BlueMarblePage.UNPACKING
	_coded = null
	if coded.is_damaged:
		return BlueMarblePage.DAMAGED
	_filled().append_array(coded.values())
	return BlueMarblePage.ADDED


# Returns no bytes for a text that isn't base64url. `Marshalls` would print an error for it.
static func _bytes_of(text: String) -> PackedByteArray:
	var fits := text.length() <= _PAGE_VALUES_MAX and text.length() % 4 != 1
	if (
		text.is_empty()
		or not fits
		or RegEx.create_from_string("[^A-Za-z0-9_-]").search(text) != null
	):
		return PackedByteArray()
	var padded := text.replace("-", "+").replace("_", "/") + "=".repeat(-text.length() & 3)
	return Marshalls.base64_to_raw(padded)


# A byte holds four values, the first in its lowest two bits.
static func _spread(bytes: PackedByteArray) -> PackedByteArray:
	var fours := PackedInt32Array()
	fours.resize(bytes.size())
	for at in bytes.size():
		var halves := bytes[at] * 0x1001 & 0xf000f
		fours[at] = halves * 0x41 & 0x3030303
	return fours.to_byte_array()


func _is_at_edges() -> bool:
	return has_edges and tiles.size() == width * height


func _filled() -> PackedByteArray:
	return edges if _is_at_edges() else tiles


func _total() -> int:
	return width * height * (SIDES_PER_TILE if _is_at_edges() else 1)
