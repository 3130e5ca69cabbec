// Finds out whether a rule has read a change that a refusal may still take back.
//
// Otherwise a player could order a stall that they can't pay, and a friend could empty it before the refusal comes.
import { distanceMm, type LatLon } from '../../base/earth.ts';
import { placeAt } from '../../wire/spot.ts';
import type { Value } from '../../world/tables/slots.ts';
import type { Table } from '../../world/tables/table.ts';
import { reading, type ReadWatch } from '../core/read-watch.ts';
import type { Row } from '../core/rows.ts';
import type { TileWrite } from '../layers/tile-writes.ts';
import { nameOfSubject, type Use } from './changes.ts';
import type { PendingRows } from './pending-rows.ts';

export class UnsettledReads implements ReadWatch {
  readonly #lockers: readonly PendingRows[];
  readonly #nowMs: number;
  /** Most tables have no locks, so their rows need no name. */
  readonly #byTable = new Map<string, readonly Use[]>();
  /** Lets a rule that reads a row twice get the same object. */
  readonly #given = new Map<Row, Row>();
  /** Has the changed columns that the rule has read, by their row. */
  readonly #columns = new Map<string, Set<string>>();
  #hasRead = false;

  constructor(lockers: readonly PendingRows[], nowMs: number) {
    this.#lockers = lockers;
    this.#nowMs = nowMs;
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
  mustWait(writes: readonly Use[]): boolean {
    const isWritten = (row: string, column: string): boolean =>
      writes.some(({ subject, columns = {} }) => subject === row && Object.hasOwn(columns, column));
    const hasUnwritten = ([row, read]: [string, Set<string>]) => read.values().some((name) => !isWritten(row, name));
    return this.#hasRead || this.#columns.entries().some(hasUnwritten);
  }

  finds(table: Table<Row>, key: Value): void {
    this.#hasRead ||= this.#usesOf(table, key).some(isWholeRow);
  }

  startsAt(table: Table<Row>, key: Value, column: string): void {
    this.#hasRead ||= this.#usesOf(table, key).some((use) => hasChanged(use, column));
  }

  findsTile(layer: string, at: TileWrite['at']): void {
    this.#hasRead ||= this.#lockers.some((each) => each.usesOf(nameOfSubject(layer, at)).length > 0);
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
    this.#hasRead ||= this.#usesIn(name).some(isFound);
  }

  looksAround({ name }: Table<Row>, middle: LatLon, metres: number): void {
    this.#hasRead ||= this.#usesIn(name).some(({ places = [] }) =>
      places.some((place) => distanceMm(middle, placeAt(place, this.#nowMs)) <= metres * 1_000),
    );
  }

  gives(table: Table<Row>, row: Row): Row {
    const uses = this.#usesOf(table, table.keyOf(row));
    if (uses.length === 0) return row;
    this.#hasRead ||= uses.some(isWholeRow);
    if (!this.#given.has(row)) this.#given.set(row, this.#watched(row, uses));
    return this.#given.get(row) as Row;
  }

  #usesIn(table: string): readonly Use[] {
    let uses = this.#byTable.get(table);
    if (uses === undefined) this.#byTable.set(table, (uses = this.#lockers.flatMap((each) => each.usesIn(table))));
    return uses;
  }

  #usesOf({ name }: Table<Row>, key: Value): readonly Use[] {
    const inTable = this.#usesIn(name);
    return inTable.length === 0 ? inTable : this.#lockers.flatMap((each) => each.usesOf(nameOfSubject(name, key)));
  }

  /** Copies the row, with a getter for each changed column. */
  #watched(row: Row, uses: readonly Use[]): Row {
    const fields: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(row);
    const { subject } = uses[0] as Use;
    const read = this.#columns.get(subject) ?? new Set<string>();
    this.#columns.set(subject, read);
    for (const name of Object.keys(row).filter((column) => uses.some((use) => hasChanged(use, column)))) {
      fields[name] = { enumerable: true, get: () => (read.add(name), row[name]) };
      // Such a row exists only because of its counters.
      if (uses.some(({ isTally }) => isTally)) read.add(name);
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
