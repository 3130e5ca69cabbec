class_name BlueMarbleLoggedIn
extends RefCounted
## A player who has entered.

## The player's number.
var player := 0
## The region of the gateway.
var region := ""
## The player's realm. It's empty in a world without realms.
var realm := ""
## Whether only this device knows the player. Guests can't give gold or items away.
var is_guest := false
## Whether the world knows this device's key.
var is_remembered := false
## The session's number, with which each command ID begins.
var session := 0
## The session's secret. It's empty in all that the game gets.
var token := ""
## Whether the gateway has sent all that a session needs.
var is_complete: bool:
	get:
		return player > 0 and session > 0 and not token.is_empty() and not region.is_empty()


func _init(json: Variant = null) -> void:
	var given := BlueMarbleJson.fields(json)
	player = BlueMarbleJson.as_int(given.get("player"))
	session = BlueMarbleJson.as_int(given.get("session"))
	token = BlueMarbleJson.as_string(given.get("token"))
	region = BlueMarbleJson.as_string(given.get("region"))
	realm = BlueMarbleJson.as_string(given.get("realm"))
	is_guest = BlueMarbleJson.as_bool(given.get("isGuest"))
	is_remembered = BlueMarbleJson.as_bool(given.get("isRemembered"))
