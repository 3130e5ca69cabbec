extends "../test_link.gd"
## A game that plays the world of test/support/godot/fair.ts, as a test asks.
##
## A question names a method without its [code]_do_[/code], and then its arguments. The command line
## has the relay's port, the patience in milliseconds, and the gateways.

const Platform := preload("../../addons/bluemarble/platform.gd")
const Words := preload("../vectors/words.gd")

const PASSWORD: String = "long enough"

var _client: BlueMarbleClient
var _world: GameWorld
var _news: Array[String] = []
var _is_trading: bool = false
var _traders: int = 0
var _gifts: int = 0


func _answer(question: Variant) -> Variant:
	var words: Array = question
	return await callv("_do_%s" % words[0], words.slice(1))


func _parse(line: String) -> Variant:
	return BlueMarbleJson.parse(line)


## Returns what the game has heard since it was last asked.
func _do_news() -> Array[String]:
	var news: Array[String] = _news.duplicate()
	_news.clear()
	return news


## Replaces the client.
func _do_start(version: String) -> void:
	if is_instance_valid(_client):
		_client.free()
	var args: PackedStringArray = OS.get_cmdline_user_args()
	_client = BlueMarbleClient.new()
	_client.gateways = args.slice(2)
	_client.version = version
	_client.deadline_ms = int(args[1])
	_client.unavailable_ms = int(args[1])
	_client.open_socket = _open_relayed
	add_child(_client)
	_world = GameWorld.new(_client)
	_world.auction.outbid.connect(_on_outbid)
	_client.state_changed.connect(_on_state)
	_client.door_changed.connect(_on_door)
	_client.position.corrected.connect(_on_corrected)
	_client.position.map_changed.connect(_on_map)
	_news.clear()


## Returns at once. The news tell of the queue and of the outcome.
func _do_enter(player_name: String, realm: String) -> void:
	_enter(player_name, realm)


func _do_player() -> int:
	return _client.player


func _do_gold() -> int:
	return (await _world.holdings.mine()).value.gold


func _do_bid(lot: int, gold: int) -> String:
	var bid := await _world.auction.bid(lot, gold)
	return Words.word(GameWorld.Auction.BidRefusal, bid.refusal)


func _do_watch_lots() -> void:
	_world.auction.watch_lots(self).changed.connect(_on_lots)


## Returns at once. The news tell of the outcome.
func _do_give(to: int, gold: int) -> void:
	_tell("give", _world.trade.give.bind(to, gold, [] as Array[int]))


## Keeps so many gifts of one gold piece under way.
func _do_trade(to: int, at_once: int) -> void:
	_is_trading = true
	for trader: int in at_once:
		_trade(to)


func _do_gifts() -> int:
	return _gifts


func _do_stop_trading() -> int:
	_is_trading = false
	while _traders > 0:
		await get_tree().process_frame
	return _gifts


## Returns the answer's size in bytes.
func _do_read_scroll() -> int:
	var read := await _world.scroll.read()
	return "".join(read.value).to_utf8_buffer().size()


func _do_call(call_name: String) -> String:
	return _shown(await _client.call_world(call_name))


func _do_set_deadline(deadline_ms: int) -> void:
	_client.deadline_ms = deadline_ms


## Starts calls of each kind, and then ends the client. The news tell of their outcomes.
func _do_end_during_calls(how: String, to: int) -> void:
	var gift: BlueMarbleOutcome = await _world.trade.give(to, 1, [])
	_tell("command", _world.trade.give.bind(to, 1, [] as Array[int]))
	_tell("query", _world.holdings.mine)
	_tell("map", _client.position.enter_map)
	_tell("account", _client.account.proofs)
	_tell("realms", _client.realms)
	_tell("synced", _client.synced.bind(gift))
	await get_tree().process_frame
	if how == "remove":
		remove_child(_client)
	else:
		_client.call(how)
	_tell("afterwards", _world.holdings.mine)


func _do_enter_map() -> String:
	return _shown(await _client.position.enter_map())


## Walks east, and returns where the player stands.
func _do_walk_east(until_x: float) -> Dictionary:
	while _client.position.point.x < until_x:
		await get_tree().process_frame
		_client.position.walk(Vector2.RIGHT, get_process_delta_time())
	return Words.xy(_client.position.point)


