extends RefCounted
## Reads JSON text (RFC 8259) with Godot's parser, and corrects that parser in four ways.
##
## 1. It accepts damaged text, such as a comma before the end. A pattern refuses that first.
## 2. It fails on U+0000 and on half of a surrogate pair, which another player's text may have.
## 3. It rounds numbers of more than 15 digits wrongly. Those pass it as marked strings.
## 4. It returns only floats, but keys and command IDs need integers.

const WHOLE_MAX := 9007199254740991
# Code that walks a value would overflow the stack in a deeper one.
const DEPTH_MAX := 200

const _SKIP := "(*SKIP)(*FAIL)|"
const _STRING := r'"(?:[^"\\\x00-\x1f]++|\\.)*+"'
const _NUMBER := r"-?(?:0|[1-9]\d*+)(?:\.\d++)?(?:[eE][-+]?\d++)?(?![\w.])"
const _SHORT_NUMBER := r"-?(?![\d.]{16})(?:0|[1-9]\d*+)(?:\.\d++)?(?![\w.])"
const _PUNCTUATION := r"true|false|null|[\[\]{}: \t\r\n]|,(?![ \t\r\n]*+[\]}])"
# 10^22 is the highest power of ten that a float holds exactly.
const _EXACT_POWER_MAX := 22
const _DIGITS_MAX := 18
# Beyond, the halves of a product would overflow or vanish.
const _POWER_MAX := 270

static var _unusual := _all_but(_SHORT_NUMBER)
static var _damaged := _all_but(_NUMBER)
static var _long_number := RegEx.create_from_string(
	"(?:%s|%s)%s%s" % [_STRING, _SHORT_NUMBER, _SKIP, _NUMBER]
)
static var _unreadable := RegEx.create_from_string(
	r"(?i)(?:\\\\|\\ud[89ab]\w\w\\ud[c-f]\w\w)" + _SKIP + r"\\u(?:0000|d[89a-f][\da-f]{2})"
)


## Returns null for damaged text.
static func read(given: String, depth_max := DEPTH_MAX) -> Variant:
	var text := given
	var mark := ""
	if _unusual.search(text) != null:
		if _damaged.search(text) != null:
			return null
		mark = Crypto.new().generate_random_bytes(8).hex_encode()
		text = _long_number.sub(text, '"%s$0"' % mark, true)
	if text.contains("\\u"):
		text = _unreadable.sub(text, char(0xFFFD), true)
	var parser := JSON.new()
	if text.is_empty() or parser.parse(text) != OK:
		return null
	var top := [parser.data]
	return top[0] if _correct_numbers(top, mark, depth_max) else null


static func is_whole(number: float) -> bool:
	return number == floorf(number) and absf(number) <= WHOLE_MAX


# Finds the first character outside of strings, punctuation and these numbers.
static func _all_but(number: String) -> RegEx:
	return RegEx.create_from_string("(?s)(?:%s|%s|%s)%s." % [_STRING, _PUNCTUATION, number, _SKIP])


# Goes level by level, so the stack stays flat. Returns false if the value is too deep.
static func _correct_numbers(top: Array, mark: String, depth_max: int) -> bool:
	var level: Array = [top]
	for _depth in depth_max + 2:
		var below := []
		for holder: Variant in level:
			var keys: Variant = holder
			if holder is Array:
				keys = len(holder)
			for key: Variant in keys:
				var value: Variant = holder[key]
				var type := typeof(value)
				if type == TYPE_STRING and not mark.is_empty():
					var text: String = value
					if text.begins_with(mark):
						value = _exact(text.trim_prefix(mark))
						holder[key] = value
						type = TYPE_FLOAT
				if type == TYPE_FLOAT:
					var number: float = value
					if number == floorf(number) and absf(number) <= WHOLE_MAX:
						holder[key] = int(number)
				elif type == TYPE_DICTIONARY or type == TYPE_ARRAY:
					below.append(value)
		if below.is_empty():
			return true
		level = below
	return false


# Scales the digits as a sum of two floats, which has 106 bits (Dekker 1971).
static func _exact(text: String) -> float:
	var parts := text.trim_prefix("-").to_lower().split("e")
	var point := parts[0].find(".")
	var digits := parts[0].replace(".", "").lstrip("0")
	var power := 0 if point < 0 else point + 1 - parts[0].length()
	if parts.size() > 1:
		power += int(clampf(parts[1].to_float(), -1e6, 1e6))
	power += maxi(digits.length() - _DIGITS_MAX, 0)
	var whole := digits.left(_DIGITS_MAX).to_int()
	var high := float(whole)
	var low := float(whole - int(high))
	if absi(power) > _POWER_MAX and whole != 0:
		var half := power >> 1
		high = high * pow(10.0, half) * pow(10.0, power - half)
		low = 0.0
		power = 0
	while power != 0 and whole != 0:
		var step := clampi(power, -_EXACT_POWER_MAX, _EXACT_POWER_MAX)
		var factor := 1.0
		for _times in absi(step):
			factor *= 10.0
		power -= step
		if step > 0:
			low = low * factor + _product_error(high, factor)
			high *= factor
		else:
			var quotient := high / factor
			low = (high - quotient * factor - _product_error(quotient, factor) + low) / factor
			high = quotient
	return -(high + low) if text.begins_with("-") else high + low


# Returns what rounding takes from a * b.
static func _product_error(a: float, b: float) -> float:
	var a_high := _upper_half(a)
	var b_high := _upper_half(b)
	var a_low := a - a_high
	var b_low := b - b_high
	return a_high * b_high - a * b + a_high * b_low + a_low * b_high + a_low * b_low


static func _upper_half(number: float) -> float:
	var spread := number * 134217729.0
	return spread - (spread - number)
