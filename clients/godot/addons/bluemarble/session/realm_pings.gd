extends RefCounted
## Measures the ping of each realm in a list, on connections of its own.
##
## The session pumps it, so a ping is exact only to one frame of the game.

const _NamedGateways := preload("named_gateways.gd")

# Further addresses get no ping.
const PINGS_MAX := 32
const PING_MS_MAX := 2000.0
# A realm counts as nearer only by more than this, so that noise doesn't scatter neighbours.
const NEARER_MS := 20.0
# Every gateway answers it by itself.
const FRAME := '{"id":1,"call":"position.of","args":{"players":[]}}'

var _realms := []
var _probes: Dictionary[String, _Probe] = {}
var _until_ms: float


func _init(list: Variant, dialled: String, open: Callable, now_ms: float) -> void:
	_until_ms = now_ms + PING_MS_MAX
	for realm: Variant in BlueMarbleJson.items(BlueMarbleJson.at(list, "realms")):
		if realm is Dictionary:
			_realms.append(realm)
	for realm: Dictionary in _realms:
		var address := _address_of(realm)
		var named := {"here": BlueMarbleJson.at(list, "here"), "others": [address]}
		var usable := _NamedGateways.usable(named, dialled)
		if not usable.is_empty() and not _probes.has(address) and _probes.size() < PINGS_MAX:
			var probe := _Probe.new()
			probe.socket = open.call(usable[0])
			_probes[address] = probe


## Returns the first realm that is about as near as the nearest.
static func nearest(listed: Array) -> String:
	var best_ms := INF
	for realm: Variant in listed:
		best_ms = minf(best_ms, _ping_of(realm))
	for realm: Variant in listed:
		if _ping_of(realm) <= best_ms + NEARER_MS:
			return BlueMarbleJson.as_string(BlueMarbleJson.at(realm, "name"))
	return ""


## Returns true once all connections have ended.
func pump(now_ms: float, must_end: bool) -> bool:
	var is_over := true
	for probe: _Probe in _probes.values():
		probe.pump(now_ms)
		if must_end or now_ms >= _until_ms:
			probe.end()
		is_over = is_over and probe.socket == null
	return is_over


## Returns the realms of the list. Those that have answered have a `pingMs`.
func realms() -> Array:
	for realm: Dictionary in _realms:
		var probe: _Probe = _probes.get(_address_of(realm))
		if probe != null and probe.ping_ms >= 0:
			realm["pingMs"] = probe.ping_ms
	return _realms


static func _ping_of(realm: Variant) -> float:
	return BlueMarbleJson.as_float(BlueMarbleJson.at(realm, "pingMs"), INF)


static func _address_of(realm: Dictionary) -> String:
	return BlueMarbleJson.as_string(realm.get("pingUrl"))


class _Probe:
	var socket: BlueMarbleSocket
	var ping_ms := -1
	var _sent_at_ms := 0.0

	func pump(now_ms: float) -> void:
		while socket != null:
			var message := socket.receive()
			if message == null:
				return
			if message.kind == BlueMarbleSocket.Kind.OPENED:
				_sent_at_ms = now_ms
				socket.send_text(FRAME)
				continue
			if message.kind == BlueMarbleSocket.Kind.TEXT:
				ping_ms = roundi(now_ms - _sent_at_ms)
			end()

	func end() -> void:
		if socket != null:
			socket.close()
		socket = null
