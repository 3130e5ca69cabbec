extends RefCounted
## The outcomes of log-ins, and of calls about accounts and realms.
##
## [BlueMarbleAccount] inherits them, so a game writes [code]BlueMarbleAccount.Entered[/code].

## Why a call was rejected. Each name is the protocol's reason in capitals.
enum Refusal {
	## The call wasn't rejected.
	NONE,
	## See [member BlueMarbleOutcome.reason].
	OTHER,
	## No account can have this name or password. The field says which, and the detail says why.
	BAD_ARGUMENTS,
	## This player has another password.
	WRONG_CREDENTIALS,
	## Another player has this name.
	NAME_TAKEN,
	## A guest has to choose a name.
	NAME_MISSING,
	## The world has no room for another player.
	WORLD_FULL,
	## The world has signed this device out, or doesn't know it. Show your log-in form. The device
	## keeps a guest until you set [member BlueMarbleEnterOptions.replace_lost_guest].
	SIGNED_OUT,
	## The player logs in elsewhere with this device's key. Try again in a minute.
	OTHER_KEY,
	## The device's store can't be read or written. The detail has its error.
	DEVICE_STORE_FAILED,
	## The stored session is of another world, or damaged. Enter again.
	TOKEN_INVALID,
	## The stored session is over. Enter again.
	TOKEN_EXPIRED,
	## Only staff can play now. [member BlueMarbleClient.door] has the text and the expected end.
	MAINTENANCE,
	## The game is older than the door's lowest version. Ask the player to update.
	CLIENT_TOO_OLD,
	## Nobody is logged in, or the player has logged in elsewhere.
	NOT_LOGGED_IN,
	## The world file has no such service.
	UNKNOWN_SERVICE,
	## The service doesn't know this ticket.
	TICKET_REFUSED,
	## Another player has linked this account of the service.
	TAKEN,
	## This account of another service belonged to a player who is still banned.
	IDENTITY_BANNED,
	## A new password has unlinked this service. Log in with the password, and link it again.
	LINK_ENDED,
	## The player has linked as many services as they may.
	TOO_MANY_IDENTITIES,
	## The player hasn't linked this service.
	NOT_LINKED,
	## The player would lose their last way to log in. Nothing has changed.
	LAST_PROOF,
	## The player has no device with this number.
	NO_SUCH_DEVICE,
	## The world is being upgraded, and this gateway can't do that yet.
	NOT_UPGRADED,
	## The code was used, is too old, or has a typing mistake.
	WRONG_CODE,
	## The world lacks the option [code]email[/code].
	NO_EMAIL,
	## The text is no e-mail address.
	BAD_EMAIL,
	## Another player has verified this address since the code was sent.
	EMAIL_TAKEN,
	## Too many codes were asked for. Try again later.
	TOO_MANY_MAILS,
	## The account has no free slot.
	TOO_MANY_CHARACTERS,
	## The account has no such character.
	NO_SUCH_CHARACTER,
	## The first character is the account's own player.
	FIRST_CHARACTER,
	## The character's account is banned.
	ACCOUNT_BANNED,
	## The character's account is erased.
	ACCOUNT_ERASED,
	## The session is a later character's, which can only play.
	NOT_THE_ACCOUNT,
	## No realm has this name.
	UNKNOWN_REALM,
	## The realm takes no travellers.
	REALM_CLOSED,
	## The realm has no free seat.
	REALM_FULL,
	## The gateway can't reach the realm.
	REALM_AWAY,
	## A rule of the game has refused the travel. The detail has its reason.
	TRAVEL_REFUSED,
}

## What a mailed code is for.
enum CodePurpose {
	## The player signs up, or links the address.
	VERIFY,
	## The player sets a new password.
	RESET,
}

# A game's class or autoload may have a constant's name, but not an inner class's.
const Result := BlueMarbleAccountResult
const Entered := BlueMarbleAccountEntered
const Proofs := BlueMarbleAccountProofs
const Device := BlueMarbleAccountDevice
const Characters := BlueMarbleAccountCharacters
const Created := BlueMarbleAccountCreated
const Realms := BlueMarbleAccountRealms
const Realm := BlueMarbleAccountRealm

# As a type, `Refusal` would mean a game's class of that name.
const _Refusal := Refusal


## The outcome of a call that returns nothing.
class BlueMarbleAccountResult:
	extends BlueMarbleOutcome

	## Why the call was rejected.
	var refusal := Refusal.NONE

	func _init(from: BlueMarbleOutcome) -> void:
		super(from)
		if kind == Kind.REJECTED:
			var key := "SIGNED_OUT" if reason == "unknown-device" else reason.to_upper()
			var found: int = Refusal.get(key.replace("-", "_"), Refusal.OTHER)
			refusal = maxi(found, Refusal.OTHER) as _Refusal


