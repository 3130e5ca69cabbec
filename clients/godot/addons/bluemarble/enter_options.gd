class_name BlueMarbleEnterOptions
extends RefCounted
## How a player enters the world.

## Waits for the end of maintenance, which [member BlueMarbleClient.door] shows meanwhile.
## Without it, the log-in is rejected.
var wait_at_door := false
## The realm for a new player. The default is the nearest with room. A player who has a realm
## already goes there.
var realm := ""
## Remembers the player on this device, which also keeps the key of any guest.
## [method BlueMarbleClient.enter] then needs no password.
var remember := false
## Makes a new guest if the world refuses the one whom this device remembers. Ask the player first.
var replace_lost_guest := false
## Lets you stop the wait.
var cancel: BlueMarbleCancel = null
