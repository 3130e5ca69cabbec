class_name BlueMarbleLayer
extends RefCounted
## A layer as the player sees it. It always shows the newest tiles of their current map.
##
## [code]client.position.layer(name)[/code] makes one.

const _MapStay := preload("map_stay.gd")

var _stay: _MapStay
var _name: String


func _init(stay: _MapStay = null, name := "") -> void:
	_stay = stay
	_name = name


## Returns the tile under a point. It's null outside [member BlueMarbleMap.areas], and on a map
## without this layer.
func tile_at(point: Vector2) -> BlueMarbleLayerTile:
	var map := _stay.map
	if (
		map == null
		or map.chunks() == null
		or not Rect2(0, 0, map.width, map.height).has_point(point)
	):
		return null
	var layers := map.chunks().layers
	for at in layers.size():
		if BlueMarbleJson.as_string(layers[at].get("name")) != _name or not point.is_finite():
			continue
		var code := map.chunks().value_at(at + 1, int(point.x), int(point.y))
		if code >= 0:
			return BlueMarbleLayerTile.new(BlueMarbleJson.items(layers[at].get("columns")), code)
	return null