## The outcome of a log-in.
class BlueMarbleAccountEntered:
	extends BlueMarbleAccountResult

	## The player's number, or 0 if the log-in isn't done.
	var player := 0
	## Whether only this device knows the player. Guests can't give gold or items away.
	var is_guest := false
	## The region of the gateway.
	var region := ""
	## The player's realm. It's empty in a world without realms.
	var realm := ""

	func _init(from: BlueMarbleOutcome) -> void:
		super(from)
		var fields := BlueMarbleJson.fields(json)
		player = BlueMarbleJson.as_int(fields.get("player"))
		is_guest = BlueMarbleJson.as_bool(fields.get("isGuest"))
		region = BlueMarbleJson.as_string(fields.get("region"))
		realm = BlueMarbleJson.as_string(fields.get("realm"))


## The ways in which a player can log in.
class BlueMarbleAccountProofs:
	extends BlueMarbleAccountResult

	## The log-in name. It's empty for a player without a password.
	var name := ""
	## The verified e-mail address, if there is one.
	var email := ""
	## The services that are linked. An e-mail address counts as [code]mailto:[/code].
	var issuers: Array[String] = []
	## The devices that remember the player.
	var devices: Array[BlueMarbleAccountDevice] = []

	func _init(from: BlueMarbleOutcome) -> void:
		super(from)
		var fields := BlueMarbleJson.fields(json)
		name = BlueMarbleJson.as_string(fields.get("name"))
		for identity: Variant in BlueMarbleJson.items(fields.get("identities")):
			var issuer := BlueMarbleJson.as_string(BlueMarbleJson.at(identity, "issuer"))
			issuers.append(issuer)
			if issuer == "mailto:":
				email = BlueMarbleJson.as_string(BlueMarbleJson.at(identity, "subject"))
		for device: Variant in BlueMarbleJson.items(fields.get("devices")):
			devices.append(BlueMarbleAccountDevice.new(BlueMarbleJson.fields(device)))


## A device that remembers the player.
class BlueMarbleAccountDevice:
	## What [method BlueMarbleAccount.end_device] takes.
	var number: int
	## Such as [code]Android[/code].
	var name: String
	## Its last log-in, in Unix milliseconds.
	var seen_at_ms: int
	## Whether the game runs on it.
	var is_this: bool

	func _init(fields: Dictionary) -> void:
		number = BlueMarbleJson.as_int(fields.get("number"))
		name = BlueMarbleJson.as_string(fields.get("name"))
		seen_at_ms = BlueMarbleJson.as_int(fields.get("seenAtMs"))
		is_this = BlueMarbleJson.as_bool(fields.get("isThis"))


## The characters of an account, and its room for more.
class BlueMarbleAccountCharacters:
	extends BlueMarbleAccountResult

	## The characters' player numbers, oldest first. The first is the account's own player.
	var players: Array[int] = []
	## How many characters the account can create now.
	var free_slots := 0
	## When the slot of a deleted character is free again, in Unix milliseconds. Otherwise it's 0.
	var next_slot_at_ms := 0

	func _init(from: BlueMarbleOutcome) -> void:
		super(from)
		var fields := BlueMarbleJson.fields(json)
		for character: Variant in BlueMarbleJson.items(fields.get("characters")):
			players.append(BlueMarbleJson.as_int(BlueMarbleJson.at(character, "player")))
		free_slots = BlueMarbleJson.as_int(fields.get("freeSlots"))
		next_slot_at_ms = BlueMarbleJson.as_int(fields.get("nextSlotAtMs"))


## The outcome of [method BlueMarbleAccount.create_character].
class BlueMarbleAccountCreated:
	extends BlueMarbleAccountResult

	## The new character's player number, or 0 if the call isn't done.
	var player := 0

	func _init(from: BlueMarbleOutcome) -> void:
		super(from)
		player = BlueMarbleJson.as_int(BlueMarbleJson.at(json, "player"))


## The outcome of [method BlueMarbleClient.realms].
class BlueMarbleAccountRealms:
	extends BlueMarbleAccountResult

	## The world's realms. A world without realms has none.
	var value: Array[BlueMarbleAccountRealm] = []

	func _init(from: BlueMarbleOutcome) -> void:
		super(from)
		for realm: Variant in BlueMarbleJson.items(json):
			value.append(BlueMarbleAccountRealm.new(BlueMarbleJson.fields(realm)))


## A realm with its load, which may be some seconds old, and its ping from this device.
class BlueMarbleAccountRealm:
	## Such as [code]asia[/code].
	var name: String
	## Whether further players have to queue.
	var is_full: bool
	## Whether the gateway can't reach this realm.
	var is_away: bool
	## The number of taken seats.
	var players: int
	## The number of all seats.
	var players_max: int
	## The number of players in the queue.
	var waiting: int
	## The time of a round trip to the realm, or -1 if it didn't answer within two seconds.
	var ping_ms: int

	func _init(fields: Dictionary) -> void:
		name = BlueMarbleJson.as_string(fields.get("name"))
		is_full = BlueMarbleJson.as_string(fields.get("state")) == "full"
		is_away = BlueMarbleJson.as_string(fields.get("state")) == "away"
		players = BlueMarbleJson.as_int(fields.get("players"))
		players_max = BlueMarbleJson.as_int(fields.get("playersMax"))
		waiting = BlueMarbleJson.as_int(fields.get("waiting"))
		ping_ms = BlueMarbleJson.as_int(fields.get("pingMs"), -1)
