// Counts what rules take of the things that all players share: stored bytes, and places in queues that fill up.
//
// Tables and queues add to the counts. `authoring/core/entry.ts` reads them before and after a rule, so only differences
// mean something. `player-shares.ts` charges those to the rule's player.
import { valueBytes } from '../../base/value-bytes.ts';
import type { Fields, Plan } from './plan.ts';

/** Has a row's values in each computed index. */
type ManyValues = readonly (readonly unknown[])[];

/** A row's slot, its key's index and its place in the order. */
const ROW_BYTES = 96;
const INDEX_BYTES = 32;
/** A value of a computed index, which often has a list of its own. */
const FOUND_BYTES = 80;
/** A player's rows move between zones in one letter, which all other moves wait for. */
export const FOLLOWING_BYTES_MAX = 16_000_000;

export const ruleUse = {
  /** The growth of the studio's tables. */
  bytes: 0,
  /** The places taken in queues. */
  places: 0,
  /** The places taken in queues that are over half full. */
  crowdedPlaces: 0,
  /** The writes of a row whose player has over `FOLLOWING_BYTES_MAX` in its table. */
  overfullWrites: 0,
};

/** Call it when a rule takes a place in a queue that has `size` of at most `max`. */
export function notePlace(size: number, max: number): void {
  ruleUse.places += 1;
  if (2 * size >= max) ruleUse.crowdedPlaces += 1;
}

/** Estimates a row's memory without its indexes. */
export function rowBytes(row: object): number {
  return ROW_BYTES + valueBytes(row);
}

/** Adds a table's changes to `ruleUse`. */
export class TableUse {
  readonly #indexBytes: number;
  readonly #weight: number;

  constructor({ unique = [], by = [], ordered = [], compound, shareWeight = 1 }: Plan<Fields>) {
    this.#indexBytes = INDEX_BYTES * (unique.length + by.length + ordered.length + (compound?.size ?? 0));
    this.#weight = shareWeight;
  }

  /** `sign` is 1 for a new row, and -1 for a deleted one. */
  countRow(sign: 1 | -1, row: object, many: ManyValues): void {
    this.#count(sign * (rowBytes(row) + this.#indexBytes + foundBytes(many)));
  }

  /** `from` and `to` are absent if the row's computed indexes stay. */
  countChange(before: object, row: object, from?: ManyValues, to?: ManyValues): void {
    const found = from === undefined || to === undefined ? 0 : foundBytes(to) - foundBytes(from);
    this.#count(valueBytes(row) - valueBytes(before) + found);
  }

  #count(bytes: number): void {
    ruleUse.bytes += Math.sign(bytes) * Math.ceil(Math.abs(bytes) * this.#weight);
  }
}

function foundBytes(many: ManyValues): number {
  let bytes = 0;
  for (const values of many) for (const value of values) bytes += FOUND_BYTES + valueBytes(value);
  return bytes;
}
