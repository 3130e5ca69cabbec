extends RefCounted
## Keeps the tiles of the maps that a client has fetched, by their hash.
##
## `map_stay.gd` owns one.

const _FetchedGrid := preload("fetched_grid.gd")

# A tile takes a byte, or five with edges. Beyond this, the longest unvisited maps are forgotten.
const _KEPT_BYTES_MAX := 1 << 25

# The latest visit comes last.
var _grids: Array[_FetchedGrid] = []


## Returns the kept grid of the same map, which may still lack tiles. Otherwise it keeps `empty`.
func keep(empty: _FetchedGrid) -> _FetchedGrid:
	var grid := empty
	for each in _grids:
		var is_same_size := each.width == empty.width and each.height == empty.height
		if each.tiles_hash == empty.tiles_hash and is_same_size:
			grid = each
	_grids.erase(grid)
	_grids.append(grid)
	var bytes := 0
	for each in _grids:
		bytes += each.size()
	while bytes > _KEPT_BYTES_MAX:
		bytes -= _grids[0].size()
		_grids.remove_at(0)
	return grid
