extends RefCounted
## How a client connects, how patient it is, and where it remembers its player.
##
## The client's properties write here, and its parts read here. A scene sets those properties after
## the client has made its parts, so no part keeps a copy.

const _Gateways := preload("session/gateways.gd")
const _Platform := preload("platform.gd")

const VERSION_MAX := 64
const DEADLINE_MS := 15000
const UNAVAILABLE_MS := 5000
const WAITING_MAX := 1024

static var _version := RegEx.create_from_string(r"^v?\d{1,10}(\.\d{1,10}){0,3}([-+ ].*)?\z")

var gateways := PackedStringArray()
var version := ""
var device_file := ""
var device: BlueMarbleDeviceStore = null
var keep_credentials := true
var find_gateways := true
var deadline_ms := DEADLINE_MS
var unavailable_ms := UNAVAILABLE_MS
var waiting_max := WAITING_MAX
var tls_options: TLSOptions = null
var open_socket := Callable()
## Returns monotonic milliseconds. Tests set it.
var clock := Callable()
## Returns a number from 0 to 1. Tests set it.
var jitter := Callable()

# The game may seed the global generator, and then all its players would return at once.
var _chance := RandomNumberGenerator.new()


## Real time: neither a pause nor the engine's time scale changes it.
func now_ms() -> float:
	return clock.call() if clock.is_valid() else Time.get_ticks_usec() / 1000.0


func draw() -> float:
	return jitter.call() if jitter.is_valid() else _chance.randf()


## The URLs to dial, without any that `refusal` objects to.
func addresses() -> PackedStringArray:
	var all := PackedStringArray()
	for address in _named():
		all.append_array(_Gateways.to_dial(address))
	return all


func store() -> BlueMarbleDeviceStore:
	return device if device != null else _Platform.device_store(device_file)


func open(url: String) -> BlueMarbleSocket:
	if open_socket.is_null():
		return _Platform.open_socket(url, tls_options)
	var socket: Variant = open_socket.call(url) if open_socket.is_valid() else null
	return socket if socket is BlueMarbleSocket else BlueMarbleSocket.new()


## Returns why no log-in can work with these options, or null.
func refusal() -> BlueMarbleOutcome:
	for address in _named():
		if _Gateways.parse(address).is_empty():
			var advice := "Write it as wss://play.example.com or ws://127.0.0.1:7408."
			var sentence := '"%s" is not the address of a world. %s' % [address, advice]
			return BlueMarbleOutcome.bad_arguments(sentence, "gateways")
	var is_short := BlueMarbleJson.utf16_length(version) <= VERSION_MAX
	if version.is_empty() or (is_short and _version.search(version) != null):
		return null
	return BlueMarbleOutcome.bad_arguments(
		'The version must have one to four numbers, such as "1.4.2".', "version"
	)


func _named() -> PackedStringArray:
	return _Gateways.named(gateways, OS.get_environment("BLUEMARBLE_URL"), _Platform.page_origin())
