extends RefCounted
## Hands results to the game, once the client is in order again.
##
## Everything inside the client posts here, and each pump delivers. So a listener may call the
## client, and a game can connect to a signal before it fires.

const CANCELED_DETAIL := "the game canceled the call"
const CLOSED_DETAIL := "the client is closed"
const RETRY_AFTER_MS := 2000
# A client that is freed has no next frame. So closing also answers the calls that its listeners
# make, but not for ever: a loop of refused calls would freeze the game.
const CLOSING_ROUNDS_MAX := 64

## New calls are unavailable.
var is_closed := false

var _deliveries: Array[Callable] = []
var _next := 0
var _depth := 0
# This list keeps each signal alive until it has fired.
var _waits: Dictionary[_Wait, bool] = {}


## Runs [param action] in this pump or the next. It's skipped if its object is freed by then.
func post(action: Callable) -> void:
	_deliveries.append(action)


## Starts a call and returns its outcome. [param begin] gets the callable that settles the call,
## and returns the one that gives it up. The wait also ends when the client closes.
func run(begin: Callable, cancel: BlueMarbleCancel = null) -> BlueMarbleOutcome:
	var wait := _Wait.new()
	_waits[wait] = true
	_begin(wait, begin, cancel)
	var outcome: BlueMarbleOutcome = await wait.ended
	return outcome


## Runs what was posted until now. What that posts waits for the next frame, so a loop of refused
## calls can't freeze the game.
func deliver() -> void:
	var due := _deliveries.size()
	# A listener may close the client, which delivers the rest.
	_depth += 1
	while _next < due:
		var action := _deliveries[_next]
		_next += 1
		if action.is_valid():
			action.call()
	_depth -= 1
	if _depth == 0 and _next > 0:
		_deliveries = _deliveries.slice(_next)
		_next = 0


## Delivers all that is left, and from then on in each frame. A wait that nobody has settled ends as
## uncertain.
func close() -> void:
	is_closed = true
	# A game may keep a part of a freed client, such as its account, and call that later.
	var tree := Engine.get_main_loop() as SceneTree
	if tree != null and not tree.process_frame.is_connected(deliver):
		tree.process_frame.connect(deliver)
	var begun := _waits.keys()
	deliver()
	# A wait takes its first outcome, so this changes none that is settled.
	for wait: _Wait in begun:
		_settle(BlueMarbleOutcome.in_doubt().with_detail(CLOSED_DETAIL), wait)
	for _round in CLOSING_ROUNDS_MAX:
		deliver()


func _begin(wait: _Wait, begin: Callable, cancel: BlueMarbleCancel) -> void:
	if is_closed:
		_settle(BlueMarbleOutcome.unavailable(RETRY_AFTER_MS, CLOSED_DETAIL), wait)
		return
	if cancel != null and cancel.is_canceled:
		_settle(BlueMarbleOutcome.unavailable(0, CANCELED_DETAIL), wait)
		return
	var give_up: Variant = begin.call(_settle.bind(wait))
	if cancel != null and give_up is Callable:
		wait.on_cancel = give_up
		cancel.canceled.connect(wait.give_up)


func _settle(outcome: BlueMarbleOutcome, wait: _Wait) -> void:
	post(_end.bind(wait, outcome))


func _end(wait: _Wait, outcome: BlueMarbleOutcome) -> void:
	if _waits.erase(wait):
		wait.on_cancel = Callable()
		wait.ended.emit(outcome)


class _Wait:
	extends RefCounted

	signal ended(outcome: BlueMarbleOutcome)

	var on_cancel := Callable()

	func give_up() -> void:
		if on_cancel.is_valid():
			on_cancel.call()
