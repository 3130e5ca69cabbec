extends RefCounted
## Applies the changes that a gateway sends to the result of a live query.
##
## `watches.gd` calls it. Each function returns a new value, and leaves the former one as it is.

const _JsonReader := preload("json_reader.gd")


## Applies the edits in their order. Skips an edit whose path doesn't exist.
static func edited(value: Variant, edits: Variant) -> Variant:
	for edit: Variant in BlueMarbleJson.items(edits):
		var items := BlueMarbleJson.items(edit)
		if items.is_empty():
			value = _changed_at(value, _list_at(edit, "at"), 0, _with_patch.bind(edit))
		else:
			value = _changed_at(value, items.slice(0, -1), 0, _replaced.bind(items.back()))
	return value


## Removes the rows at `gone`, then inserts each row of `put` at its place in the new list.
static func patched(rows: Variant, gone: Variant, put: Variant) -> Array:
	var former := BlueMarbleJson.items(rows)
	var is_gone: Dictionary[int, bool] = {}
	for place: Variant in BlueMarbleJson.items(gone):
		if _is_place_in(former, place):
			is_gone[BlueMarbleJson.as_int(place)] = true
	var staying := []
	for place in former.size():
		if not is_gone.has(place):
			staying.append(former[place])
	var after := []
	var next := 0
	for pair: Variant in BlueMarbleJson.items(put):
		var until := clampi(next + _int_at(pair, 0) - after.size(), next, staying.size())
		after.append_array(staying.slice(next, until))
		after.append(BlueMarbleJson.at(pair, 1))
		next = until
	after.append_array(staying.slice(next))
	return after


# Without a limit on paths, edits could make a value so deep that walking it overflows the stack.
static func _changed_at(value: Variant, path: Array, depth: int, change: Callable) -> Variant:
	if depth == path.size():
		return change.call(value)
	if path.size() > _JsonReader.DEPTH_MAX:
		return value
	var step: Variant = path[depth]
	if _is_place_in(BlueMarbleJson.items(value), step):
		var items := BlueMarbleJson.items(value).duplicate()
		var place := BlueMarbleJson.as_int(step)
		items[place] = _changed_at(items[place], path, depth + 1, change)
		return items
	if step is not String or not BlueMarbleJson.fields(value).has(step):
		return value
	var fields := BlueMarbleJson.fields(value).duplicate()
	fields[step] = _changed_at(fields[step], path, depth + 1, change)
	return fields


static func _replaced(_former: Variant, value: Variant) -> Variant:
	return value


static func _with_patch(value: Variant, patch: Variant) -> Variant:
	if value is Dictionary:
		return _with_fields(BlueMarbleJson.fields(value), patch)
	if value is not Array:
		return value
	var add: Variant = BlueMarbleJson.at(patch, "add")
	var rows := BlueMarbleJson.items(value)
	return _with_rows(rows, patch) if add == null else _with_added(rows, add)


# Fields keep their order, so they are patched like a list of names and values.
static func _with_fields(fields: Dictionary, patch: Variant) -> Dictionary:
	var staying := fields.duplicate()
	for name: Variant in _list_at(patch, "unset"):
		staying.erase(name)
	var pairs := []
	for name: Variant in staying:
		pairs.append([name, staying[name]])
	var put := []
	for field: Variant in _list_at(patch, "set"):
		put.append([_int_at(field, 0), [BlueMarbleJson.at(field, 1), BlueMarbleJson.at(field, 2)]])
	var after := {}
	for pair: Array in patched(pairs, null, put):
		after[BlueMarbleJson.as_string(pair[0])] = pair[1]
	return after


static func _with_added(rows: Array, add: Variant) -> Array:
	var first := _int_at(add, 1)
	var end := clampi(first + _int_at(add, 2), 0, rows.size())
	var change := _plus.bind(_int_at(add, 0))
	var after := rows.duplicate()
	for place in range(clampi(first, 0, end), end):
		after[place] = _changed_at(rows[place], _list_at(add, 3), 0, change)
	return after


static func _plus(value: Variant, amount: int) -> Variant:
	return BlueMarbleJson.as_int(value) + amount if value is int else value


static func _with_rows(rows: Array, patch: Variant) -> Array:
	var gone := _list_at(patch, "gone").duplicate()
	var put := _list_at(patch, "put").duplicate()
	for move: Variant in _list_at(patch, "move"):
		if _is_place_in(rows, BlueMarbleJson.at(move, 0)):
			gone.append(_int_at(move, 0))
			put.append([_int_at(move, 1), rows[_int_at(move, 0)]])
	put.sort_custom(func(a: Variant, b: Variant) -> bool: return _int_at(a, 0) < _int_at(b, 0))
	return patched(rows, gone, put)


static func _is_place_in(list: Array, place: Variant) -> bool:
	return BlueMarbleJson.is_count(place) and BlueMarbleJson.as_int(place) < list.size()


static func _list_at(value: Variant, key: Variant) -> Array:
	return BlueMarbleJson.items(BlueMarbleJson.at(value, key))


static func _int_at(value: Variant, index: int) -> int:
	return BlueMarbleJson.as_int(BlueMarbleJson.at(value, index))
