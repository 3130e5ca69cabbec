extends "res://tests/test_link.gd"
## Sends values of every form through a real world, and returns what comes back.
##
## The test generates [code]GameWorld[/code] from test/support/studio/echo-world.ts.

# gdlint:ignore = constant-name
const Notes := GameWorld.TimerFeature
const TITLE := '"größe" \\ 🐉'

var _client := BlueMarbleClient.new()
var _world := GameWorld.new(_client)
var _pushes: Array[Notes.NotedPush] = []


func _answer(gateway: Variant) -> Variant:
	_client.gateways = [gateway]
	_client.device = BlueMarbleDeviceStore.new()
	add_child(_client)
	var entered := await _client.enter()
	if not entered.is_done:
		return str(entered)
	return {"live": await _live(), "refusals": await _refusals(), "shapes": await _shapes()}


func _live() -> Dictionary:
	_world.timer.noted.connect(func(push: Notes.NotedPush) -> void: _pushes.append(push))
	var all := _world.timer.watch_all(self)
	var tuning := _world.timer.watch_tuning(self)
	var made := await _note(TITLE, 5)
	while all.value.is_empty() or _pushes.is_empty() or tuning.outcome == null:
		await get_tree().process_frame
	return {
		"value": made.value.to_json(),
		"watched": all.value[0].to_json(),
		"pushed": _pushes[0].mood == Notes.NotedPushMood.VERY_ANGRY,
		"settings": [tuning.value.winter_fair, tuning.value.json.keys()],
	}


func _refusals() -> Dictionary:
	var untitled := await _note("", null)
	var mistyped := await _note("a", "lucky")
	var watched: Notes.GetRefusal = await _world.timer.watch_get(self, 99).refused
	return {
		"own": untitled.refusal == Notes.SetRefusal.NO_TITLE,
		"mistyped": [mistyped.refusal == Notes.SetRefusal.OTHER, mistyped.reason],
		"none": (await _world.timer.get_(1)).refusal == Notes.GetRefusal.NONE,
		"watched": watched == Notes.GetRefusal.NO_SUCH_NOTE,
	}


func _shapes() -> Dictionary:
	var place := Vector3i(487654321, -1234567891, 0)
	var circle := (await _world.timer.shape(true)).value
	return {
		"counts": (await _world.timer.counts()).value,
		"tree": (await _world.timer.tree()).value.to_json(),
		"circle": [circle.kind == Notes.ShapeValueKind.CIRCLE, circle.radius, circle.width],
		"place": (await _world.timer.spot(place)).value.at.to_place() == place,
		# Nobody keeps this world while its call is under way.
		"pair": (await GameWorld.new(_client).timer.pair()).value,
	}


func _note(title: String, luck: Variant) -> Notes.SetOutcome:
	var soil := Notes.SetSoil.new()
	soil.depth = -3
	soil.is_wet = true
	var moods: Array[Notes.SetMoods] = [Notes.SetMoods.VERY_ANGRY, Notes.SetMoods.CALM]
	var mood := Notes.SetMood.VERY_ANGRY
	return await _world.timer.set_(title, 9007199254740991, -0.07, true, mood, moods, soil, luck)
