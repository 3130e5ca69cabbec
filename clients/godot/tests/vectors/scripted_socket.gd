extends BlueMarbleSocket
## A socket that reports what the client does with it, and receives what a vector says.

var _arrived: Array[Message] = []
var _events: Array[Dictionary]
var _is_closed: bool = false


func _init(url: String, events: Array[Dictionary]) -> void:
	_events = events
	_events.append({"url": url})


func arrive(kind: Kind, bytes: PackedByteArray = PackedByteArray(), close_code: int = 0) -> void:
	_arrived.append(Message.new(kind, bytes, close_code))
	_is_closed = _is_closed or kind == Kind.CLOSED


func buffered_bytes() -> int:
	return 0


func send_text(text: String) -> void:
	_events.append({"text": text})


func send_binary(bytes: PackedByteArray) -> void:
	_events.append({"hex": bytes.hex_encode()})


func receive() -> Message:
	return null if _arrived.is_empty() else _arrived.pop_front()


func close() -> void:
	if not _is_closed:
		_events.append({"drop": true})
	_is_closed = true
