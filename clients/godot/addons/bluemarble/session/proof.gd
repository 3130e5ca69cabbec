extends RefCounted
## What proves a player: a password, this device, a ticket, a code or a token.
##
## A log-in sends it as often as it takes. A proof says what to try after a refusal, and what logs
## in when the session is over. `proofs.gd` makes them.
## Godot 4.6 may leak a script that preloads itself, so these methods don't name their own type.

const RESUME := "account.resume"

var call_name := ""
## A registration or a ticket has a nonce, and each repeat sends the same one.
var nonce := ""
## The device that the world shall know from then on, or empty.
var device := {}
var has_password := false
## The call needs no log-in, and makes none.
var opens_no_session := false
## `args` sets it if the log-in can't go on.
var failure: BlueMarbleOutcome = null


func is_resumption() -> bool:
	return call_name == RESUME


## A log-in asks for each attempt, before it reads the properties.
func args() -> Variant:
	return null


## Returns what to try next, or null if the refusal stands.
func refused(_outcome: BlueMarbleOutcome) -> RefCounted:
	return null


## Returns true if the same proof may work in a moment. The log-in then repeats it.
func is_premature(_outcome: BlueMarbleOutcome) -> bool:
	return false


## Returns what logs in when the session is over, or null.
func accepted(_session: BlueMarbleLoggedIn) -> RefCounted:
	return null


## Returns the same proof after the player has changed the password.
func with_password(_password: String) -> RefCounted:
	return null
