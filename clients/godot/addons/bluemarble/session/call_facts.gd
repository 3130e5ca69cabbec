extends RefCounted
## How a call is repeated, and who answers it.

var has_command_id := false
var may_change := false
var is_regional := false
var needs_log := false


func _init(kind: BlueMarbleCall.Kind, guarantee: BlueMarbleCall.Guarantee) -> void:
	has_command_id = kind == BlueMarbleCall.Kind.COMMAND
	may_change = has_command_id
	is_regional = guarantee == BlueMarbleCall.Guarantee.REGIONAL
	needs_log = is_regional or guarantee == BlueMarbleCall.Guarantee.LINEARIZABLE


static func read() -> RefCounted:
	return new(BlueMarbleCall.Kind.QUERY, BlueMarbleCall.Guarantee.LINEARIZABLE)


## A gateway answers it even while it's cut off, so that answer is no reason to stay there.
static func catch_up() -> RefCounted:
	return new(BlueMarbleCall.Kind.QUERY, BlueMarbleCall.Guarantee.EPHEMERAL)


static func account() -> RefCounted:
	var facts := read()
	facts.set(&"may_change", true)
	return facts


static func position() -> RefCounted:
	var facts := catch_up()
	facts.set(&"may_change", true)
	return facts
