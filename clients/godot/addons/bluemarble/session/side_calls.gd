extends RefCounted
## Makes the calls that need no log-in, such as the request for a mailed code.
##
## The client owns one. Each call has its own connection, so it works in any state.

const _Session := preload("session.gd")

var _options: _Session._ClientOptions
var _rank: _Session._HighestRank
var _asking: Array[_Session] = []


func _init(options: _Session._ClientOptions, rank: _Session._HighestRank) -> void:
	_options = options
	_rank = rank


## `settle` also gets the gateway that has answered.
func ask(proof: _Session._Proof, settle: Callable) -> Callable:
	var session := _Session.new(_options, _rank)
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
	for session: _Session in _asking.duplicate():
		session.pump()
		session.end_pump()


func close() -> void:
	for session: _Session in _asking.duplicate():
		session.close()
