class_name BlueMarbleFigures
extends Node
## Creates, moves and frees a scene for each player and thing in sight.
##
## Put it under a [Node2D] or a [Node3D]. The figures' nodes become children of that parent.
## A scene's root may have this method. It's called after [code]_ready[/code], and whenever the
## figure has another row or pose:
## [codeblock]
## func _figure_changed(figure: BlueMarbleFigure) -> void:
##     $Health.value = figure.row.get("health", 0)
## [/codeblock]

## A figure has got its node, which is in the tree and in its place.
signal spawned(node: Node, figure: BlueMarbleFigure)
## A figure has gone, and its node is about to be freed. To keep the node, such as for a last
## animation, give it another parent now. It doesn't fire when this node leaves the tree, or is
## about to be freed.
signal despawning(node: Node, figure: BlueMarbleFigure)

const _FigureNode := preload("figure_node.gd")

## The client whose figures this node shows.
@export var client: BlueMarbleClient
## The scene for players. Its root is a [Node2D] or a [Node3D], as in all scenes here.
@export var player_scene: PackedScene
## The scene for the own player. Without one, they get [member player_scene].
@export var own_scene: PackedScene
## The scenes for things, by their table, such as [code]wilds.beasts[/code].
## Things of other tables get no node.
@export var scenes: Dictionary[String, PackedScene] = {}
## Turn this off if your game has its own node for the player.
@export var shows_own_player := true
## In 2D, the side of a tile. On a level and on the Earth, it's the length of a metre.
## In 3D, a unit is a metre, and tiles lie on the ground plane.
@export var pixels_per_tile := 32.0
## Whether nodes turn to where their figure faces. The front is +X in 2D, and +Z in 3D.
@export var turns := false
## How fast nodes turn, in radians per second.
@export_range(0.0, 3600.0, 1.0, "or_greater", "radians_as_degrees") var turn_speed := 2.0 * TAU

## The own player's node, or null.
var own_node: Node:
	get:
		return null if _own == null else _own.node()

var _position: BlueMarblePosition
var _nodes: Dictionary[BlueMarbleFigure, _FigureNode] = {}
var _own: _FigureNode
var _layout: _FigureNode._Layout
# The settings by which the nodes were chosen.
var _chosen_by := []
var _unfit: Dictionary[PackedScene, bool] = {}


func _init() -> void:
	# The own node shows a step in the frame in which the game makes it.
	process_priority = 100


func _process(delta: float) -> void:
	_follow(client.position if is_instance_valid(client) else null)
	if _position == null:
		return
	if _chosen_by != [player_scene, own_scene, shows_own_player, scenes]:
		_choose_all()
	# A listener may have taken this node out of the tree.
	if _position == null:
		return
	_lay_out()
	var now_ms := _position._figures.sight.now_ms
	var radians := turn_speed * delta if turns else 0.0
	for each: _FigureNode in _nodes.values():
		each.move(now_ms, radians)


# The parent may be leaving too, and then no listener could take a node from it.
func _exit_tree() -> void:
	for each: _FigureNode in _nodes.values():
		if each.node() != null:
			each.node().queue_free()
	_follow(null)


## Returns a figure's node. It's null if the figure has no scene, or if you have freed the node.
func node_of(figure: BlueMarbleFigure) -> Node:
	return _nodes[figure].node() if _nodes.has(figure) else null


func _follow(position: BlueMarblePosition) -> void:
	if position == _position:
		return
	if _position != null:
		_position.figure_came.disconnect(_add)
		_position.figure_changed.disconnect(_tell)
		_position.figure_went.disconnect(_remove)
	_position = position
	_chosen_by = []
	if position != null:
		position.figure_came.connect(_add)
		position.figure_changed.connect(_tell)
		position.figure_went.connect(_remove)
	# This comes last, because a listener may take this node out of the tree.
	for figure: BlueMarbleFigure in _nodes.keys():
		_remove(figure)


# A game may set its scenes at any time, also for figures that are in sight already.
func _choose_all() -> void:
	_chosen_by = [player_scene, own_scene, shows_own_player, scenes.duplicate()]
	for figure in _position.figures():
		if _nodes.has(figure) and _nodes[figure].scene != _scene_of(figure):
			_remove(figure)
		_add(figure)


func _scene_of(figure: BlueMarbleFigure) -> PackedScene:
	if figure.thing != null:
		return scenes.get(figure.table)
	if not figure.is_me:
		return player_scene
	if not shows_own_player:
		return null
	return own_scene if own_scene != null else player_scene


func _lay_out() -> void:
	var layout := _FigureNode._Layout.new(_position._figures.sight, pixels_per_tile)
	if not layout.equals(_layout):
		_layout = layout
		for each: _FigureNode in _nodes.values():
			each.lay_out(layout)


func _add(figure: BlueMarbleFigure) -> void:
	var scene := _scene_of(figure)
	if _position == null or scene == null or _nodes.has(figure) or not figure.is_in_sight:
		return
	var node := _instantiate(scene)
	if node == null:
		return
	_lay_out()
	var added := _FigureNode.new(figure, scene, node)
	added.lay_out(_layout)
	added.move(_position._figures.sight.now_ms, TAU if turns else 0.0)
	_nodes[figure] = added
	if figure.is_me:
		_own = added
	get_parent().add_child(node)
	_tell(figure)
	if added.node() != null:
		spawned.emit(node, figure)


func _instantiate(scene: PackedScene) -> Node:
	if _unfit.has(scene):
		return null
	var node := scene.instantiate() if scene.can_instantiate() else null
	if node is Node2D or node is Node3D:
		return node
	_unfit[scene] = true
	push_error("%s can't show a figure. Give it a Node2D or a Node3D as its root." % scene)
	if node != null:
		node.free()
	return null


func _tell(figure: BlueMarbleFigure) -> void:
	var node := node_of(figure)
	if node != null and node.has_method(&"_figure_changed"):
		node.call(&"_figure_changed", figure)


func _remove(figure: BlueMarbleFigure) -> void:
	var gone: _FigureNode = _nodes.get(figure)
	if gone == null:
		return
	_nodes.erase(figure)
	if gone == _own:
		_own = null
	var node := gone.node()
	if node == null:
		return
	var parent := node.get_parent()
	if not _is_being_freed():
		despawning.emit(node, figure)
	if gone.node() != null and node.get_parent() == parent:
		node.queue_free()


# A client in the same scene may close first. The parent is busy then, and can't give a node away.
func _is_being_freed() -> bool:
	var node: Node = self
	while node != null and not node.is_queued_for_deletion():
		node = node.get_parent()
	return node != null
