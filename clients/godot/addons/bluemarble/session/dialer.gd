extends RefCounted
## Which gateway the client dials next, and when: all in turn, with pauses that grow.
##
## The session reports how each connection ended. A gateway whose connection held for a while is
## tried once more first.

const _Link := preload("link.gd")
const _NamedGateways := preload("named_gateways.gd")

const BACKOFF_MS_MIN := 50
const BACKOFF_MS_MAX := 2000
# For DNS, TCP, TLS and the upgrade together. The first try is short, since another gateway may be
# quicker. Each try that runs out of time gives the next one more, since the network may be slow.
const OPENINGS_MS: Array[int] = [3000, 10000, 20000]
# The client follows a full gateway's advice at most this often, so that it never goes in circles.
const MOVE_EVERY_MS := 10000

## The game's own URLs, which the client never forgets.
var given: PackedStringArray
var dial_at_ms := 0.0
## Why the latest connection ended, if anybody said so.
var last_error := ""

var _gateways: PackedStringArray
var _jitter: Callable
var _moved_at_ms := -INF
var _at := 0
var _leads := 0
var _failures := 0
# Connections that couldn't be opened since the last one that could.
var _unopened := 0
# Those of them that failed before their time was over.
var _refused := 0
var _timed_out := 0


func _init(gateways: PackedStringArray, jitter: Callable) -> void:
	given = gateways
	_gateways = gateways
	_jitter = jitter


## The pause after so many failures doubles. Half of it is drawn, so clients don't return at once.
static func backoff_ms(failures: int, jitter: Callable) -> float:
	var whole := mini(BACKOFF_MS_MIN << mini(failures, 16), BACKOFF_MS_MAX)
	var drawn: float = jitter.call()
	return floorf(whole / 2.0 * (1 + drawn) + 0.5)


func gateway() -> String:
	return "" if _gateways.is_empty() else _gateways[_at]


func has_others() -> bool:
	return _gateways.size() > 1


func has_tried_all() -> bool:
	return _refused >= _gateways.size()


## How long the next connection may take to open.
func opening_ms() -> int:
	return OPENINGS_MS[mini(_timed_out, OPENINGS_MS.size() - 1)]


## Explains a log-in that has timed out. It leaves queries out, which may hold a secret.
func why_unreached() -> String:
	if _unopened == 0:
		return last_error
	var bare := PackedStringArray()
	for url in _gateways:
		bare.append(url.get_slice("?", 0))
	var why := "" if last_error.is_empty() else ": " + last_error.rstrip(".")
	var advice := "Check the address, or start a world with `npx bluemarble dev`"
	return "no gateway answers at %s%s. %s" % [", ".join(bare), why, advice]


## Somebody waits who didn't before: no pause, and each gateway gets another chance.
func hurry(now_ms: float) -> void:
	dial_at_ms = now_ms
	_unopened = 0
	_refused = 0


## The gateway in use has named others, which come next. True if a newcomer should go there now.
func learn(list: Variant, now_ms: float) -> bool:
	var named := _NamedGateways.usable(list, gateway())
	_gateways = _distinct(PackedStringArray([gateway()]) + named + given)
	_at = 0
	var is_full := BlueMarbleJson.as_bool(BlueMarbleJson.at(list, "isFull"))
	if not is_full or named.is_empty() or now_ms - _moved_at_ms < MOVE_EVERY_MS:
		return false
	_moved_at_ms = now_ms
	return true


## The player belongs at these gateways. Without any, the game's addresses go on in turn.
func lead(named: PackedStringArray) -> void:
	_gateways = _distinct(named + given)
	_at = 0
	if named.is_empty():
		_leads = (_leads + 1) % _gateways.size()
		_at = _leads


func reached() -> void:
	_unopened = 0
	_refused = 0
	_timed_out = 0
	last_error = ""


func ended(link: _Link, goes_elsewhere: bool, now_ms: float) -> void:
	var has_held := now_ms - link.proven_at_ms >= BACKOFF_MS_MAX
	if link.stage == _Link._Stage.OPENING:
		_unopened += 1
		if link.dead_at_ms(now_ms) <= now_ms:
			_timed_out += 1
		else:
			_refused += 1
	_failures = 0 if has_held else _failures + 1
	if not has_held or goes_elsewhere:
		_at = (_at + 1) % _gateways.size()
	dial_at_ms = now_ms + backoff_ms(_failures, _jitter)


static func _distinct(urls: PackedStringArray) -> PackedStringArray:
	var seen := {}
	for url in urls:
		seen[url] = true
	return PackedStringArray(seen.keys())


## When to leave a gateway that answers but gets nothing decided: it may be cut off from its world.
## If the fault isn't the gateway's, another one does no better, so each change waits longer.
class _Patience:
	extends RefCounted

	# Longer than an election, and shorter than an unavailable call is repeated.
	const FRUITLESS_MS_MAX := 4000.0
	const PAUSE_MS_MIN := 8000.0
	const PAUSE_MS_MAX := 120000.0

	var _fruitless_since_ms := INF
	var _pause_ms := 0.0
	var _not_before_ms := -INF

	func decided() -> void:
		_fruitless_since_ms = INF

	## True if the client shall try another gateway now.
	func undecided(asked_at_ms: float, now_ms: float) -> bool:
		_fruitless_since_ms = minf(_fruitless_since_ms, asked_at_ms)
		if now_ms - _fruitless_since_ms < FRUITLESS_MS_MAX or now_ms < _not_before_ms:
			return false
		var is_again := now_ms - _not_before_ms < PAUSE_MS_MAX
		_pause_ms = minf(_pause_ms * 2, PAUSE_MS_MAX) if is_again else PAUSE_MS_MIN
		_not_before_ms = now_ms + _pause_ms
		_fruitless_since_ms = INF
		return true
