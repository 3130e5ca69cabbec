extends RefCounted
## Everything that differs between the web, the editor and native exports.

const BrowserSocket := preload("sockets/browser_socket.gd")
const BrowserStore := preload("session/browser_store.gd")
const InstanceSlot := preload("session/instance_slot.gd")
const NetSocket := preload("sockets/net_socket.gd")
const NetStream := preload("sockets/net_stream.gd")

const DEVICE_FILE := "user://bluemarble-player.json"


static func open_socket(url: String, tls_options: TLSOptions) -> BlueMarbleSocket:
	if OS.has_feature("web"):
		return BrowserSocket.new(url)
	return NetSocket.new(url, NetStream.new(url, tls_options))


static func device_store(file: String) -> BlueMarbleDeviceStore:
	var path := DEVICE_FILE if file.is_empty() else file
	if path.is_relative_path():
		path = "user://" + path
	if OS.has_feature("web"):
		var game := str(ProjectSettings.get_setting("application/config/name", ""))
		return BrowserStore.new("bluemarble.player/%s/%s" % [game, path.trim_prefix("user://")])
	if OS.has_feature("editor"):
		path = InstanceSlot.path_in(InstanceSlot.own(), path)
	return BlueMarbleFileDeviceStore.new(path)


## Returns a web page's address without its path, such as `https://example.com`. Else it's empty.
static func page_origin() -> String:
	if not OS.has_feature("web"):
		return ""
	var location := JavaScriptBridge.get_interface("location")
	return "%s//%s" % [location.get("protocol"), location.get("host")]
