extends "proof.gd"
## Logs a character in, now and whenever its session is over.
##
## [method BlueMarbleClient.play] makes one. It sends the account's current token, so a character
## needs no password or key.

const _CallFacts := preload("call_facts.gd")
const _Proof := preload("proof.gd")
const _Session := preload("session.gd")

var _account: _Session
var _player: int
# The world refuses this token with a typed answer.
var _token := "none"
var _is_asking := false
# The account had its chance to replace this token.
var _checked_token := ""


func _init(account: _Session, player: int) -> void:
	call_name = "account.play"
	_account = account
	_player = player


func args() -> Variant:
	_token = _latest_token()
	return {"token": _token, "player": _player}


func accepted(_session: BlueMarbleLoggedIn) -> _Proof:
	return self


func is_premature(outcome: BlueMarbleOutcome) -> bool:
	if outcome.reason not in ["token-expired", "token-invalid"]:
		return false
	if _account.state not in [_Session.State.READY, _Session.State.CONNECTING]:
		return false
	if _is_asking:
		return true
	if _checked_token == _token:
		return _account.logged_in == null or _latest_token() != _token
	# If the account's session is over, any call makes its client log in again.
	var token := _token
	var settle := func(answer: BlueMarbleOutcome) -> void:
		_is_asking = false
		if answer.is_done or answer.kind == BlueMarbleOutcome.Kind.REJECTED:
			_checked_token = token
	_is_asking = true
	_account.call_with("account.characters", _CallFacts.read(), null, null, settle)
	return true


func _latest_token() -> String:
	return _token if _account.logged_in == null else _account.logged_in.token
