extends RefCounted
## The bytes to and from a gateway: DNS, TCP and TLS, none of which blocks.
##
## `net_socket.gd` speaks WebSocket on it. The web has no such streams.

const _Gateways := preload("../session/gateways.gd")

# A host's next address gets its turn after this time, since IPv6 is often announced and broken.
const ADDRESS_MS_MAX := 1200

var is_open := false
## Why the stream has ended, or empty.
var error := ""

var _host: String
var _port: int
var _tls_options: TLSOptions = null
var _lookup := IP.RESOLVER_INVALID_ID
var _addresses := []
var _dialled_at_ms := 0
# TLS must get exactly these bytes again. Otherwise it would report later ones as sent.
var _untaken := 0
var _tcp := StreamPeerTCP.new()
var _tls: StreamPeerTLS = null


func _init(url: String, tls_options: TLSOptions) -> void:
	_host = _Gateways.host_of(url)
	_port = _Gateways.port_of(url)
	if _Gateways.is_secure(url):
		# These default options verify the certificate and the host's name.
		_tls_options = TLSOptions.client() if tls_options == null else tls_options
	if _host.is_valid_ip_address():
		_addresses = [_host]
	else:
		_lookup = IP.resolve_hostname_queue_item(_host)


## Goes on connecting.
func poll() -> void:
	if is_open or not error.is_empty() or not _is_resolved():
		return
	if _tls == null and _is_connected():
		_tcp.set_no_delay(true)
		if _tls_options == null:
			is_open = true
			return
		_tls = StreamPeerTLS.new()
		_tls.connect_to_stream(_tcp, _host, _tls_options)
	if _tls == null:
		return
	if _tls.get_status() == StreamPeerTLS.STATUS_HANDSHAKING:
		_tls.poll()
	is_open = _tls.get_status() == StreamPeerTLS.STATUS_CONNECTED
	if not is_open and _tls.get_status() != StreamPeerTLS.STATUS_HANDSHAKING:
		_fail("TLS has failed: the certificate may be invalid, or of another host")


## Returns some of the bytes that have arrived, or none.
func read() -> PackedByteArray:
	# A read that meets the end of the stream loses what it has. So one byte tests the stream, and
	# then only the bytes that wait are read.
	var bytes := _read(1)
	var waiting := 0 if bytes.is_empty() else _peer().get_available_bytes()
	return bytes + _read(waiting) if waiting > 0 else bytes


## Returns how many of the bytes it has taken. The next write must begin with the rest.
func write(bytes: PackedByteArray) -> int:
	if not is_open:
		return 0
	var offered := bytes if _untaken == 0 else bytes.slice(0, _untaken)
	var result := _peer().put_partial_data(offered)
	if result[0] != OK:
		_fail("the connection broke")
		return 0
	var taken: int = result[1]
	_untaken = offered.size() - taken
	return taken


func close() -> void:
	is_open = false
	if _lookup != IP.RESOLVER_INVALID_ID:
		IP.erase_resolve_item(_lookup)
		_lookup = IP.RESOLVER_INVALID_ID
	if _tls != null:
		_tls.disconnect_from_stream()
	_tcp.disconnect_from_host()


func _peer() -> StreamPeer:
	if _tls != null:
		return _tls
	return _tcp


func _read(count: int) -> PackedByteArray:
	if not is_open:
		return PackedByteArray()
	var result := _peer().get_partial_data(count)
	if result[0] != OK:
		_fail("the connection broke")
		return PackedByteArray()
	return result[1]


func _is_resolved() -> bool:
	if _lookup == IP.RESOLVER_INVALID_ID:
		return true
	var status := IP.get_resolve_item_status(_lookup)
	if status == IP.RESOLVER_STATUS_WAITING:
		return false
	if status == IP.RESOLVER_STATUS_DONE:
		_addresses = IP.get_resolve_item_addresses(_lookup)
	IP.erase_resolve_item(_lookup)
	_lookup = IP.RESOLVER_INVALID_ID
	if _addresses.is_empty():
		_fail("no address has the name " + _host)
	return error.is_empty()


# Tries the host's addresses in turn.
func _is_connected() -> bool:
	_tcp.poll()
	var status := _tcp.get_status()
	if status == StreamPeerTCP.STATUS_CONNECTED:
		return true
	var is_slow := Time.get_ticks_msec() - _dialled_at_ms > ADDRESS_MS_MAX
	if status == StreamPeerTCP.STATUS_CONNECTING and (_addresses.is_empty() or not is_slow):
		return false
	_tcp.disconnect_from_host()
	if _addresses.is_empty():
		_fail("the connection was refused")
	else:
		_dialled_at_ms = Time.get_ticks_msec()
		_tcp.connect_to_host(str(_addresses.pop_front()), _port)
	return false


func _fail(why: String) -> void:
	error = why
	close()
	# Godot keeps a host's addresses for ever, but a gateway may move.
	IP.clear_cache(_host)
