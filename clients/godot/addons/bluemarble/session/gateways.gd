extends RefCounted
## Reads the addresses of gateways. A URL is an address that `parse` has returned.

const PATH := "/v1/ws"
const READS_LISTS := "lists=1"
# A default world has these.
const LOCAL: Array[String] = [
	"ws://127.0.0.1:7406", "ws://127.0.0.1:7407", "ws://127.0.0.1:7408", "ws://127.0.0.1:7409"
]

# It takes no space and no line break, so an address can't add a header to the handshake.
static var _address := RegEx.create_from_string(
	(
		r"(?i)^(?<scheme>wss?|https?)://(?<host>\[[\da-f:.]+\]|[\w.-]+)(?::(?<port>\d{1,5}))?"
		+ r'(?<path>/[!"$->@-~]*)?(?<query>\?[!"$-~]*)?(?:#.*)?\z'
	)
)


## Without given addresses, it returns those of the variable, else the page's, else the local ones.
## On a page, an address that begins with a slash lies on the page's host.
static func named(given: PackedStringArray, variable: String, page: String) -> PackedStringArray:
	var all := PackedStringArray()
	for address in variable.split(",", false) if given.is_empty() else given:
		var is_on_page := address.begins_with("/") and not address.begins_with("//")
		all.append(page + address if is_on_page else address)
	if not all.is_empty():
		return all
	var own := parse(page)
	# A development server that knows nothing of the world may never answer, so it comes last.
	if own.is_empty() or is_loopback(own):
		all = PackedStringArray(LOCAL)
	if not own.is_empty():
		all.append(page)
	return all


## Returns the URL of an address, or an empty text if it's none.
static func parse(address: String) -> String:
	var found := _address.search(address.strip_edges())
	if found == null:
		return ""
	var scheme := found.get_string("scheme").to_lower().replace("http", "ws")
	var authority := found.get_string("host").to_lower()
	var port := found.get_string("port")
	if not port.is_empty() and port.to_int() != _usual_port(scheme):
		if port.to_int() < 1 or port.to_int() > 0xFFFF:
			return ""
		authority += ":%d" % port.to_int()
	var path := found.get_string("path")
	return (
		scheme
		+ "://"
		+ authority
		+ (PATH if path.length() <= 1 else path)
		+ found.get_string("query")
	)


## A path that ends in a slash is a prefix. A proxy may serve the gateway at that very path, so that
## comes second.
static func to_dial(address: String) -> PackedStringArray:
	var url := parse(address)
	if url.is_empty():
		return PackedStringArray()
	var bare := url.get_slice("?", 0)
	if not bare.ends_with("/"):
		return PackedStringArray([url])
	return PackedStringArray([bare.left(-1) + PATH + url.trim_prefix(bare), url])


## Returns the path below which a gateway's own paths begin, without a slash at its end.
static func prefix_of(url: String) -> String:
	var path := _part(url, "path")
	if path.ends_with("/"):
		return path.left(-1)
	return path.trim_suffix(PATH) if path.ends_with(PATH) else ""


## Returns how a device's store names a gateway. It leaves the query out, which may hold a secret.
static func stored_address(url: String) -> String:
	return authority_of(url) + _part(url, "path")


## Adds to the query that this client reads lists of frames.
static func asking_for_lists(url: String) -> String:
	var query := _part(url, "query").trim_prefix("?")
	if READS_LISTS in query.split("&"):
		return url
	return url.get_slice("?", 0) + "?" + query + ("" if query.is_empty() else "&") + READS_LISTS


static func is_on_this_machine(stored: String) -> bool:
	return is_loopback("ws://" + stored)


static func is_loopback(url: String) -> bool:
	var host := host_of(url)
	return host in ["localhost", "::1"] or (host.begins_with("127.") and host.is_valid_ip_address())


static func is_secure(url: String) -> bool:
	return url.begins_with("wss:")


static func authority_of(url: String) -> String:
	return url.get_slice("/", 2)


## An IPv6 address comes without its brackets.
static func host_of(url: String) -> String:
	return _part(url, "host").trim_prefix("[").trim_suffix("]")


static func port_of(url: String) -> int:
	var port := _part(url, "port")
	return _usual_port(_part(url, "scheme")) if port.is_empty() else port.to_int()


## Returns the path with the query.
static func target_of(url: String) -> String:
	return _part(url, "path") + _part(url, "query")


static func _usual_port(scheme: String) -> int:
	return 443 if scheme == "wss" else 80


static func _part(url: String, part: String) -> String:
	var found := _address.search(url)
	return "" if found == null else found.get_string(part)
