extends Node
## Enters a map, and prints how long that takes, the longest pump, and a sum of the map's tiles.
##
## The argument is the gateway's address.

var _client := BlueMarbleClient.new()
var _longest_usec := 0
var _total_usec := 0


func _ready() -> void:
	_client.gateways = OS.get_cmdline_user_args()
	_client.device = BlueMarbleDeviceStore.new()
	_client.pumps_itself = false
	add_child(_client)
	await _client.enter()
	_longest_usec = 0
	_total_usec = 0
	var began_ms := Time.get_ticks_msec()
	var entered := await _client.position.enter_map()
	if not entered.is_done:
		push_error(entered)
		return
	var report := {
		"waitMs": Time.get_ticks_msec() - began_ms,
		"longestMs": _longest_usec / 1000.0,
		"totalMs": _total_usec / 1000.0,
		"walls": _client.position.map.lines.grid.tiles.count(BlueMarbleMap.TileKind.WALL),
	}
	print("report ", JSON.stringify(report))


func _process(_delta: float) -> void:
	var began_usec := Time.get_ticks_usec()
	_client.pump()
	var took_usec := Time.get_ticks_usec() - began_usec
	_longest_usec = maxi(_longest_usec, took_usec)
	_total_usec += took_usec
