class_name BlueMarblePosition
extends "../maps/position_maps.gd"
## Where the player is, and what is in sight: [member BlueMarbleClient.position].
##
## This part has all players and things in one list for drawing, with smooth positions and poses.

## A player or a thing has come into sight, or the own player has appeared.
signal figure_came(figure: BlueMarbleFigure)
## A figure has another row or pose.
signal figure_changed(figure: BlueMarbleFigure)
## A figure is gone, or out of sight. All figures go when the player leaves, and while a map loads.
signal figure_went(figure: BlueMarbleFigure)
## The world has refused a pose because of a mistake in the game. It fires once.
## If nothing is connected, the client prints the mistake as a warning.
signal pose_refused(mistake: String)

## Shows others the player's pose, such as their aim. The client sends it if it has changed, up to
## ten times a second.
var pose: Dictionary:
	get:
		return _pose.pose
	set(next):
		_pose.take(next)


func _init(session: _Session, main: _MainThread) -> void:
	super(session, main)
	_pose.refused.connect(_refuse_pose)


## Returns all players and things in sight, the own player too. The next frame fills the list once
## you have called this, or connected to one of its signals.
func figures() -> Array[BlueMarbleFigure]:
	_want_figures()
	return _figures.all.values()


## Returns a player's figure, or null if they aren't in sight.
func figure_of(player: int) -> BlueMarbleFigure:
	_want_figures()
	return _figures.all.get(player) if player > 0 else null


func _want_figures() -> void:
	if _figures != null:
		return
	_want_things()
	_figures = _Figures.new(_others, _things, _pose)
	_figures.came.connect(_post_if_heard.bind(figure_came))
	_figures.changed.connect(_post_change)
	_figures.went.connect(_post_end)


func _update_figures(now_ms: float) -> void:
	if _figures == null and not _is_heard([figure_came, figure_changed, figure_went]):
		return
	_want_figures()
	var own := place if _stay.current == _stay.map else BlueMarblePlace.NONE
	_figures.update(_player, own, _stay.map, _session.calls.player_tables, now_ms)
	_figures.step(own, _stay.shown_on_level())


func _post_change(figure: BlueMarbleFigure) -> void:
	_main.post(_emit_change.bind(figure))


func _emit_change(figure: BlueMarbleFigure) -> void:
	figure.changed.emit()
	figure_changed.emit(figure)


func _post_end(figure: BlueMarbleFigure) -> void:
	_main.post(_emit_end.bind(figure))


func _emit_end(figure: BlueMarbleFigure) -> void:
	figure_went.emit(figure)
	_Listeners.drop_holders(figure)


func _refuse_pose(mistake: String) -> void:
	if pose_refused.has_connections():
		_post(pose_refused, mistake)
	else:
		push_warning(mistake)
