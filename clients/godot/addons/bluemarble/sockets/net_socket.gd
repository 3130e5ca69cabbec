extends BlueMarbleSocket
## A WebSocket (RFC 6455) for the editor and native exports.
##
## Godot's WebSocketPeer drops the messages that arrive in the same frame as a close. A gateway
## sends its last answers, the door and a player's realm exactly then. This socket delivers them.

const _Handshake := preload("handshake.gd")
const _NetStream := preload("net_stream.gd")

# A gateway's longest answer has 1 MB.
const MESSAGE_BYTES_MAX := 16 * 1024 * 1024
# A gateway that reads nothing for so long is dead.
const UNSENT_BYTES_MAX := 4 * 1024 * 1024
# A gateway that floods can't freeze the game with pings or empty fragments.
const STEPS_PER_RECEIVE_MAX := 1024
const CONTROL_BYTES_MAX := 125
const NO_CODE := 1005
const FINAL := 0x80
const MASKED := 0x80
const OP_MORE := 0
const OP_TEXT := 1
const OP_BINARY := 2
const OP_CLOSE := 8
const OP_PING := 9
const OP_PONG := 10

var _stream: _NetStream
# It's null once the server has accepted the upgrade.
var _handshake := _Handshake.new()
var _chance := Crypto.new()
var _unsent: PackedByteArray
var _unread := PackedByteArray()
var _read_at := 0
# The fragments of a message so far, and its opcode or `OP_MORE`.
var _parts := PackedByteArray()
var _parts_opcode := OP_MORE
var _ready: BlueMarbleSocketMessage = null
var _is_ended := false


func _init(url: String, stream: _NetStream) -> void:
	_stream = stream
	_unsent = _handshake.request(url)


func buffered_bytes() -> int:
	return _unsent.size()


func send_text(text: String) -> void:
	_send(OP_TEXT, text.to_utf8_buffer())


func send_binary(bytes: PackedByteArray) -> void:
	_send(OP_BINARY, bytes)


# It reads from the stream only when it has no whole frame left, so a backlog waits in TCP.
func receive() -> BlueMarbleSocketMessage:
	for _step in STEPS_PER_RECEIVE_MAX:
		if _ready != null or _is_ended:
			break
		var has_taken := _take_frame() if _handshake == null else _take_head()
		if not has_taken and not _fill():
			break
	var message := _ready
	_ready = null
	return message


func close() -> void:
	if _is_ended:
		return
	_send(OP_CLOSE, PackedByteArray([1000 >> 8, 1000 & 0xFF]))
	_is_ended = true
	_stream.close()


func _send(opcode: int, payload: PackedByteArray) -> void:
	if _is_ended or _handshake != null:
		return
	var size := payload.size()
	var frame := StreamPeerBuffer.new()
	frame.big_endian = true
	frame.put_u8(FINAL | opcode)
	if size <= CONTROL_BYTES_MAX:
		frame.put_u8(MASKED | size)
	elif size <= 0xFFFF:
		frame.put_u8(MASKED | 126)
		frame.put_u16(size)
	else:
		frame.put_u8(MASKED | 127)
		frame.put_u64(size)
	var mask := _chance.generate_random_bytes(4)
	var masked := payload.duplicate()
	for at in size:
		masked[at] ^= mask[at & 3]
	_unsent.append_array(frame.data_array + mask + masked)
	_write()
	if _unsent.size() > UNSENT_BYTES_MAX and opcode != OP_CLOSE:
		_end(BROKEN, "the gateway reads nothing")


func _write() -> void:
	if not _unsent.is_empty():
		_unsent = _unsent.slice(_stream.write(_unsent))


# Returns whether more bytes have arrived.
func _fill() -> bool:
	_stream.poll()
	var bytes := _stream.read()
	if bytes.is_empty():
		# A failed write ends the stream, so it comes after the last read.
		_write()
		if not _stream.error.is_empty():
			_end(BROKEN, _stream.error)
		return false
	if _read_at > 0:
		_unread = _unread.slice(_read_at)
		_read_at = 0
	_unread.append_array(bytes)
	return true


func _take_head() -> bool:
	_read_at = _Handshake.head_length(_unread)
	if _read_at == 0:
		if _unread.size() > _Handshake.HEAD_BYTES_MAX:
			_end(BROKEN, "the server speaks no WebSocket")
		return _is_ended
	var refusal := _handshake.refusal_in(_unread.slice(0, _read_at))
	if refusal.is_empty():
		_handshake = null
		_ready = BlueMarbleSocketMessage.new(Kind.OPENED)
	else:
		_end(BROKEN, refusal)
	return true


# Returns false if the next frame isn't whole yet.
func _take_frame() -> bool:
	if _unread.size() - _read_at < 2:
		return false
	var first := _unread[_read_at]
	var second := _unread[_read_at + 1]
	var size := second & 0x7F
	var from := _read_at + 2
	if size > CONTROL_BYTES_MAX:
		var to := from + (2 if size == 126 else 8)
		if _unread.size() < to:
			return false
		size = 0
		for at in range(from, to):
			size = mini(size << 8 | _unread[at], MESSAGE_BYTES_MAX + 1)
		from = to
	if _is_damaged(first, second):
		_end(BROKEN, "the gateway sent a damaged WebSocket frame")
	elif _parts.size() + size > MESSAGE_BYTES_MAX:
		_end(BROKEN, "the gateway sent a message of more than 16 MiB")
	elif _unread.size() < from + size:
		return false
	else:
		_read_at = from + size
		_take(first & 0x0F, first & FINAL != 0, _unread.slice(from, _read_at))
	return true


func _is_damaged(first: int, second: int) -> bool:
	if first & 0x70 != 0 or second & MASKED != 0:
		return true
	match first & 0x0F:
		OP_MORE:
			return _parts_opcode == OP_MORE
		OP_TEXT, OP_BINARY:
			return _parts_opcode != OP_MORE
		OP_CLOSE, OP_PING, OP_PONG:
			return first & FINAL == 0 or second > CONTROL_BYTES_MAX
	return true


func _take(opcode: int, is_final: bool, payload: PackedByteArray) -> void:
	if opcode == OP_PING:
		_send(OP_PONG, payload)
	elif opcode == OP_CLOSE:
		_end(payload[0] << 8 | payload[1] if payload.size() >= 2 else NO_CODE, "")
	elif opcode != OP_PONG:
		_parts.append_array(payload)
		_parts_opcode = maxi(_parts_opcode, opcode)
		if is_final:
			_ready = BlueMarbleSocketMessage.new(
				Kind.TEXT if _parts_opcode == OP_TEXT else Kind.BINARY, _parts
			)
			_parts = PackedByteArray()
			_parts_opcode = OP_MORE


func _end(code: int, why: String) -> void:
	close()
	_ready = BlueMarbleSocketMessage.new(Kind.CLOSED, why.to_utf8_buffer(), code)
