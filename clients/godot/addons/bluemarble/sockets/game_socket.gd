class_name BlueMarbleSocket
extends RefCounted
## A WebSocket as the client needs it: it never blocks, and never calls back.
##
## It begins to connect when it's made. Extend it for a platform that demands its own sockets, and
## set [member BlueMarbleClient.open_socket]. This class itself never connects.

## What has happened on a socket.
enum Kind {
	OPENED = 1,  ## The connection is open.
	TEXT,  ## A whole text message has arrived, as UTF-8.
	BINARY,  ## A whole binary message has arrived.
	CLOSED,  ## The connection has ended, or couldn't be opened. The bytes may say why, as UTF-8.
}

## WebSocket's close code for a connection that broke.
const BROKEN := 1006

# A game's class or autoload may have a constant's name, but not an inner class's.
const Message := BlueMarbleSocketMessage


## Returns how many bytes wait to be sent.
func buffered_bytes() -> int:
	return 0


## Sends a text message. It does nothing if the connection has ended.
func send_text(_text: String) -> void:
	pass


## Sends a binary message. It does nothing if the connection has ended.
func send_binary(_bytes: PackedByteArray) -> void:
	pass


## Takes the oldest thing that has happened, or returns [code]null[/code].
## [constant CLOSED] is the last one.
func receive() -> BlueMarbleSocketMessage:
	return BlueMarbleSocketMessage.new(
		Kind.CLOSED, "the game has opened no socket".to_utf8_buffer(), BROKEN
	)


## Ends the connection. The client uses the socket no more.
func close() -> void:
	pass


## One thing that has happened on a socket.
class BlueMarbleSocketMessage:
	extends RefCounted

	## What has happened.
	var kind: BlueMarbleSocket.Kind
	## The message, or why the connection has ended.
	var bytes: PackedByteArray
	## WebSocket's close code, if the connection has ended.
	var close_code: int

	func _init(what: BlueMarbleSocket.Kind, content := PackedByteArray(), code := 0) -> void:
		kind = what
		bytes = content
		close_code = code
