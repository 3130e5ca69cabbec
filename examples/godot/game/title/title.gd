extends Control
## Lets the player in, and asks a new one for their hero's name.

const ENTER_SENTENCES := {
	BlueMarbleAccount.Refusal.SIGNED_OUT: "You are signed out. Log in, or Play as a new guest.",
	BlueMarbleAccount.Refusal.WRONG_CREDENTIALS: "The account or the password is wrong.",
	BlueMarbleAccount.Refusal.NAME_TAKEN: "That account exists. Log in, or choose another name.",
}
const NAME_SENTENCES := {
	GameWorld.Names.ClaimRefusal.NAME_TAKEN: "Another hero has that name.",
}

var _options := BlueMarbleEnterOptions.new()

@onready var _account: LineEdit = %Account
@onready var _password: LineEdit = %Password
@onready var _hero_name: LineEdit = %HeroName
@onready var _entering: Control = %Entering
@onready var _naming: Control = %Naming
@onready var _notice: Label = %Notice


func _ready() -> void:
	_options.remember = true
	_notice.text = Net.farewell
	Net.queued.connect(_on_queued)


## Enters as the player whom this device remembers, or else as a new guest.
func _on_play_pressed() -> void:
	if _submit(_entering):
		_entered(await Net.enter(_options))


func _on_log_in_pressed() -> void:
	if _submit(_entering):
		_entered(await Net.log_in(_account.text, _password.text, _options))


## A guest of this device keeps their hero.
func _on_sign_up_pressed() -> void:
	if _submit(_entering):
		_entered(await Net.sign_up(_account.text, _password.text, _options))


func _on_queued(place: int) -> void:
	_notice.text = "Many players are arriving. You are number %d in line." % place


func _entered(entered: BlueMarbleAccount.Entered) -> void:
	if not entered.is_done:
		# Only the player may give up a lost guest. While you develop, a reset world loses yours.
		_options.replace_lost_guest = entered.refusal == BlueMarbleAccount.Refusal.SIGNED_OUT
		_ask(_entering, Net.why_not(entered, entered.refusal, ENTER_SENTENCES))
		return
	var known := await Net.world.names.of(Net.player)
	if known.is_done and not known.value.name:
		_ask(_naming, "")
		_hero_name.grab_focus()
	else:
		_play()


func _on_begin_pressed() -> void:
	if not _submit(_naming):
		return
	var claimed := await Net.world.names.claim(_hero_name.text)
	if claimed.is_done or claimed.refusal == GameWorld.Names.ClaimRefusal.HAS_A_NAME:
		_play()
	else:
		_ask(_naming, Net.why_not(claimed, claimed.refusal, NAME_SENTENCES))


## Hides a form until its answer comes. Returns false for a second press, which one frame can bring.
func _submit(form: Control) -> bool:
	if not form.visible:
		return false
	_ask(null, "One moment…")
	return true


func _ask(form: Control, notice: String) -> void:
	_entering.visible = form == _entering
	_naming.visible = form == _naming
	_notice.text = notice


func _play() -> void:
	get_tree().change_scene_to_file("res://glade/glade.tscn")
