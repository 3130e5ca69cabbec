extends RefCounted
## A game on one device, as the conversations need it: a clock that stands still, a scripted socket.
##
## Its actions are in parts/. While time passes, it pumps the client once a frame.

const Part := preload("part.gd")
const ScriptedSocket := preload("scripted_socket.gd")
const Words := preload("words.gd")

const PARTS: String = "res://tests/vectors/parts/"
## What a listener starts is delivered by the next pump.
const PUMPS_PER_STEP: int = 3
const FRAME_MS: float = 20.0

static var _part_scripts: Array[GDScript] = []

var _device := BlueMarbleDeviceStore.new()
var _events: Array[Dictionary] = []
var _kept: Dictionary = {}
var _parts: Array[Part] = []
var _gateways: PackedStringArray
var _client: BlueMarbleClient
var _socket: ScriptedSocket
var _now_ms: float = 0.0


static func _static_init() -> void:
	for file: String in ResourceLoader.list_directory(PARTS):
		var script: GDScript = load(PARTS + file)
		if script != null and script.can_instantiate():
			_part_scripts.append(script)


func carry_out(command: Dictionary) -> Dictionary:
	var from_ms: float = _now_ms
	var method: String = "_do_" + Words.text(command, "do").to_snake_case()
	var actor: RefCounted = self
	for part: Part in _parts:
		if part.has_method(method):
			actor = part
	if not actor.has_method(method):
		return {"thrown": "No part of the game has %s." % method}
	actor.call(method, command)
	for count: int in PUMPS_PER_STEP:
		_client.pump()
	var report: Dictionary = {
		"events": _events.duplicate(),
		"passedMs": int(_now_ms - from_ms),
		"state": Words.word(BlueMarbleClient.State, _client.state),
	}
	_events.clear()
	for part: Part in _parts:
		part.describe(report)
	return report


func end() -> void:
	if _client != null:
		_client.free()
		_client = null
	_parts.clear()
	_events.clear()


func _do_start(command: Dictionary) -> void:
	if command.has("gateways"):
		_gateways = PackedStringArray(BlueMarbleJson.items(command["gateways"]))
	_client = BlueMarbleClient.new()
	_client.pumps_itself = false
	_client.gateways = _gateways
	_client.version = Words.text(command, "version")
	_client.device = _device
	_client.open_socket = _open_socket
	_client._options.clock = _clock
	_client._options.jitter = _jitter
	for script: GDScript in _part_scripts:
		var part: Part = script.new()
		part.attach(_client, _events, _kept)
		_parts.append(part)


func _do_restart(command: Dictionary) -> void:
	end()
	_do_start(command)


func _do_wait(command: Dictionary) -> void:
	var until_ms: float = _now_ms + Words.number(command, "ms")
	while _events.is_empty() and _now_ms < until_ms:
		# The millisecond before the end gets a pump, so that an early event shows.
		_now_ms += clampf(until_ms - _now_ms - 1.0, 1.0, FRAME_MS)
		_client.pump()


func _do_opened(_command: Dictionary) -> void:
	_socket.arrive(BlueMarbleSocket.Kind.OPENED)


func _do_text(command: Dictionary) -> void:
	_socket.arrive(BlueMarbleSocket.Kind.TEXT, Words.text(command, "text").to_utf8_buffer())


func _do_binary(command: Dictionary) -> void:
	var hex: String = Words.text(command, "hex")
	_socket.arrive(BlueMarbleSocket.Kind.BINARY, hex.hex_decode())


func _do_closed(command: Dictionary) -> void:
	var code: int = command["code"]
	_socket.arrive(BlueMarbleSocket.Kind.CLOSED, PackedByteArray(), code)


func _open_socket(url: String) -> BlueMarbleSocket:
	_socket = ScriptedSocket.new(url, _events)
	return _socket


func _clock() -> float:
	return _now_ms


func _jitter() -> float:
	return 1.0
