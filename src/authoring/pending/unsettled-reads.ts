// Finds out whether a rule has read or overwritten a change that a refusal may still take back.
//
// Otherwise a player could order a stall that they can't pay, and a friend could empty it before the refusal comes.
import { distanceMm, type LatLon } from '../../base/earth.ts';
import { placeAt } from '../../wire/spot.ts';
import type { Value } from '../../world/tables/slots.ts';
import type { Table } from '../../world/tables/table.ts';
import { reading, type ReadWatch } from '../core/read-watch.ts';
import type { Row } from '../core/rows.ts';
import type { TileWrite } from '../layers/tile-writes.ts';
import { mustWait, nameOfSubject, type Use } from './changes.ts';
import type { LockedUse, PendingRows } from './pending-rows.ts';

/** A rule must wait for this lock. `by` names the row, tile or bag that the rule has used, or the table of its search. */
export interface Obstacle {
  readonly lock: LockedUse;
  readonly by: string;
}

export class UnsettledReads implements ReadWatch {
  readonly #lockers: readonly PendingRows[];
  readonly #nowMs: number;
  readonly #hears: string | undefined;
  /** Most tables have no locks, so their rows need no name. */
  readonly #byTable = new Map<string, readonly LockedUse[]>();
  /** Lets a rule that reads a row twice get the same object. */
  readonly #given = new Map<Row, Row>();
  /** Has the changed columns that the rule has read, by their row. */
  readonly #columns = new Map<string, Map<string, LockedUse>>();
  /** Has one lock for each `by`. */
  readonly #met = new Map<string, LockedUse>();

  /** A report passes the record that it `hears` of. */
  constructor(lockers: readonly PendingRows[], nowMs: number, hears?: string) {
    this.#lockers = lockers;
    this.#nowMs = nowMs;
    this.#hears = hears;
  }

  during<Result>(rule: () => Result): Result {
    const outer = reading.watch;
    reading.watch = this;
    try {
      return rule();
    } finally {
      reading.watch = outer;
    }
  }

  /** `writes` are the rule's own. For their columns the locks decide, so that counters still add up without waiting. */
  obstacles(writes: readonly Use[]): readonly Obstacle[] {
    const isWritten = (row: string, column: string): boolean =>
      writes.some(({ subject, columns = {} }) => subject === row && Object.hasOwn(columns, column));
    for (const [row, read] of this.#columns)
      for (const [column, lock] of read) if (!isWritten(row, column)) this.#met.set(row, lock);
    for (const use of writes) this.#meet(this.#locksOn(use.subject).find((first) => mustWait(use, first)));
    return Array.from(this.#met, ([by, lock]) => ({ by, lock }));
  }

  finds(table: Table<Row>, key: Value): void {
    this.#meet(this.#usesOf(table, key).find(isWholeRow));
  }

  startsAt(table: Table<Row>, key: Value, column: string): void {
    this.#meet(this.#usesOf(table, key).find((use) => hasChanged(use, column)));
  }

  findsTile(layer: string, at: TileWrite['at']): void {
    this.#meet(this.#locksOn(nameOfSubject(layer, at))[0]);
  }

  searches({ name, plan }: Table<Row>, index?: string, value?: unknown): void {
    const isFound = (use: Use): boolean => {
      const isNewOrGone = isWholeRow(use) || use.isTally === true;
      if (index === undefined) return isNewOrGone;
      // Any column may decide a computed index.
      if (!Object.hasOwn(plan.columns, index))
        return isNewOrGone || (plan.compound?.get(index)?.some((column) => hasChanged(use, column)) ?? true);
      const mayMatch = (each: unknown): boolean => value === undefined || each === value || Array.isArray(each);
      return (isNewOrGone || hasChanged(use, index)) && (use.found?.[index]?.some(mayMatch) ?? true);
    };
    if (!this.#met.has(name)) this.#meet(this.#usesIn(name).find(isFound), name);
  }

  looksAround({ name }: Table<Row>, middle: LatLon, metres: number): void {
    const isNear = ({ places = [] }: Use): boolean =>
      places.some((place) => distanceMm(middle, placeAt(place, this.#nowMs)) <= metres * 1_000);
    if (!this.#met.has(name)) this.#meet(this.#usesIn(name).find(isNear), name);
  }

  gives(table: Table<Row>, row: Row): Row {
    const uses = this.#usesOf(table, table.keyOf(row));
    if (uses.length === 0) return row;
    this.#meet(uses.find(isWholeRow));
    if (!this.#given.has(row)) this.#given.set(row, this.#watched(row, uses));
    return this.#given.get(row) as Row;
  }

  #meet(lock: LockedUse | undefined, table?: string): void {
    if (lock !== undefined) this.#met.set(table ?? lock.subject, lock);
  }

  #heeded(locks: readonly LockedUse[]): readonly LockedUse[] {
    const hears = this.#hears;
    return hears === undefined ? locks : locks.filter(({ record, isAside }) => record !== hears && !isAside);
  }

  #locksOn(subject: string): readonly LockedUse[] {
    return this.#heeded(this.#lockers.flatMap((each) => each.usesOf(subject)));
  }

  #usesIn(table: string): readonly LockedUse[] {
    let uses = this.#byTable.get(table);
    if (uses === undefined)
      this.#byTable.set(table, (uses = this.#heeded(this.#lockers.flatMap((each) => each.usesIn(table)))));
    return uses;
  }

  #usesOf({ name }: Table<Row>, key: Value): readonly LockedUse[] {
    const inTable = this.#usesIn(name);
    return inTable.length === 0 ? inTable : this.#locksOn(nameOfSubject(name, key));
  }

  /** Copies the row, with a getter for each changed column. */
  #watched(row: Row, uses: readonly LockedUse[]): Row {
    const fields: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(row);
    const { subject } = uses[0] as Use;
    const read = this.#columns.get(subject) ?? new Map<string, LockedUse>();
    this.#columns.set(subject, read);
    for (const name of Object.keys(row)) {
      const lock = uses.find((use) => hasChanged(use, name));
      if (lock === undefined) continue;
      fields[name] = { enumerable: true, get: () => (read.set(name, lock), row[name]) };
      // Such a row exists only because of its counters.
      if (uses.some(({ isTally }) => isTally)) read.set(name, lock);
    }
    return Object.create(Object.getPrototypeOf(row) as object | null, fields) as Row;
  }
}

function hasChanged({ columns }: Use, column: string): boolean {
  return columns === undefined || Object.hasOwn(columns, column);
}

function isWholeRow({ columns }: Use): boolean {
  return columns === undefined;
}
