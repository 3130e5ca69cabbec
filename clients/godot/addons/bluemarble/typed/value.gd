class_name BlueMarbleValue
extends RefCounted
## The base of the generated classes for rows, results and pushes.

## The fields as the world sent them. A newer world may send more or fewer than the class has.
## A missing field reads as zero, empty or null, and [code]json.has("gold")[/code] tells which.
var json: Dictionary = {}


## Returns the class's fields as a call sends them.
func to_json() -> Dictionary:
	return {}


func _to_string() -> String:
	return str(to_json())
