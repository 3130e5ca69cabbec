extends "../test_link.gd"
## Lets a test call the methods of the session's probes: [code][probe, method, arguments…][/code].

const ClientProbe := preload("client_probe.gd")
const SocketProbe := preload("socket_probe.gd")
const ValueProbe := preload("value_probe.gd")

var _probes := {"client": ClientProbe.new(), "socket": SocketProbe.new(), "value": ValueProbe.new()}


func _init() -> void:
	for probe: Node in _probes.values():
		add_child(probe)


func _answer(question: Variant) -> Variant:
	var words: Array = question
	var probe: Node = _probes[words[0]]
	return await Callable(probe, str(words[1])).callv(words.slice(2))


func _parse(line: String) -> Variant:
	return BlueMarbleJson.parse(line)


func _stringify(answer: Variant) -> String:
	return BlueMarbleJson.stringify(answer)
