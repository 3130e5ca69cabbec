extends "../part.gd"
## The game's log-ins, its account and its realms.


func _do_log_in(command: Dictionary) -> void:
	var options: BlueMarbleEnterOptions = _entering(command)
	_settle("logIn", await _client.log_in(_name(command), _password(command), options))


func _do_register(command: Dictionary) -> void:
	var options: BlueMarbleEnterOptions = _entering(command)
	_settle("register", await _client.register(_name(command), _password(command), options))


func _do_guest(command: Dictionary) -> void:
	_settle("guest", await _client.enter(_entering(command)))


func _do_sign_up(command: Dictionary) -> void:
	var options: BlueMarbleEnterOptions = _entering(command)
	var password: String = _password(command)
	if command.has("email"):
		var email: String = _email(command)
		_settle("signUp", await _client.sign_up_by_email(email, _code(command), password, options))
	else:
		_settle("signUp", await _client.sign_up(_name(command), password, options))


func _do_log_in_by_email(command: Dictionary) -> void:
	var options: BlueMarbleEnterOptions = _entering(command)
	var email: String = _email(command)
	_settle("logInByEmail", await _client.log_in_by_email(email, _password(command), options))


func _do_reset_password(command: Dictionary) -> void:
	var options: BlueMarbleEnterOptions = _entering(command)
	var email: String = _email(command)
	var password: String = _password(command)
	_settle("resetPassword", await _client.reset_password(email, _code(command), password, options))


func _do_send_code(command: Dictionary) -> void:
	var value: int = Words.value_of(BlueMarbleAccount.CodePurpose, Words.text(command, "purpose"))
	var purpose := value as BlueMarbleAccount.CodePurpose
	_settle("sendCode", await _client.send_code(_email(command), purpose))


func _do_change_password(command: Dictionary) -> void:
	var old: String = Words.text(command, "old")
	_settle("changePassword", await _client.account.change_password(old, _password(command)))


func _do_link_email(command: Dictionary) -> void:
	var email: String = _email(command)
	var password: String = _password(command)
	_settle("linkEmail", await _client.account.link_email(email, _code(command), password))


func _do_unlink_email(command: Dictionary) -> void:
	_settle("unlinkEmail", await _client.account.unlink_email(_password(command)))


func _do_log_out(command: Dictionary) -> void:
	_settle("logOut", await _client.log_out(Words.flag(command, "abandonGuest")))


func _do_realms(_command: Dictionary) -> void:
	_settle("realms", await _client.realms())


func _do_travel(command: Dictionary) -> void:
	_settle("travel", await _client.travel(Words.text(command, "realm")))


func _do_store(_command: Dictionary) -> void:
	_kept["session"] = _client.stored_session


func _do_resume(_command: Dictionary) -> void:
	await _client.resume(Words.text(_kept, "session"))


func _entering(command: Dictionary) -> BlueMarbleEnterOptions:
	var options := BlueMarbleEnterOptions.new()
	options.wait_at_door = Words.flag(command, "atDoor")
	options.realm = Words.text(command, "realm")
	options.remember = Words.flag(command, "remember")
	options.replace_lost_guest = Words.flag(command, "replaceLostGuest")
	if _client.queued.is_connected(_on_place_in_line):
		_client.queued.disconnect(_on_place_in_line)
	if Words.flag(command, "inLine"):
		_client.queued.connect(_on_place_in_line)
	return options


func _on_place_in_line(place: int) -> void:
	_events.append({"inLine": place})


func _name(command: Dictionary) -> String:
	return Words.text(command, "name")


func _password(command: Dictionary) -> String:
	return Words.text(command, "password")


func _email(command: Dictionary) -> String:
	return Words.text(command, "email")


func _code(command: Dictionary) -> String:
	return Words.text(command, "code")