## Walks straight to a point of the level, as a character body would.
func _do_walk_on_level(goal: Dictionary) -> void:
	var feet: Vector3 = _client.position.level_point
	while feet != Words.vector3(goal):
		await get_tree().process_frame
		var metres: float = _client.position.map.speed * get_process_delta_time()
		feet = feet.move_toward(Words.vector3(goal), metres)
		_client.position.move_on_level(feet)


func _do_fly(metres: float) -> void:
	_client.position.move_on_level(_client.position.level_point + Vector3.UP * metres)


func _do_feet() -> Dictionary:
	return Words.xyz(_client.position.level_point)


## Returns where the game would draw a player, or null.
func _do_figure(player: int) -> Variant:
	var figure: BlueMarbleFigure = _client.position.figure_of(player)
	if figure == null:
		return null
	if _client.position.map.is_level:
		return Words.xyz(figure.level_point)
	return Words.xy(figure.point)


func _do_plant() -> String:
	return _shown(await _world.fair.plant())


## Returns the player of each flag in sight.
func _do_flags() -> Array[int]:
	var planters: Array[int] = []
	for figure: BlueMarbleFigure in _client.position.figures():
		var flag := GameWorld.Fair.FlagsThing.of(figure)
		if flag != null:
			planters.append(flag.by)
	return planters


func _do_climb() -> String:
	return _shown(await _world.fair.climb())


func _do_ping() -> float:
	return _client.ping_ms


func _do_realms() -> Array[Dictionary]:
	var listed: Array[Dictionary] = []
	for realm: BlueMarbleAccount.Realm in (await _client.realms()).value:
		listed.append({"name": realm.name, "pingMs": realm.ping_ms, "isFull": realm.is_full})
	return listed


func _do_travel(realm: String) -> String:
	return "%s in %s" % [_shown(await _client.travel(realm)), _client.realm]


func _open_relayed(url: String) -> BlueMarbleSocket:
	var relay: String = "ws://127.0.0.1:%s/" % OS.get_cmdline_user_args()[0]
	return Platform.open_socket(url.replace("ws://127.0.0.1:", relay), null)


func _enter(player_name: String, realm: String) -> void:
	var options := BlueMarbleEnterOptions.new()
	options.realm = realm
	_client.queued.connect(_on_queued)
	var entered := await _client.enter_by_password(player_name, PASSWORD, options)
	var refusal: String = Words.word(BlueMarbleAccount.Refusal, entered.refusal)
	_news.append("entered" if entered.is_done else "kept out: " + refusal)


func _trade(to: int) -> void:
	_traders += 1
	while _is_trading:
		var gift := await _world.trade.give(to, 1, [])
		if not gift.is_done:
			push_error("A gift ended as %s." % gift)
			break
		_gifts += 1
	_traders -= 1


func _tell(label: String, begin: Callable) -> void:
	var result: Variant = await begin.call()
	_news.append("%s: %s" % [label, _shown(result)])


func _shown(result: Variant) -> String:
	if result is not BlueMarbleOutcome:
		return str(result)
	var outcome: BlueMarbleOutcome = result
	return (
		("%s %s" % [Words.word(BlueMarbleOutcome.Kind, outcome.kind), outcome.reason]).strip_edges()
	)


func _on_outbid(push: GameWorld.Auction.OutbidPush) -> void:
	_news.append("outbid with %d" % push.gold)


func _on_lots(lots: Array[GameWorld.Auction.LotsRow]) -> void:
	for lot: GameWorld.Auction.LotsRow in lots:
		_news.append("%s at %d" % [lot.title, lot.gold])


func _on_state(state: BlueMarbleClient.State) -> void:
	_news.append(Words.word(BlueMarbleClient.State, state))


func _on_door(door: BlueMarbleDoor) -> void:
	_news.append("door needs " + door.lowest_version)


func _on_queued(place: int) -> void:
	_news.append("queued at %d" % place)


func _on_corrected(correction: BlueMarbleCorrection) -> void:
	_news.append("corrected: " + Words.word(BlueMarbleCorrection.Reason, correction.reason))


func _on_map(map: BlueMarbleMap) -> void:
	_news.append("map " + map.name)
