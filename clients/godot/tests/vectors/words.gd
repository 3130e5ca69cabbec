extends RefCounted
## Writes the client's values as the vectors do, and reads the vectors' points.

const TILE_LETTERS: String = ".~#"


## [code]TOO_FAST[/code] becomes [code]too-fast[/code].
static func word(of_enum: Dictionary, value: int) -> String:
	return str(of_enum.find_key(value)).to_lower().replace("_", "-")


static func value_of(of_enum: Dictionary, written: String) -> int:
	return of_enum[written.to_upper().replace("-", "_")]


static func outcome(ended: BlueMarbleOutcome) -> Dictionary:
	var is_unavailable: bool = ended.kind == BlueMarbleOutcome.Kind.UNAVAILABLE
	return {
		"kind": word(BlueMarbleOutcome.Kind, ended.kind),
		"value": ended.json,
		"reason": unless(ended.reason, ""),
		"detail": unless(ended.detail, ""),
		"field": unless(ended.field, "" if not ended.has_field else null),
		"order": unless(ended.order, -1),
		"epoch": unless(ended.epoch, -1),
		"place": unless(ended.place_in_line, 0),
		"retryAfterMs": unless(ended.retry_after_ms, null) if is_unavailable else null,
	}


## Returns null for the value that means "none".
static func unless(value: Variant, none: Variant) -> Variant:
	return null if is_same(value, none) else value


static func xy(point: Vector2) -> Dictionary:
	return {"x": point.x, "y": point.y}


static func xyz(point: Vector3) -> Dictionary:
	return {"x": point.x, "y": point.y, "z": point.z}


static func vector2(fields: Dictionary) -> Vector2:
	return Vector2(number(fields, "x"), number(fields, "y"))


static func vector3(fields: Dictionary) -> Vector3:
	return Vector3(number(fields, "x"), number(fields, "y"), number(fields, "z"))


static func number(fields: Dictionary, key: String) -> float:
	return BlueMarbleJson.as_float(fields.get(key))


static func text(fields: Dictionary, key: String) -> String:
	return BlueMarbleJson.as_string(fields.get(key))


static func flag(fields: Dictionary, key: String) -> bool:
	return BlueMarbleJson.as_bool(fields.get(key))
