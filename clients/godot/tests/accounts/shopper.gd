extends "steps.gd"
## Runs the guide's listings of settings and purchases, for test/processes/godot/accounts.test.ts.

const Fair := preload("res://fair.gd")
const Shop := preload("res://shop.gd")
const DELIVERED := GameWorld.Purchases.MineValueState.DELIVERED

var _client: BlueMarbleClient
var _world: GameWorld
var _fair := Fair.new()
var _shop := Shop.new()
var _orders: GameWorld.Purchases.MineWatch
var _tags: Array[String] = []


func enter_as_guest() -> Dictionary:
	_client = _new_client()
	# Other gateways would lead around the link that the test cuts.
	_client.find_gateways = false
	_world = GameWorld.new(_client)
	_fair.world = _world
	_shop.world = _world
	add_child(_fair)
	add_child(_shop)
	_must(await _client.enter())
	await _until(func() -> bool: return not _fair.visible)
	var refused := await _world.purchases.redeem(GameWorld.Purchases.RedeemStore.GOOGLE, "a-token")
	var refusal: String = GameWorld.Purchases.RedeemRefusal.find_key(refused.refusal)
	return {"redeem": [refusal, refused.reason], "fair": _fair.visible}


func see_fair() -> Variant:
	await _until(func() -> bool: return _fair.visible)
	return (await _world.hunt.tuning()).json


func sign_up() -> void:
	_must(await _client.sign_up("bea", PASSWORD))
	_orders = _world.purchases.watch_mine(self)
	await _orders.changed


func begin_until_cut() -> void:
	_begin()
	await wait_until_cut()


func wait_until_cut() -> void:
	await _until(func() -> bool: return _client.state == BlueMarbleClient.State.CONNECTING)


## The push with the address may be lost, so the watch brings it.
func checkout_address() -> Variant:
	await _until(func() -> bool: return not _tags.is_empty() and not _orders.value.is_empty())
	await _until(func() -> bool: return _orders.value[0].address != null)
	return _orders.value[0].address


func see_delivery() -> Dictionary:
	await _until(func() -> bool: return _orders.value[0].state == DELIVERED)
	_must(await _world.purchases.collect())
	return {"orders": _orders.value.size(), "hasTag": _tags[0] != "", "gold": await _gold()}


func redeem(receipt: String) -> Array:
	_shop.hand_over(receipt)
	var answer: Array = await _shop.answered
	return answer + [await _gold()]


func _begin() -> void:
	_tags.append(await _shop.begin_purse())


func _gold() -> int:
	return (await _world.holdings.mine()).value.gold
