extends Node
## A client with a scripted gateway and clock, and a `BlueMarbleFigures` under a 2D or 3D node.
##
## The tests and the benchmark of figures use it. Time passes only in `pass_ms`.

const Frames := preload("frames.gd")

const SIDE_TILES := 64
const UNITS_PER_TILE := 80
const OWN_PLAYER := 12
const TOWN := Vector3i(0, 1000, 0)
const KEEP := Vector3i(-184320, 184320, BlueMarblePlace.LEVEL_UP)

var client := BlueMarbleClient.new()
var figures := BlueMarbleFigures.new()
var ground: Node
var now_ms := 0.0
## The gateway sends these when the player appears or logs in.
var map := town()
var realm := "first"
## The connection ends for good just after a compressed page of tiles.
var fails_after_tiles := false
## How entering the map has ended, or null.
var entry: BlueMarbleOutcome

var _gateway: Gateway


func _init(parent_of_figures: Node) -> void:
	ground = parent_of_figures
	client.pumps_itself = false
	client.gateways = ["ws://127.0.0.1:1"]
	client.device = BlueMarbleDeviceStore.new()
	client.open_socket = _open_socket
	client._options.clock = _clock
	figures.client = client
	figures.process_mode = Node.PROCESS_MODE_DISABLED
	ground.add_child(figures)
	add_child(client)
	add_child(ground)


## Tiles of 2 m, with a pillar at (4, 4) and on every eighth tile from there.
static func town(id := 1, origin := TOWN) -> Dictionary:
	return (
		_named(id, origin, on_tiles(Vector2(1.5, 1.5), origin))
		. merged(
			{
				"width": SIDE_TILES,
				"height": SIDE_TILES,
				"unitsPerTile": UNITS_PER_TILE,
				"metresPerTile": 2,
				"doors": [{"of": "keep.doors", "column": "isClosed"}],
			}
		)
	)


static func keep() -> Dictionary:
	return (
		_named(7, Vector3i(KEEP.x, KEEP.y, 0), on_level(Vector3(1, 2, 3)))
		. merged(
			{
				"body":
				{
					"radius": 0.5,
					"height": 1.75,
					"step": 0.375,
					"slope": 45,
					"jump": 1.25,
					"gravity": 20
				},
			}
		)
	)


static func on_tiles(point: Vector2, origin := TOWN) -> Vector3i:
	return origin + Vector3i(roundi(-point.y * UNITS_PER_TILE), roundi(point.x * UNITS_PER_TILE), 0)


static func on_level(point: Vector3) -> Vector3i:
	return KEEP + Vector3i(roundi(-point.z * 90), roundi(point.x * 90), roundi(point.y * 100))


## Packs a node as a scene, and frees it.
static func scene_of(root: Node) -> PackedScene:
	var scene := PackedScene.new()
	scene.pack(root)
	root.free()
	return scene


static func _named(id: int, origin: Vector3i, place: Vector3i) -> Dictionary:
	return {
		"id": id,
		"name": "map %d" % id,
		"hash": "h",
		"speed": 8,
		"origin": BlueMarblePlace.to_json(origin),
		"place": BlueMarblePlace.to_json(place),
	}


## Logs in, and enters the map, or else this place on the Earth.
func enter(at := BlueMarblePlace.NONE) -> void:
	_enter(at)
	pass_ms(200.0)


func pass_ms(ms: float) -> void:
	var until_ms := now_ms + ms
	while now_ms < until_ms:
		play_frame(minf(10.0, until_ms - now_ms))


## Does what the engine does with the client and the figures in one frame.
func play_frame(ms: float) -> void:
	now_ms += ms
	client.pump()
	if figures.is_inside_tree():
		figures._process(ms / 1000.0)


func arrive(frame: PackedByteArray) -> void:
	_gateway.arrived.append(BlueMarbleSocket.Message.new(BlueMarbleSocket.Kind.BINARY, frame))


func tick(movers: Array[Frames.Mover]) -> void:
	arrive(Frames.tick(int(now_ms), movers))
	play_frame(0.0)


func show_things(movers: Array[Frames.Mover], gone := []) -> void:
	arrive(Frames.things(int(now_ms), movers, gone))
	play_frame(0.0)


func push(push_name: String, value: Variant) -> void:
	_gateway.say({"push": push_name, "value": value})


func cut_connection() -> void:
	_gateway.cut()


## The figures' nodes that aren't about to be freed.
func nodes() -> Array[Node]:
	return ground.get_children().filter(
		func(node: Node) -> bool: return node != figures and not node.is_queued_for_deletion()
	)


func node_of_player(player: int) -> Node:
	return figures.node_of(client.position.figure_of(player))


func _enter(at: Vector3i) -> void:
	await client.log_in("ann", "correct horse")
	if at == BlueMarblePlace.NONE:
		entry = await client.position.enter_map()
	else:
		await client.position.enter(at)


func _clock() -> float:
	return now_ms


func _open_socket(_url: String) -> BlueMarbleSocket:
	if fails_after_tiles and _gateway != null:
		return Gateway.new()
	_gateway = Gateway.new()
	_gateway.answer = _answer
	_gateway.arrived.append(BlueMarbleSocket.Message.new(BlueMarbleSocket.Kind.OPENED))
	return _gateway


func _answer(call_name: String) -> Variant:
	match call_name:
		"account.logIn", "account.resume":
			push("calls", {"version": "v1", "features": {}, "playerTables": ["arena.heroes"]})
			return {
				"player": OWN_PLAYER,
				"session": 40,
				"expiresAtMs": 1790000000000,
				"token": "t",
				"region": "eu",
				"realm": realm,
			}
		"position.appear", "position.enter":
			if call_name == "position.appear":
				push("position.map", map)
			return {"region": "eu", "tickMs": 100, "sightMetres": 200}
		"position.tiles" when fails_after_tiles:
			_gateway.is_ending = true
			return {"tiles": _pillars(), "next": null, "stride": SIDE_TILES}
		"position.tiles":
			return {"tiles": _pillars(), "next": null}
	return null


func _pillars() -> String:
	var bytes := PackedByteArray()
	bytes.resize(SIDE_TILES * SIDE_TILES >> 2)
	for y in range(4, SIDE_TILES, 8):
		for x in range(4, SIDE_TILES, 8):
			bytes[(y * SIDE_TILES + x) >> 2] = BlueMarbleMap.TileKind.WALL
	return Marshalls.raw_to_base64(bytes).replace("+", "-").replace("/", "_").replace("=", "")


## Answers each call as done.
class Gateway:
	extends BlueMarbleSocket

	var arrived: Array[Message] = []
	var answer: Callable
	var is_ending := false

	func cut() -> void:
		arrived.append(Message.new(Kind.CLOSED, PackedByteArray(), 1006))

	func say(frame: Dictionary) -> void:
		arrived.append(Message.new(Kind.TEXT, BlueMarbleJson.stringify(frame).to_utf8_buffer()))

	func send_text(text: String) -> void:
		var json: Variant = BlueMarbleJson.parse(text)
		for frame: Dictionary in json if json is Array else [json]:
			var value: Variant = answer.call(frame.get("call"))
			say({"id": frame.get("id"), "outcome": {"kind": "done", "value": value}})
		if is_ending:
			cut()

	func receive() -> Message:
		return null if arrived.is_empty() else arrived.pop_front()
