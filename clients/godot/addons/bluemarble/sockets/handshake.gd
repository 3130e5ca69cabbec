extends RefCounted
## The upgrade from HTTP to WebSocket (RFC 6455, section 4.1).

const _Gateways := preload("../session/gateways.gd")

const HEAD_BYTES_MAX := 16 * 1024
const MAGIC := "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"

var _key := Marshalls.raw_to_base64(Crypto.new().generate_random_bytes(16))


## Returns the length of the answer's head, or 0 while it isn't whole.
static func head_length(bytes: PackedByteArray) -> int:
	var at := bytes.find(13)
	while at >= 0 and at + 4 <= bytes.size():
		if bytes.decode_u32(at) == 0x0A0D0A0D:
			return at + 4
		at = bytes.find(13, at + 1)
	return 0


func request(url: String) -> PackedByteArray:
	var lines := PackedStringArray(
		[
			"GET %s HTTP/1.1" % _Gateways.target_of(url),
			"Host: " + _Gateways.authority_of(url),
			"Upgrade: websocket",
			"Connection: Upgrade",
			"Sec-WebSocket-Key: " + _key,
			"Sec-WebSocket-Version: 13",
		]
	)
	return ("\r\n".join(lines) + "\r\n\r\n").to_utf8_buffer()


## Returns why this head opens no WebSocket, or an empty text.
func refusal_in(head: PackedByteArray) -> String:
	var lines := head.get_string_from_ascii().split("\r\n")
	var status := lines[0].get_slice(" ", 1).left(3)
	if status != "101":
		return "the server answered with HTTP status %d" % status.to_int()
	var expected := Marshalls.raw_to_base64((_key + MAGIC).sha1_buffer())
	for line in lines:
		var is_accept := line.get_slice(":", 0).to_lower() == "sec-websocket-accept"
		if is_accept and line.get_slice(":", 1).strip_edges() == expected:
			return ""
	return "the server speaks no WebSocket"
