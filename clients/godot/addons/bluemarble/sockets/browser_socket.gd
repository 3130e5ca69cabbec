extends BlueMarbleSocket
## The browser's own WebSocket, for web exports.
##
## A hidden tab gets messages but no frames. Godot's WebSocketPeer drops the messages that don't fit
## into its buffers, stays open, and doesn't report it. This socket closes instead, and the session
## resumes when the tab returns.

# A longer backlog would freeze the game for seconds when the tab returns.
const UNREAD_MAX := 2048
# A gateway's longest answer has 1 MB.
const UNREAD_BYTES_MAX := 16 * 1024 * 1024
const HANDLERS: Array[String] = ["onopen", "onmessage", "onclose"]

var _socket: JavaScriptObject = null
var _bytes_class := JavaScriptBridge.get_interface("Uint8Array")
# The browser may call it only as long as this reference lives.
var _listener := JavaScriptBridge.create_callback(_hear)
var _unread: Array[BlueMarbleSocketMessage] = []
var _unread_bytes := 0
var _is_open := false


func _init(url: String) -> void:
	var made: Variant = JavaScriptBridge.create_object("WebSocket", url)
	if made is not JavaScriptObject:
		_end(BROKEN, "the browser refuses this address: a page with https needs wss")
		return
	_socket = made
	_socket.set("binaryType", "arraybuffer")
	for handler in HANDLERS:
		_socket.set(handler, _listener)


func buffered_bytes() -> int:
	return BlueMarbleJson.as_int(_socket.get("bufferedAmount")) if _is_open else 0


func send_text(text: String) -> void:
	if _can_send():
		_socket.call("send", text)


func send_binary(bytes: PackedByteArray) -> void:
	if _can_send():
		_socket.call("send", _bytes_class.callv("of", Array(bytes)))


func receive() -> BlueMarbleSocketMessage:
	var message: BlueMarbleSocketMessage = _unread.pop_front()
	if message != null:
		_unread_bytes -= message.bytes.size()
	return message


func close() -> void:
	if _socket == null:
		return
	for handler in HANDLERS:
		_socket.set(handler, null)
	_socket.call("close", 1000)
	_socket = null
	_is_open = false


# A browser logs an error for a message to a socket that is closing.
func _can_send() -> bool:
	return _is_open and BlueMarbleJson.as_int(_socket.get("readyState")) == 1


func _hear(arguments: Array) -> void:
	var event: JavaScriptObject = arguments[0]
	match event.get("type"):
		"message":
			_add(event.get("data"))
		"open":
			_is_open = true
			_unread.append(BlueMarbleSocketMessage.new(Kind.OPENED))
		_:
			_end(BlueMarbleJson.as_int(event.get("code"), BROKEN), "")


func _add(data: Variant) -> void:
	var message: BlueMarbleSocketMessage
	if data is JavaScriptObject:
		var buffer: JavaScriptObject = data
		message = BlueMarbleSocketMessage.new(
			Kind.BINARY, JavaScriptBridge.js_buffer_to_packed_byte_array(buffer)
		)
	else:
		message = BlueMarbleSocketMessage.new(Kind.TEXT, str(data).to_utf8_buffer())
	_unread_bytes += message.bytes.size()
	if _unread.size() >= UNREAD_MAX or _unread_bytes > UNREAD_BYTES_MAX:
		# The next connection shows who is in sight, so old motion would only cost time.
		_unread = _unread.filter(_is_no_motion)
		_end(BROKEN, "the gateway has sent more than the game can hold")
	else:
		_unread.append(message)


func _end(code: int, why: String) -> void:
	close()
	_unread.append(BlueMarbleSocketMessage.new(Kind.CLOSED, why.to_utf8_buffer(), code))


func _is_no_motion(message: BlueMarbleSocketMessage) -> bool:
	return message.kind != Kind.BINARY
