// Which keys and values a convergent state takes, from callers and from bytes alike.
import { InvalidInputError } from '../../base/errors.ts';

export const STAMPS_PER_MS = 1_024;
export const STAMP_MS_MAX: number = 2 ** 43 - 2;
/** A value that a register can hold. Numbers must be safe integers, and texts can have up to 4,096 UTF-16 units. */
export type Value = string | number | boolean | null;
/** A key of a map, or a member of a set. It's a safe integer from 0, or a text of up to 4,096 UTF-16 units. */
export type Key = string | number;

/** In UTF-16 units. */
export const TEXT_LENGTH_MAX = 4_096;

export function checkKey(key: Key): Key {
  if (typeof key === 'string') checkText(key);
  else if (!Number.isSafeInteger(key) || key < 0) throw new InvalidInputError(`key ${key}`);
  return key;
}

export function checkValue<V extends Value>(value: V): V {
  if (typeof value === 'string') checkText(value);
  else if (typeof value === 'number' && (!Number.isSafeInteger(value) || Object.is(value, -0))) {
    throw new InvalidInputError(`value ${value} is not a safe integer`);
  }
  return value;
}

function checkText(text: string): void {
  if (text.length > TEXT_LENGTH_MAX) {
    throw new InvalidInputError(`a text of ${text.length}, ${TEXT_LENGTH_MAX} may be`);
  }
  // As bytes it would be another text, and another key.
  if (!text.isWellFormed()) throw new InvalidInputError('a text with half a character');
}

/** Numbers before texts, each ascending: the same order on every copy, whatever came first. */
export function inOrder<K extends Key>(keys: Iterable<K>): K[] {
  const numbers: number[] = [];
  const texts: string[] = [];
  for (const key of keys) {
    if (typeof key === 'number') numbers.push(key);
    else texts.push(key);
  }
  return [...numbers.sort((a, b) => a - b), ...texts.sort()] as K[];
}

// Stamps of a hybrid clock: wall time as far as it goes, and never before what was seen. A stamp is one exact number, the
// millisecond times 1,024 and a count within it, good until the year 2248. Source: Kulkarni and others, "Logical physical
// clocks" (2014).

export function stampAfter(seen: number, nowMs: number): number {
  if (!(nowMs >= 0 && nowMs <= STAMP_MS_MAX)) throw new InvalidInputError(`a clock at ${nowMs}`);
  return Math.max(Math.floor(nowMs) * STAMPS_PER_MS, seen + 1);
}

/**
 * The reasons for which `decode` and `decodeContext` refuse bytes.
 *
 * - `malformed`: no encoder writes such bytes.
 * - `oversized`: there are too many bytes or replicas.
 * - `foreign-version`: the bytes have an unknown format version.
 * - `foreign-type`: the bytes belong to another CRDT type.
 * - `unknown-replica`: `Checks.knows` doesn't know one of the replicas.
 * - `too-high`: a number is higher than any correct replica can reach.
 * - `clock-ahead`: a write's timestamp is too far in the future.
 */
export type UnfitReason =
  | 'malformed'
  | 'oversized'
  | 'foreign-version'
  | 'foreign-type'
  | 'unknown-replica'
  | 'too-high'
  | 'clock-ahead';

/** Thrown while reading; `decode` answers with it as a value. */
export class Unfit extends InvalidInputError {
  readonly reason: UnfitReason;

  constructor(reason: UnfitReason, detail: string) {
    super(detail);
    this.reason = reason;
  }
}
