extends "session_base.gd"
## The part of the session that proves its player: the first log-in, each resumption, and the log-in
## that renews it.
##
## `login.gd` has the repeats of one attempt, and `proof.gd` what is sent.

const _Request := preload("request.gd")
const _ServerFrame := preload("server_frame.gd")

const NO_SESSION := "A gateway sent a log-in without its session."
const REALM_MAX := 64
const RENEW_PUSH := "renew"

## The player who was let in last. It stays after their session has ended.
var last_player := 0
## Counts the log-ins that the game has begun.
var log_ins := 0
## The realm that has last let the player in.
var realm := ""
## Whether the game waits for a log-in that it has begun.
var is_entering: bool:
	get:
		return _login != null and _login.asker != null
var place_in_line: int:
	get:
		return 0 if _login == null else _place_in_line
## The text that `resume` takes. It's empty while nobody is logged in.
var stored: String:
	get:
		if logged_in == null:
			return ""
		return _StoredSession.text_of(logged_in.token, _at_one, _book.next_number)

# It logs in when the session is over.
var _again: _Proof = null
var _ends_at_ms := 0
# The gateway has offered to renew the session that ends at this time.
var _offered_end_ms := 0
# Each end gets one try, because a try costs the connection, and may give the same end again.
var _tried_end_ms := 0
# It keeps the place in the line of log-ins, at whichever gateway.
var _slip := ""
var _place_in_line := 0


## Ends what went on before, and logs in. With `in_line` it waits for its turn. Returns what gives
## it up.
func log_in(
	proof: _Proof, in_line: Callable, options: BlueMarbleEnterOptions, settle: Callable
) -> Callable:
	var asker := _asker(in_line, options != null and options.wait_at_door, settle)
	asker.realm = "" if options == null else options.realm
	var refusal := _why_not(asker)
	if refusal != null:
		return _refuse(settle, refusal)
	_leave()
	return _begin(proof, asker)


func resume(text: String, in_line: Callable, waits_at_door: bool, settle: Callable) -> Callable:
	var kept := _StoredSession.new(text)
	var asker := _asker(in_line, waits_at_door, settle)
	var refusal := _why_not(asker)
	if kept.token.is_empty():
		refusal = BlueMarbleOutcome.rejected("token-invalid", "this text is no stored session")
	if refusal != null:
		return _refuse(settle, refusal)
	_leave()
	_at_one = kept.at_one
	_first_number = kept.next_number
	return _begin(_Proofs.by_token(kept.token, _at_one), asker)


## The account has changed: the player goes on as `next` once all answers under way have come.
## `changed` gets a proof with a password in memory, and returns its successor.
func renew(next: BlueMarbleLoggedIn, changed := Callable()) -> void:
	if logged_in == null:
		return
	_renewed = next
	if changed.is_valid() and _again != null and _again.has_password:
		_again = changed.call(_again)
	_is_over = true
	# The gateway may have closed the connection right after its answer.
	if _link == null:
		_take_renewed()


## Drops the player and the connection. It returns false instead if the game has begun another
## log-in since `log_ins` had this value.
func disconnect_player(former_log_ins: int) -> bool:
	if former_log_ins != log_ins or state == State.CLOSED:
		return false
	_forget_player(BlueMarbleOutcome.unavailable(RETRY_AFTER_MS, "the player has logged out"))
	_drop_link()
	state = State.LOGGED_OUT
	_run_callbacks()
	return true


func _asker(in_line: Callable, waits_at_door: bool, settle: Callable) -> _Login._Asker:
	var asker := _Login._Asker.new()
	asker.at_ms = now_ms
	asker.in_line = in_line
	asker.waits_at_door = waits_at_door
	asker.settle = settle
	return asker


func _why_not(asker: _Login._Asker) -> BlueMarbleOutcome:
	if state == State.CLOSED:
		return closed_outcome()
	# A gateway would close the connection, again at each repeat.
	if BlueMarbleJson.utf16_length(asker.realm) > REALM_MAX:
		return BlueMarbleOutcome.rejected("unknown-realm")
	var mistake := _options.refusal()
	if mistake != null:
		push_error("BlueMarble: " + mistake.detail)
	return mistake


func _leave() -> void:
	var has_spoken := _is_proven() or (_login != null and _login.is_awaiting())
	_forget_player(BlueMarbleOutcome.unavailable(RETRY_AFTER_MS, "another log-in has begun"))
	var addresses := _options.addresses()
	# A connection can become one player only, and whoever asked on it first may still be admitted.
	if has_spoken or addresses != _dialer.given:
		_drop_link()
	if addresses != _dialer.given:
		_dialer = _Dialer.new(addresses, _options.draw)


func _begin(proof: _Proof, asker: _Login._Asker) -> Callable:
	log_ins += 1
	_login = _Login.new(proof, _options, asker)
	_place_in_line = 0
	_dialer.hurry(now_ms)
	var give_up := _cancel_login.bind(log_ins)
	_advance()
	return give_up


func _cancel_login(number: int) -> void:
	if number == log_ins and is_entering:
		_give_up_login(CANCELED_DETAIL)
	_advance()


func _send_login(link: _Link, at_ms: float) -> void:
	if _login == null or _login.is_awaiting() or _login.retry_at_ms > at_ms:
		return
	var args: Variant = _login.proof.args()
	var refusal := _login.proof.failure
	if refusal == null:
		refusal = _Request.refusal_of(args)
	if refusal == null:
		link.send_now(_login.attempt(_next_frame(), args, at_ms, _slip, calls.version))
	else:
		_fail_login(refusal)


