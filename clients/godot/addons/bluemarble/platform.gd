extends RefCounted
## Everything that differs between the web, the editor and native exports.

const _BrowserSocket := preload("sockets/browser_socket.gd")
const _BrowserStore := preload("session/browser_store.gd")
const _InstanceSlot := preload("session/instance_slot.gd")
const _NetSocket := preload("sockets/net_socket.gd")
const _NetStream := preload("sockets/net_stream.gd")

const DEVICE_FILE := "user://bluemarble-player.json"


static func open_socket(url: String, tls_options: TLSOptions) -> BlueMarbleSocket:
	if OS.has_feature("web"):
		return _BrowserSocket.new(url)
	return _NetSocket.new(url, _NetStream.new(url, tls_options))


static func device_store(file: String) -> BlueMarbleDeviceStore:
	var path := DEVICE_FILE if file.is_empty() else file
	if path.is_relative_path():
		path = "user://" + path
	if OS.has_feature("web"):
		var game := str(ProjectSettings.get_setting("application/config/name", ""))
		return _BrowserStore.new("bluemarble.player/%s/%s" % [game, path.trim_prefix("user://")])
	if OS.has_feature("editor"):
		path = _InstanceSlot.path_in(_InstanceSlot.own(), path)
	return BlueMarbleFileDeviceStore.new(path)


## Returns a web page's address without its path, such as `https://example.com`. Else it's empty.
static func page_origin() -> String:
	if not OS.has_feature("web"):
		return ""
	var location := JavaScriptBridge.get_interface("location")
	return "%s//%s" % [location.get("protocol"), location.get("host")]
