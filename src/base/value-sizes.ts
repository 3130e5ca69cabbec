// Turns the size of a value that a built-in function makes into steps. So a rule runs out of steps before the heap is full.
//
// `adapters/node/code/sized-values.ts` finds such values in a studio's code.
// Logs replay by these figures. Change one only together with the revision (`world/core/revision.ts`).
import { stackFrom } from './errors.ts';
import { countsAsFormer } from './rule-memory.ts';
import { countBytes, countKeptBytes, countsSizes, countSteps, needBytes } from './step-budget.ts';

/**
 * `length` is the argument that says how long a new list will be, and `deep` is the argument of a deep copy.
 * A `listing` may consist of new pairs, and `pieces` of new texts. `spread` has the elements that a list gains.
 * `printed` is the argument of `JSON.stringify`. `grown` is a sum or a product, which may be a text or a BigInt.
 * `written` is the short text of a value such as a number. `base`, `exponent` and `shift` are the operands of `**` and `<<`.
 */
export type SizeKind =
  | ('length' | 'deep' | 'list' | 'listing' | 'pieces' | 'spread' | 'text' | 'object')
  | ('printed' | 'written' | 'grown' | 'base' | 'exponent' | 'shift');

type Counter = <Value>(value: Value) => Value;

export const BYTES_OF = { character: 2, element: 8, entry: 32, object: 48, pair: 80, collection: 160 } as const;
/** V8 stores an object with more fields as a hash table. */
const PLAIN_FIELDS_MAX = 128;
/** A list of an asked length must leave room for what it becomes in the same step, such as a `Set`. */
const ROOM_PER_ELEMENT = 32;
/** A BigInt of up to this many bits costs nothing. */
const SMALL_BITS = 4_096;
/** V8 needs about a second to print a BigInt of this size. */
const BITS_MAX = 8_000_000;
/** A power costs a step for each bit. A sum or a product costs one for each word. */
const BITS_PER_WORD = 64;

/** The left operand of the `**` under way. */
let base: unknown;

/** Each counter returns its value, or throws because the rule has used up its steps. */
export const SIZE_COUNTERS: Readonly<Record<SizeKind, Counter>> = {
  length: countLength,
  deep: counterOf(bytesWithin),
  list: counterOf(bytesOfList),
  listing: counterOf(bytesOfListing),
  pieces: counterOf((list) => (Array.isArray(list) ? list.length * BYTES_OF.entry : 0)),
  spread: countSpread,
  text: counterOf(bytesOfText),
  object: counterOf((object) => bytesOfFields(Object.keys(object ?? {}).length)),
  printed: checkPrinted,
  written: countWritten,
  grown: countGrown,
  base: (value) => (base = value),
  exponent: countExponent,
  shift: countShift,
};

function countLength<Value>(asked: Value): Value {
  if (!countsSizes()) return asked;
  const length = lengthIn(asked);
  needBytes(length * ROOM_PER_ELEMENT, countLength);
  countKeptBytes(length * BYTES_OF.element, countLength);
  return asked;
}

/** A small value can have the same part a billion times. */
function checkPrinted<Value>(value: Value): Value {
  if (typeof value === 'object' && countsSizes() && !countsAsFormer) needBytes(bytesWithin(value), checkPrinted);
  return value;
}

function countWritten<Value>(text: Value): Value {
  if (!countsAsFormer) countBytes(BYTES_OF.object);
  return text;
}

/** A joined text shares its parts until something reads it, so there is still time. */
function countGrown<Value>(value: Value): Value {
  if (typeof value === 'string') needBytes(bytesOfText(value), countGrown);
  else if (typeof value === 'bigint') countBits(roughBitsOf(value), BITS_PER_WORD, countGrown);
  return value;
}

function countExponent<Value>(exponent: Value): Value {
  if (typeof exponent !== 'bigint' || typeof base !== 'bigint' || (base >= -1n && base <= 1n)) return exponent;
  const bits = roughBitsOf(base);
  countBits((bits > SMALL_BITS ? bits : base.toString(2).length) * Number(exponent), 1, countExponent);
  return exponent;
}

function countShift<Value>(bits: Value): Value {
  if (typeof bits === 'bigint') countBits(Number(bits), 1, countShift);
  return bits;
}

/** Rounds up to a power of two, and to at least `SMALL_BITS`. */
function roughBitsOf(value: bigint): number {
  let bits = SMALL_BITS;
  while (bits <= BITS_MAX && BigInt.asIntN(bits, value) !== value) bits *= 2;
  return bits;
}

