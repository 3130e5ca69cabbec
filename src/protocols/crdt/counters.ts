// Counters: one that only grows, such as kills, and one that goes up and down.
//
// Each replica counts for itself and the value is the sum, so no increment is lost or counted twice.
import { type Decision, done, InvalidInputError, rejected } from '../../base/errors.ts';
import { PlaceView, type Shape, State, type StateLocation } from './state.ts';
import { branchOf, type Dots, NO_DOT, type Row, rowOf, Under } from './dot-store.ts';

const TAKEN = 0;
/** One replica counts at most this far, up or down. */
export const COUNT_MAX: number = 2 ** 43 - 1;
/** Beyond this, a number can't hold a sum exactly. */
const SUM_MAX: number = 2 ** 53 - 1;
/** The counts of so many replicas always have a safe sum. */
const SAFE_REPLICAS = 1_024;
export const COUNTS: Shape['holds'] = { codes: [], holds: 'count' };

/** A counter that only grows. Each replica counts separately, and the value is the sum. */
export class GCounter extends PlaceView {
  static readonly shape: Shape = { codes: [1], holds: COUNTS };
  static readonly isPermanent = true;

  constructor(place: StateLocation = new State(GCounter.shape)) {
    super(place);
  }

  /** Returns the counter at a location in a state. */
  static at(place: StateLocation): GCounter {
    return new GCounter(place);
  }

  /** The sum of all additions that this copy has seen. */
  get value(): number {
    return sumOf(this.place);
  }

  /** Adds a whole amount, 0 or more. Returns the delta to send to other copies. */
  add(replica: number, amount: number = 1): State {
    if (amount < 0) throw new InvalidInputError(`${amount} would make it smaller`);
    return countOn(this.place, replica, amount);
  }
}

/** A counter that goes up and down, even below zero. */
export class PNCounter extends PlaceView {
  static readonly shape: Shape = { codes: [2], holds: COUNTS };
  static readonly isPermanent = true;

  constructor(place: StateLocation = new State(PNCounter.shape)) {
    super(place);
  }

  /** Returns the counter at a location in a state. */
  static at(place: StateLocation): PNCounter {
    return new PNCounter(place);
  }

  /** The sum of all additions that this copy has seen. */
  get value(): number {
    return sumOf(this.place);
  }

  /** Adds a whole amount, which may be negative. Returns the delta to send to other copies. */
  add(replica: number, amount: number): State {
    return countOn(this.place, replica, amount);
  }
}

// A running total of each replica, under the replica as key: what all counters are made of. A replica replaces only its
// own total. When deltas come out of order an older one can stand beside the newer for a while; only the newest counts.

export function sumOf({ store, state }: StateLocation): number {
  const counts = branchOf(store);
  if (counts.size > SAFE_REPLICAS) return exactSum(counts.values().map((row) => newest(state.dots, rowOf(row))));
  let sum = 0;
  for (const row of counts.values()) sum += newest(state.dots, rowOf(row));
  return sum;
}

/** A partial sum may pass 2^53 although the whole doesn't. Its rounding would depend on the order of the terms. */
function exactSum(terms: Iterable<number>): number {
  let sum = 0n;
  for (const term of terms) sum += BigInt(term);
  return Number(sum);
}

/** Returns whether the amount leads out of the safe integers, or further away from them. */
function overflows(counts: StateLocation, amount: number): boolean {
  if (branchOf(counts.store).size < SAFE_REPLICAS) return false;
  const sum = sumOf(counts) + amount;
  return Math.abs(sum) > SUM_MAX && Math.sign(sum) === Math.sign(amount);
}

export function countOf({ store, state }: StateLocation, replica: number): number {
  return newest(state.dots, rowOf(branchOf(store).get(replica)));
}

/** Adds to the total of this replica. */
export function countOn(counts: StateLocation, replica: number, amount: number): State {
  const count = countOf(counts, replica) + amount;
  if (!Number.isSafeInteger(amount) || Math.abs(count) > COUNT_MAX || overflows(counts, amount)) {
    throw new InvalidInputError(`${amount} can't be counted`);
  }
  return counts.state.write(new Under(counts, replica), replica, count);
}

/** Dots of one replica ascend. */
function newest(dots: Dots, row: Row): number {
  let last = row;
  while (dots.next(last) !== NO_DOT) last = dots.next(last);
  return Number(dots.value(last) ?? 0);
}

// A stock that is never oversold, such as the places of a guild, though no replica asks another. Each replica has rights
// to a part of the stock, takes only from those, and can hand some to others. Invariant: as long as a replica never
// forgets its own changes, more than there was is never taken. Source: Balegas and others, "Extending eventually
// consistent cloud databases for enforcing numeric invariants" (2015). Under the key of each replica stands who gave it
// how much, under 0 who took how much.

/**
 * A counter that never falls below zero, even while copies can't reach each other. Each replica has the rights to a
 * part of the stock, and takes only from that part.
 */
export class BoundedCounter extends PlaceView {
  static readonly shape: Shape = { codes: [3], holds: { codes: [], holds: COUNTS } };
  static readonly isPermanent = true;

  constructor(place: StateLocation = new State(BoundedCounter.shape)) {
    super(place);
  }

  /** Returns the counter at a location in a state. */
  static at(place: StateLocation): BoundedCounter {
    return new BoundedCounter(place);
  }

  /** The remaining stock, as far as this copy knows. */
  get value(): number {
    const termOf = (key: number): number =>
      key === TAKEN ? -sumOf(this.#counts(key)) : countOf(this.#counts(key), key);
    return exactSum(Array.from(this.#keys(), termOf));
  }

  /** Returns how much a replica may take or give. Only that replica's own copy knows the exact amount. */
  rights(replica: number): number {
    let rights = sumOf(this.#counts(replica)) - countOf(this.#counts(TAKEN), replica);
    for (const key of this.#keys()) {
      if (key !== TAKEN && key !== replica) rights -= countOf(this.#counts(key), replica);
    }
    return rights;
  }

  /** Adds to the stock, and gives this replica the rights to the new part. Returns the delta. */
  add(replica: number, amount: number): State {
    return this.#count(replica, replica, amount);
  }

  /** Takes from this replica's part of the stock. Returns the delta, or `too-few-rights`. */
  take(replica: number, amount: number = 1): Decision<State, 'too-few-rights'> {
    return this.#spend(replica, TAKEN, amount);
  }

  /**
   * Gives rights to the replica `to`, which has them once it joins the delta. Returns the delta, or `too-few-rights`.
   */
  give(replica: number, to: number, amount: number): Decision<State, 'too-few-rights'> {
    if (!Number.isSafeInteger(to) || to < 1 || to === replica) throw new InvalidInputError(`to ${to}`);
    return this.#spend(replica, to, amount);
  }

  #spend(replica: number, key: number, amount: number): Decision<State, 'too-few-rights'> {
    const rights = this.rights(replica);
    if (amount > rights) return rejected('too-few-rights', `${rights} of ${amount}`);
    return done(this.#count(replica, key, amount));
  }

  #count(replica: number, key: number, amount: number): State {
    if (!(amount > 0)) throw new InvalidInputError(`an amount of ${amount}`);
    return countOn(this.#counts(key), replica, amount);
  }

  #keys(): Iterable<number> {
    return branchOf(this.place.store).keys() as Iterable<number>;
  }

  #counts(key: number): StateLocation {
    return new Under(this.place, key);
  }
}
