class_name BlueMarbleBrowserLogIn
extends RefCounted
## A log-in through a browser, for games that have no ticket yet.
##
## Open [member address] with [method OS.shell_open]. The browser comes back with
## [code]?ticket=[/code] or [code]?error=[/code].

const _Gateways := preload("session/gateways.gd")

## The page to open. It's empty if the gateway's address is invalid.
var address := ""
## Keep it until the browser is back, and pass it to [method BlueMarbleClient.enter_by_ticket].
var nonce := ""


## [param service] is a name in [code]logIns[/code] of the world file.
## The browser returns to [param return_to].
func _init(gateway: String, service: String, return_to: String) -> void:
	nonce = _base64_url(Crypto.new().generate_random_bytes(32))
	var socket := _Gateways.parse(gateway)
	if socket == "":
		push_error("A browser log-in needs a gateway's address, such as wss://play.example.com.")
		return
	var scheme := "https://" if _Gateways.is_secure(socket) else "http://"
	var site := scheme + _Gateways.authority_of(socket) + _Gateways.prefix_of(socket)
	var digest := _base64_url(nonce.sha256_buffer())
	var parts := [site, service.uri_encode(), digest, return_to.uri_encode()]
	address = "%s/v1/log-in/%s?nonce=%s&to=%s" % parts


static func _base64_url(bytes: PackedByteArray) -> String:
	return Marshalls.raw_to_base64(bytes).rstrip("=").replace("+", "-").replace("/", "_")
