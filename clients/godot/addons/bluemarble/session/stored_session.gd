extends RefCounted
## What a session takes along to another gateway or process: its token, and the writes at one disk.
##
## A gateway that dies takes its memory of those writes with it. So the client hands them in when it
## resumes, and the next gateway reports whether a failover has lost them.

## It's empty if the text was no stored session.
var token := ""
var at_one := _AckedAtOne.new()
## Lower command numbers are used up.
var next_number := 1


func _init(text: String) -> void:
	var given := BlueMarbleJson.fields(BlueMarbleJson.parse(text))
	token = BlueMarbleJson.as_string(given.get("token"))
	for each: Variant in BlueMarbleJson.items(given.get("atOne")):
		(
			at_one
			. note(
				{
					"region": BlueMarbleJson.as_string(BlueMarbleJson.at(each, "region")),
					"epoch": BlueMarbleJson.as_int(BlueMarbleJson.at(each, "epoch")),
					"order": BlueMarbleJson.as_int(BlueMarbleJson.at(each, "order")),
				}
			)
		)
	# A phone ends a game without notice, so the text may be older than the last command. A number
	# that is used again would get that command's answer. The clock's microseconds lie above all.
	var microseconds := int(Time.get_unix_time_from_system() * 1e6)
	next_number = maxi(BlueMarbleJson.as_int(given.get("nextNumber")), microseconds)


static func text_of(secret: String, acked: _AckedAtOne, number: int) -> String:
	return BlueMarbleJson.stringify(acked.beside(secret).merged({"nextNumber": number}))


## The highest position of each region and epoch.
class _AckedAtOne:
	extends RefCounted

	# A gateway takes no more. Beyond, the client forgets the oldest.
	const POSITIONS_MAX := 64

	var _positions: Array[Dictionary] = []

	func note(position: Dictionary) -> void:
		var at := _find(position["region"], position["epoch"])
		if at >= 0:
			if _positions[at]["order"] >= position["order"]:
				return
			_positions.remove_at(at)
		_positions.append(position)
		if _positions.size() > POSITIONS_MAX:
			_positions.remove_at(0)

	func forget(lost: BlueMarbleRegionLost) -> void:
		var at := _find(lost.region, lost.epoch)
		if at >= 0 and _positions[at]["order"] <= lost.to:
			_positions.remove_at(at)

	## Returns the arguments of `account.resume`.
	func beside(secret: String) -> Dictionary:
		return (
			{"token": secret} if _positions.is_empty() else {"token": secret, "atOne": _positions}
		)

	func _find(region: Variant, epoch: Variant) -> int:
		for at in _positions.size():
			if _positions[at]["region"] == region and _positions[at]["epoch"] == epoch:
				return at
		return -1
