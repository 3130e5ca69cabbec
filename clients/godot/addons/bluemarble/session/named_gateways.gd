extends RefCounted
## Decides which of the gateways that a world names the client may dial.
##
## The client will send its token there, so a named address must be as safe as the one in use.

const _Gateways := preload("gateways.gd")

const PUSH := "gateways"


## Returns the usable URLs, in the world's order. `dialled` is the gateway that has sent the list.
static func usable(list: Variant, dialled: String) -> PackedStringArray:
	var here := _read(BlueMarbleJson.at(list, "here"))
	# Behind a proxy or a tunnel, the world's 127.0.0.1 may be another machine than the client's.
	var is_direct := (
		not here.is_empty()
		and _Gateways.port_of(here) == _Gateways.port_of(dialled)
		and _Gateways.is_loopback(dialled)
	)
	var all := PackedStringArray()
	for other: Variant in BlueMarbleJson.items(BlueMarbleJson.at(list, "others")):
		var url := _read(other)
		if url.is_empty() or (_Gateways.is_secure(dialled) and not _Gateways.is_secure(url)):
			continue
		if is_direct or not _Gateways.is_loopback(url):
			all.append_array(_Gateways.to_dial(url))
	return all


static func _read(value: Variant) -> String:
	var address := BlueMarbleJson.as_string(value)
	return _Gateways.parse(address) if address.to_lower().begins_with("ws") else ""
