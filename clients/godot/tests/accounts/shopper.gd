extends "steps.gd"
## Settings and purchases through generated types, for test/processes/godot/accounts.test.ts.

const DELIVERED := GameWorld.Purchases.MineValueState.DELIVERED

var _client: BlueMarbleClient
var _world: GameWorld
var _tuning: GameWorld.Hunt.TuningWatch
var _orders: GameWorld.Purchases.MineWatch
var _begun: GameWorld.Purchases.BeginOutcome


func enter_as_guest() -> Dictionary:
	_client = _new_client()
	# Other gateways would lead around the link that the test cuts.
	_client.find_gateways = false
	_world = GameWorld.new(_client)
	_must(await _client.enter())
	_tuning = _world.hunt.watch_tuning(self)
	await _tuning.changed
	await _begin()
	var is_refused := _begun.refusal == GameWorld.Purchases.BeginRefusal.LINK_FIRST
	return {"mustLink": is_refused, "fair": _tuning.value.winter_fair}


func see_fair() -> Variant:
	await _until(func() -> bool: return _tuning.value.winter_fair)
	return _tuning.outcome.json


func sign_up() -> void:
	_must(await _client.sign_up("bea", PASSWORD))
	_orders = _world.purchases.watch_mine(self)
	await _orders.changed


func begin_until_cut() -> void:
	_begun = null
	_begin()
	await wait_until_cut()


func wait_until_cut() -> void:
	await _until(func() -> bool: return _client.state == BlueMarbleClient.State.CONNECTING)


## The push with the address may be lost, so the watch brings it.
func checkout_address() -> Variant:
	await _until(func() -> bool: return _begun != null)
	_must(_begun)
	await _until(func() -> bool: return not _orders.value.is_empty() and _orders.value[0].address)
	return _orders.value[0].address


func see_delivery() -> Dictionary:
	await _until(func() -> bool: return _orders.value[0].state == DELIVERED)
	_must(await _world.purchases.collect())
	return {
		"orders": _orders.value.size(),
		"isSameOrder": _orders.value[0].order == _begun.value.order,
		"gold": (await _world.holdings.mine()).value.gold,
	}


func redeem(receipt: String) -> Array:
	var pushes: Array[GameWorld.Purchases.RedeemedPush] = []
	_world.purchases.redeemed.connect(pushes.append)
	_must(await _world.purchases.redeem(GameWorld.Purchases.RedeemStore.PRETEND, receipt))
	await _until(func() -> bool: return not pushes.is_empty())
	return [pushes[0].receipt, pushes[0].result, (await _world.holdings.mine()).value.gold]


func _begin() -> void:
	var purse := GameWorld.Purchases.BeginProduct.PURSE
	_begun = await _world.purchases.begin(purse, GameWorld.Purchases.BeginStore.PRETEND)