function countBits(bits: number, bitsPerStep: number, counter: Counter): void {
  if (bits <= SMALL_BITS || !countsSizes() || countsAsFormer) return;
  needBytes(bits > BITS_MAX ? Infinity : 0, counter);
  countSteps(bits / bitsPerStep, counter, '. Large BigInts count as steps too');
}

function counterOf(bytesOf: (value: unknown) => number): Counter {
  return function counter(value) {
    if (countsSizes()) countKeptBytes(bytesOf(value), counter);
    return value;
  };
}

/**
 * An iterator has no size, so the spread gets a list of its values. `quote` is V8's own error for a value that isn't
 * iterable. With `%` for the value, V8 has that error only for `undefined` and `null`.
 */
function countSpread<Value>(value: Value, quote?: string): Value {
  const isIterable = Symbol.iterator in Object(value);
  if (quote !== undefined && (quote.includes('%') ? value === undefined || value === null : !isIterable)) {
    const error = new TypeError(quote.replace('%', String(value)));
    stackFrom(error, countSpread);
    throw error;
  }
  if (!countsSizes() || !isIterable) return value;
  const list = Array.isArray(value) ? value : [...(value as Iterable<unknown>)];
  countKeptBytes(bytesOfListing(list), countSpread);
  return list as Value;
}

/** A wrong length counts as nothing, so that the built-in function reports it. */
function lengthIn(asked: unknown): number {
  if (typeof asked === 'string') return asked.length;
  const length = typeof asked === 'object' && asked !== null && 'length' in asked ? asked.length : asked;
  return typeof length === 'number' && length > 0 && length < Infinity ? length : 0;
}

function bytesOfText(text: unknown): number {
  return typeof text === 'string' ? text.length * BYTES_OF.character : 0;
}

function bytesOfFields(count: number): number {
  return count * (count > PLAIN_FIELDS_MAX ? BYTES_OF.entry : BYTES_OF.element);
}

/** A slice of a text shares its characters, so it counts as nothing. */
export function bytesOfList(list: unknown): number {
  if (Array.isArray(list)) return list.length * BYTES_OF.element;
  if (list instanceof Map || list instanceof Set) return BYTES_OF.collection + list.size * BYTES_OF.entry;
  return ArrayBuffer.isView(list) || list instanceof ArrayBuffer ? list.byteLength : 0;
}

/** `[...map]` makes a pair for each entry. Only the result shows that, so a copied list of pairs counts the same. */
function bytesOfListing(list: unknown): number {
  const hasPairs = Array.isArray(list) && Array.isArray(list[0]) && list[0].length === 2;
  return hasPairs ? list.length * BYTES_OF.pair : bytesOfList(list);
}

/** An object whose parts `bytesWithin` is adding up. */
interface Holder {
  readonly value: object;
  readonly parts: unknown[];
  bytes: number;
  reachesCycle: boolean;
}

/**
 * A restored copy of a log shares fewer parts than the others do. So a shared part counts each time, unless it leads to
 * a cycle.
 */
export function bytesWithin(root: unknown): number {
  // It has `undefined` for a value that is still open, or that leads to a cycle.
  const known = new Map<object, number | undefined>();
  const outers: Holder[] = [];
  let holder: Holder = { value: {}, parts: [root], bytes: 0, reachesCycle: false };
  for (;;) {
    if (holder.parts.length === 0) {
      const outer = outers.pop();
      if (outer === undefined) return holder.bytes;
      if (holder.reachesCycle) outer.reachesCycle = true;
      else known.set(holder.value, holder.bytes);
      outer.bytes += holder.bytes;
      holder = outer;
      continue;
    }
    const value = holder.parts.pop();
    if (typeof value !== 'object' || value === null) holder.bytes += bytesOfText(value);
    else if (known.has(value)) {
      holder.bytes += known.get(value) ?? 0;
      holder.reachesCycle ||= known.get(value) === undefined;
    } else {
      known.set(value, undefined);
      outers.push(holder);
      const parts = partsOf(value);
      const bytes = BYTES_OF.object + (bytesOfList(value) || bytesOfFields(parts.length));
      holder = { value, parts, bytes, reachesCycle: false };
    }
  }
}

function partsOf(holder: object): unknown[] {
  if (ArrayBuffer.isView(holder)) return [];
  if (holder instanceof Map) return [...holder.keys(), ...holder.values()];
  return holder instanceof Set ? [...holder] : Object.values(holder);
}
