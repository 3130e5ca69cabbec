extends RefCounted
## Makes the calls that need no log-in, such as the request for a mailed code.
##
## The client owns one. Each call has its own connection, so it works in any state.

const Session := preload("session.gd")

var _options: Session.ClientOptions
var _rank: Session.HighestRank
var _asking: Array[Session] = []


func _init(options: Session.ClientOptions, rank: Session.HighestRank) -> void:
	_options = options
	_rank = rank


## `settle` also gets the gateway that has answered.
func ask(proof: Session.Proof, settle: Callable) -> Callable:
	var session := Session.new(_options, _rank)
	_asking.append(session)
	var answered := func(outcome: BlueMarbleOutcome) -> void:
		var gateway := session.gateway
		_asking.erase(session)
		session.close()
		settle.call(outcome, gateway)
	var give_up := session.log_in(proof, Callable(), null, answered)
	# The session must outlive the call that ends it.
	return func() -> void:
		if session in _asking and give_up.is_valid():
			give_up.call()


func pump() -> void:
	# A session that gets its answer leaves the list.
	for session: Session in _asking.duplicate():
		session.pump()
		session.end_pump()


func close() -> void:
	for session: Session in _asking.duplicate():
		session.close()
