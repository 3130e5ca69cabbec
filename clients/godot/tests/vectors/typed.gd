extends RefCounted
## Sets and reads the vectors' pose and layer through generated types.
##
## The test generates [code]VectorWorld[/code] from clients/vectors/world.json.

const Words := preload("words.gd")

var _world: VectorWorld


func _init(client: BlueMarbleClient) -> void:
	_world = VectorWorld.new(client)


func set_pose(pose: Dictionary) -> void:
	var aim: int = pose["aim"]
	var value: int = Words.value_of(VectorWorld.Isle.PoseAnimation, Words.text(pose, "animation"))
	var animation := value as VectorWorld.Isle.PoseAnimation
	_world.isle.set_pose(aim, animation, Words.flag(pose, "isCrouching"), pose.get("lean"))


func pose_of(figure: BlueMarbleFigure) -> Variant:
	var pose: VectorWorld.Isle.Pose = _world.isle.pose_of(figure)
	if pose == null:
		return null
	return {
		"aim": pose.aim,
		"animation": Words.word(VectorWorld.Isle.PoseAnimation, pose.animation),
		"isCrouching": pose.is_crouching,
		"lean": pose.lean,
	}


func land_at(point: Vector2) -> Variant:
	var tile: VectorWorld.Isle.LandTile = _world.isle.land_at(point)
	if tile == null:
		return null
	var kind: String = Words.word(VectorWorld.Isle.LandTileKind, tile.kind)
	return {"kind": kind, "isLit": tile.is_lit, "depth": tile.depth}