func _login_answered(frame: _ServerFrame) -> void:
	var login := _login
	var outcome := frame.outcome
	if _is_renewing() and not outcome.is_done:
		_drop_link()
		return
	if login == null or login.waits_at_door(frame.id, outcome, now_ms + _door_pause_ms):
		return
	var admitted: BlueMarbleLoggedIn = null
	if outcome.is_done and not login.proof.opens_no_session:
		admitted = BlueMarbleLoggedIn.new(outcome.json)
		if not admitted.is_complete:
			_leave_for(NO_SESSION)
			return
	if outcome.place_in_line > 0:
		_slip = frame.slip
		_place_in_line = outcome.place_in_line
		if login.asker != null and login.asker.in_line.is_valid():
			login.asker.in_line.call(_place_in_line)
	var is_decided := login.is_decided_by(frame.id, outcome, now_ms)
	if _tries_next_address(login, outcome) or not is_decided:
		return
	if admitted != null:
		_admit(login.proof, admitted, outcome)
	else:
		_refused(login, outcome)


# The gateway's whole realm may be cut off, and it names only its neighbours.
func _tries_next_address(login: _Login, outcome: BlueMarbleOutcome) -> bool:
	if not _is_undecided(outcome) or outcome.place_in_line > 0 or login.proof.is_resumption():
		return false
	var other := login.next_address(gateway, _dialer.given)
	if other.is_empty():
		return false
	_drop_link()
	_dialer.lead(PackedStringArray([other]))
	_dialer.hurry(now_ms)
	return true


func _is_undecided(outcome: BlueMarbleOutcome) -> bool:
	return not outcome.is_done and outcome.kind != BlueMarbleOutcome.Kind.REJECTED


func _accept(proof: _Proof, admitted: BlueMarbleLoggedIn) -> void:
	logged_in = admitted
	last_player = admitted.player
	_place_in_line = 0
	_book.begin_session(admitted.session, _first_number if proof.is_resumption() else 1)
	# A gateway that is cut off may still resume a session that was signed out.
	if not proof.is_resumption():
		_again = proof.accepted(admitted)
		if _again != null and _again.has_password and not _options.keep_credentials:
			_again = null
		_is_signed_out = false


func _admit(proof: _Proof, admitted: BlueMarbleLoggedIn, outcome: BlueMarbleOutcome) -> void:
	_accept(proof, admitted)
	_ends_at_ms = BlueMarbleJson.as_int(BlueMarbleJson.at(outcome.json, "expiresAtMs"))
	_book.home = admitted.region
	if not realm.is_empty() and admitted.realm != realm:
		_book.follow_home()
	realm = admitted.realm
	if _door_link != _link:
		_show_door(BlueMarbleDoor.new())
	_is_over = false
	_link.proven(now_ms)
	state = State.READY
	# The token belongs in no log of the game.
	BlueMarbleJson.fields(outcome.json).erase("token")
	_settle_login(outcome)


func _refused(login: _Login, outcome: BlueMarbleOutcome) -> void:
	if login.proof.is_resumption() and login.asker == null and _next_proof() != null:
		_login = _next_login()
		logged_in = null
		return
	var next: _Proof = null
	if outcome.kind == BlueMarbleOutcome.Kind.REJECTED:
		next = login.proof.refused(outcome)
	if next == null:
		_fail_login(outcome)
		return
	# The next try's time begins now, since the former one may have stood in line for long.
	if login.asker != null:
		login.asker.at_ms = now_ms
	_login = _Login.new(next, _options, login.asker)


# The world itself knows whether a device was signed out.
func _next_proof() -> _Proof:
	return null if _is_signed_out and _again != null and _again.has_password else _again


# Call it before the session is dropped. It returns null if nothing can log the player in again.
func _next_login() -> _Login:
	if _next_proof() == null:
		return null
	var login := _Login.new(_next_proof(), _options)
	login.renews = "" if logged_in == null else logged_in.token
	return login


func _give_up_login(detail: String) -> void:
	var outcome := _login.given_up().with_detail(detail)
	if _login.is_awaiting():
		_drop_link()
	_fail_login(outcome)


func _fail_login(outcome: BlueMarbleOutcome) -> void:
	if _is_renewing():
		_drop_link()
		return
	_settle_login(outcome)
	_forget_player(BlueMarbleOutcome.rejected(NOT_LOGGED_IN))


func _settle_login(outcome: BlueMarbleOutcome) -> void:
	if is_entering:
		_settle(_login.asker.settle, outcome)
	_login = null


# The session's time is over. Its successor follows, or a new log-in, or nothing.
func _end_session() -> void:
	var is_renewed := _renewed != null
	var next := _next_login()
	_is_over = false
	if not is_renewed:
		logged_in = null
	_drop_link()
	if is_renewed:
		_dialer.hurry(now_ms)
	elif next == null:
		_forget_player(BlueMarbleOutcome.rejected(NOT_LOGGED_IN))
	else:
		_login = next


# It waits for a pause between calls, because no command can be repeated under another session.
func _renew_early() -> void:
	var proof := _next_proof()
	if proof == null or proven_socket == null or _book.is_busy() or _offered_end_ms != _ends_at_ms:
		return
	_tried_end_ms = _offered_end_ms
	_drop_link()
	_login = _next_login()
	_dialer.hurry(now_ms)


# Nothing is left to prove a player with. Calls that never left end as `unsent`.
func _forget_player(unsent: BlueMarbleOutcome) -> void:
	if _login != null:
		_settle_login(_login.given_up().with_detail(unsent.detail))
	_book.abandon(unsent)
	logged_in = null
	_again = null
	_renewed = null
	_is_over = false
	_first_number = 1
	_at_one = _StoredSession._AckedAtOne.new()
