class_name BlueMarbleFeature
extends RefCounted
## The base of the generated class of each feature.
##
## The client holds no reference to a feature, so a feature lives as long as the game keeps it.
## It may outlive its client. Its calls are then unavailable.
## All members begin with an underscore, so that a world may use any other name.

const _Listeners := preload("../listeners.gd")
const _NO_CLIENT := "the client is null, or was freed"

var _client: BlueMarbleClient
var _layers: Dictionary[String, BlueMarbleLayer] = {}


func _init(client: BlueMarbleClient) -> void:
	_client = client


func _call(
	name: String,
	kind: BlueMarbleCall.Kind,
	guarantee: BlueMarbleCall.Guarantee,
	args: Variant,
	options: BlueMarbleCallOptions,
) -> BlueMarbleOutcome:
	if not is_instance_valid(_client):
		return BlueMarbleOutcome.unavailable(0, _NO_CLIENT)
	return await _client.call_declared(name, kind, guarantee, args, options)


func _watch(query: String, args: Variant, owner: Node, into: BlueMarbleWatch) -> BlueMarbleWatch:
	return _client.watch(query, args, owner, into) if is_instance_valid(_client) else into


func _listen(push: String, listener: Callable) -> void:
	if not is_instance_valid(_client):
		return
	_client.on(push).connect(listener)
	if not _client.state_changed.is_connected(_follow_state):
		_client.state_changed.connect(_follow_state)


func _follow_state(state: BlueMarbleClient.State) -> void:
	if state == BlueMarbleClient.State.CLOSED:
		_Listeners.drop_holders(self)


func _set_pose(pose: Dictionary) -> void:
	if is_instance_valid(_client):
		_client.position.pose = pose


func _tile_at(layer: String, point: Vector2) -> BlueMarbleLayerTile:
	if not is_instance_valid(_client):
		return null
	if not _layers.has(layer):
		_layers[layer] = _client.position.layer(layer)
	return _layers[layer].tile_at(point)
