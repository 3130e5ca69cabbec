extends RefCounted
## Writes ticks and frames of things, as a gateway does.


static func tick(time_ms: int, movers: Array[Mover]) -> PackedByteArray:
	var has_height := not movers.is_empty() and movers[0].place.z != 0
	var bytes := StreamPeerBuffer.new()
	bytes.put_u8(8 if has_height else 5)
	bytes.put_u32(time_ms)
	for mover in movers:
		bytes.put_u32(mover.number)
		bytes.put_32(mover.place.x)
		bytes.put_32(mover.place.y)
		bytes.put_16(mover.velocity.x)
		bytes.put_16(mover.velocity.y)
		if has_height:
			bytes.put_32(mover.place.z)
			bytes.put_16(mover.velocity.z)
			bytes.put_u16(1000)
	return bytes.data_array


static func things(time_ms: int, movers: Array[Mover], gone := []) -> PackedByteArray:
	var bytes := StreamPeerBuffer.new()
	bytes.put_u8(6)
	bytes.put_u32(time_ms)
	bytes.put_u8(0)
	bytes.put_u16(movers.size())
	var rows := []
	for mover in movers:
		bytes.put_u32(mover.number)
		bytes.put_32(mover.place.x)
		bytes.put_32(mover.place.y)
		bytes.put_32(mover.place.z)
		bytes.put_16(mover.velocity.x)
		bytes.put_16(mover.velocity.y)
		bytes.put_u16(0 if mover.velocity == Vector3i.ZERO else 200)
		if not mover.described.is_empty():
			rows.append(mover.described)
	if not rows.is_empty() or not gone.is_empty():
		bytes.put_data(BlueMarbleJson.stringify({"rows": rows, "gone": gone}).to_utf8_buffer())
	return bytes.data_array


## A player or a thing. Its velocity is north, east and rise.
class Mover:
	var number: int
	var place: Vector3i
	var velocity: Vector3i
	var described := {}

	func _init(its_number: int, at: Vector3i, its_velocity := Vector3i.ZERO) -> void:
		number = its_number
		place = at
		velocity = its_velocity

	func with_row(table: String, key: int, row: Dictionary) -> Mover:
		described = {"thing": number, "region": "eu", "of": table, "key": key, "row": row}
		return self
