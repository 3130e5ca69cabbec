extends Node3D
## Builds a small level from nodes, and prints the file that Godot's glTF export makes of it.


func _ready() -> void:
	_add(_solid(StaticBody3D.new(), Vector3(20, 1, 20)), "Ground", Vector3(0, -0.5, 0))
	_add(Marker3D.new(), "Spawn", Vector3(1, 0, 2))
	_add(_solid(Area3D.new(), Vector3(2, 2, 2)), "Portal", Vector3(5, 0, 5))
	var gate := _solid(StaticBody3D.new(), Vector3(2, 3, 0.2))
	gate.set_meta("extras", {"type": "door", "key": "brass"})
	_add(gate, "Gate", Vector3(-5, 1.5, 0))
	# Neither has a static body, and the world takes neither.
	_add(_mesh(), "Cloud", Vector3(0, 30, 0))
	_add(_solid(RigidBody3D.new(), Vector3.ONE), "Crate", Vector3(0, 20, 0))
	var rock := _mesh()
	_add(rock, "Rock", Vector3(7, 0.5, -7))
	rock.create_trimesh_collision()
	var wall := CSGBox3D.new()
	wall.use_collision = true
	wall.set_meta("extras", {"solid": true})
	_add(wall, "Wall", Vector3(-7, 2, -7))
	for node in find_children("*", "", true, false):
		node.owner = self
	# A CSG shape gets its mesh in the next frame.
	await get_tree().process_frame
	var document := GLTFDocument.new()
	var state := GLTFState.new()
	document.append_from_scene(self, state)
	print("report ", JSON.stringify(Marshalls.raw_to_base64(document.generate_buffer(state))))


func _add(node: Node3D, node_name: String, at: Vector3) -> void:
	node.name = node_name
	node.position = at
	add_child(node)


func _mesh() -> MeshInstance3D:
	var node := MeshInstance3D.new()
	node.mesh = BoxMesh.new()
	return node


func _solid(body: CollisionObject3D, size: Vector3) -> CollisionObject3D:
	var box := BoxShape3D.new()
	box.size = size
	var shape := CollisionShape3D.new()
	shape.shape = box
	body.add_child(shape)
	return body
