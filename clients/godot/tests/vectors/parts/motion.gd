extends "../part.gd"
## The player's place, and the others, things and figures in sight.

var _sees: bool = false
var _draws: bool = false
var _drawn_table: String = ""
var _draws_typed: bool = false


func describe(report: Dictionary) -> void:
	var position: BlueMarblePosition = _client.position
	report["others"] = Array(position.others(), TYPE_NIL, &"", null).map(_other)
	report["things"] = Array(position.things(), TYPE_NIL, &"", null).map(_thing) if _sees else []
	report["figures"] = (
		Array(position.figures(), TYPE_NIL, &"", null).map(_figure) if _draws else []
	)
	if position.map != null and position.place != BlueMarblePlace.NONE:
		report["point"] = _point(position.point, position.level_point)


func _listen() -> void:
	_client.position.entered.connect(_on_entered)
	_client.position.corrected.connect(_on_corrected)
	_client.position.went_out.connect(_on_out)
	_client.position.pose_refused.connect(_on_pose_refused)


func _do_enter(command: Dictionary) -> void:
	_settle("enter", await _client.position.enter(BlueMarblePlace.from_json(command)))


func _do_move(command: Dictionary) -> void:
	_client.position.move_to_place(BlueMarblePlace.from_json(command))


func _do_leave(_command: Dictionary) -> void:
	_settle("leave", await _client.position.leave())


func _do_pose(command: Dictionary) -> void:
	var pose: Dictionary = BlueMarbleJson.fields(command.get("args"))
	if Words.flag(command, "typed"):
		_typed("set_pose", pose)
	else:
		_client.position.pose = pose


func _do_time(_command: Dictionary) -> void:
	var seen_at: float = _client.position.seen_at
	_events.append({"time": true, "seenAt": seen_at, "now": _client.now, "pingMs": _client.ping_ms})


func _do_see(_command: Dictionary) -> void:
	_sees = true
	_client.position.things()


func _do_draw(command: Dictionary) -> void:
	_sees = true
	_draws = true
	_drawn_table = Words.text(command, "name")
	_draws_typed = Words.flag(command, "typed")
	_client.position.figures()


func _on_entered(entered: BlueMarbleEntered) -> void:
	_events.append({"entered": entered.region})


func _on_corrected(correction: BlueMarbleCorrection) -> void:
	var event: Dictionary = BlueMarblePlace.to_json(correction.place)
	event["corrected"] = Words.word(BlueMarbleCorrection.Reason, correction.reason)
	_events.append(event.merged(_point(correction.point, correction.level_point)))


func _on_out(reason: String) -> void:
	_events.append({"out": reason})


func _on_pose_refused(mistake: String) -> void:
	_events.append({"mistake": mistake})


func _other(other: BlueMarbleOtherPlayer) -> Dictionary:
	return _moving(other.place, other.level_point, other.level_velocity).merged(
		{"player": other.player}
	)


func _thing(thing: BlueMarbleThing) -> Dictionary:
	var fields: Dictionary = _moving(thing.place, thing.level_point, thing.level_velocity)
	fields.merge({"region": thing.region, "of": thing.table, "key": thing.key, "row": thing.row})
	return fields.merged({"up": thing.get("up_centimetres")})


func _figure(figure: BlueMarbleFigure) -> Dictionary:
	var fields: Dictionary = BlueMarblePlace.to_json(figure.place)
	fields.merge(_point(figure.point, figure.level_point))
	fields["isMe"] = figure.is_me
	fields["isMoving"] = figure.is_moving
	fields["facing"] = _point(figure.facing, figure.level_facing)
	fields["pose"] = _typed("pose_of", figure) if _draws_typed else _filled(figure.pose)
	if figure.thing != null:
		return fields.merged({"of": figure.table, "key": figure.thing.key, "row": figure.row})
	var row: Variant = _filled(figure.row_of(_drawn_table))
	return fields.merged({"of": "players", "key": figure.player, "row": row})


func _filled(fields: Dictionary) -> Variant:
	if fields.is_empty():
		return null
	return fields


func _moving(place: Vector3i, point: Vector3, velocity: Vector3) -> Dictionary:
	var fields: Dictionary = BlueMarblePlace.to_json(place)
	if _is_on_level():
		fields.merge(Words.xyz(point))
		fields["velocity"] = Words.xyz(velocity)
	return fields


func _point(on_tiles: Vector2, on_level: Vector3) -> Dictionary:
	return Words.xyz(on_level) if _is_on_level() else Words.xy(on_tiles)


func _is_on_level() -> bool:
	return _client.position.map != null and _client.position.map.is_level
