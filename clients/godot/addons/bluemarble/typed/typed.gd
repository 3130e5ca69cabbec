class_name BlueMarbleTyped
extends RefCounted
## Converts between JSON and the types of generated code, which alone calls it.
##
## Writing leaves a value of a wrong type as it is. The call then ends as
## [code]bad-arguments[/code], with the field's name.


## Reports a world that is made before its client exists.
static func check_client(client: BlueMarbleClient) -> void:
	if client == null:
		push_error("The world got no client. Declare both with @onready, and the client first.")


## Returns the member of a generated enum for a word. Member 0 stands for all unknown words.
static func member_in(words: Array[String], json: Variant) -> int:
	return words.find(json) + 1 if json is String else 0


## Returns the word for a member of a generated enum.
static func word_in(words: Array[String], member: Variant) -> Variant:
	if member is not int:
		return member
	var index: int = member - 1
	return words[index] if index >= 0 and index < words.size() else member


## Returns a call's refusal. Its enum begins with [code]NONE[/code] and [code]OTHER[/code].
static func refusal_in(reasons: Array[String], outcome: BlueMarbleOutcome) -> int:
	if outcome.kind != BlueMarbleOutcome.Kind.REJECTED:
		return 0
	return reasons.find(outcome.reason) + 2


## Converts an object of a generated class, or a place.
static func json_of(value: Variant) -> Variant:
	if value is Vector3i:
		var place: Vector3i = value
		return BlueMarblePlace.to_json(place)
	if is_instance_valid(value) and value is BlueMarbleValue:
		var object: BlueMarbleValue = value
		return object.to_json()
	return value


## Removes those of [param keys] whose value is null, so that the world fills in their defaults.
static func without_nulls(keys: Array[String], fields: Dictionary) -> Dictionary:
	for key in keys:
		if typeof(fields.get(key)) == TYPE_NIL:
			fields.erase(key)
	return fields
