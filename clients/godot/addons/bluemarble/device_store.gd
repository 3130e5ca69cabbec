class_name BlueMarbleDeviceStore
extends RefCounted
## Keeps one secret text on this device, by which the game remembers its player.
##
## This class keeps it in memory, and forgets it when the game ends. Extend it to use a keychain
## or a console's save data. Anybody who reads the text can play as the player.

## Why the latest [method read] or [method write] has failed.
var error := ""

var _text := ""


## Returns the text, which is empty if there is none. If the store fails, set [member error] and
## return [code]null[/code]. An empty text would let a new guest overwrite the player.
func read() -> Variant:
	return _text


## Replaces the text, and returns whether it's saved. If it isn't, set [member error].
func write(text: String) -> bool:
	_text = text
	return true
