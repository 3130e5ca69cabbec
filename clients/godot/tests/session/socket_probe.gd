extends Node
## Runs the add-on's two sockets against a test's server.

const NetSocket := preload("res://addons/bluemarble/sockets/net_socket.gd")
const NetStream := preload("res://addons/bluemarble/sockets/net_stream.gd")
const Platform := preload("res://addons/bluemarble/platform.gd")

var _socket: BlueMarbleSocket


## The web has no TCP. There, a native socket's bytes go through the WebSocket at [param tunnel].
func open(url: String, tunnel: String) -> void:
	if tunnel.is_empty() or not OS.has_feature("web"):
		_socket = Platform.open_socket(url, null)
	else:
		_socket = NetSocket.new(url, Tunnel.new(tunnel, null))


func send(size: int) -> void:
	_socket.send_text("é".repeat(size))
	_socket.send_binary("z".repeat(size).to_utf8_buffer())


## Waits for so many messages, or for the end.
func receive(count: int) -> Array:
	var seen := []
	while seen.size() < count:
		var message := _socket.receive()
		if message == null:
			await get_tree().process_frame
			continue
		var text := message.bytes.get_string_from_utf8()
		if message.kind == BlueMarbleSocket.Kind.CLOSED:
			seen.append(("CLOSED %d %s" % [message.close_code, text]).strip_edges())
			break
		var kind: String = BlueMarbleSocket.Kind.find_key(message.kind)
		seen.append(
			("%s %s" % [kind, text.md5_text() if text.length() > 40 else text]).strip_edges()
		)
	return seen


class Tunnel:
	extends NetStream

	var _carrier: BlueMarbleSocket

	func _init(url: String, tls_options: TLSOptions) -> void:
		super(url, tls_options)
		_carrier = Platform.open_socket(url, null)

	func poll() -> void:
		pass

	func read() -> PackedByteArray:
		var message := _carrier.receive()
		if message == null:
			return PackedByteArray()
		is_open = message.kind != BlueMarbleSocket.Kind.CLOSED
		if not is_open:
			error = "the connection broke"
		return message.bytes

	func write(bytes: PackedByteArray) -> int:
		var taken := bytes.slice(0, 1000 if is_open else 0)
		if not taken.is_empty():
			_carrier.send_binary(taken)
		return taken.size()

	func close() -> void:
		_carrier.close()
