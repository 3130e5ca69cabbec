// Finds out whether a command has read a change that a refusal may still take back.
//
// Otherwise a player could order a licence that they can't pay, and claim its prize before the refusal comes.
// Only the player's own changes count. If all did, one player could hold up their neighbours with refused commands.
import { isSameValue } from '../../wire/staff/row-search.ts';
import type { Value } from '../../world/tables/slots.ts';
import type { Table } from '../../world/tables/table.ts';
import { reading, type ReadWatch } from '../core/read-watch.ts';
import type { Row } from '../core/rows.ts';
import type { TileWrite } from '../layers/tile-writes.ts';
import { type Change, nameOfSubject, subjectOf, type Use } from './changes.ts';

export class UnsettledReads implements ReadWatch {
  readonly #changes: readonly Change[];
  readonly #bySubject: ReadonlyMap<string, readonly Change[]>;
  /** Lets a rule that reads a row twice get the same object. */
  readonly #given = new Map<Row, Row>();
  /** Has the changed columns that the rule has read, by their row. */
  readonly #columns = new Map<string, Set<string>>();
  #hasRead = false;

  constructor(changes: readonly Change[]) {
    this.#changes = changes;
    this.#bySubject = Map.groupBy(changes, (change) => subjectOf(change));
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

  finds({ name }: Table<Row>, key: Value): void {
    this.#hasRead ||= this.#bySubject.get(nameOfSubject(name, key))?.some(isWholeRow) === true;
  }

  findsTile(layer: string, at: TileWrite['at']): void {
    this.#hasRead ||= this.#bySubject.has(nameOfSubject(layer, at));
  }

  searches({ name, plan }: Table<Row>, index?: string, value?: unknown): void {
    const isFound = (change: Change): boolean => {
      const former = isTally(change) ? null : change.before;
      if (index === undefined) return former === null || change.after === null;
      // Any column may decide a compound or computed index.
      if (!Object.hasOwn(plan.columns, index)) return true;
      const [before, after] = [former?.[index], change.after?.[index]];
      const mayMatch = (each: unknown): boolean => value === undefined || each === value || Array.isArray(each);
      return !isSameValue(before, after) && (mayMatch(before) || mayMatch(after));
    };
    this.#hasRead ||= this.#changes.some((change) => `${change.feature}.${change.part}` === name && isFound(change));
  }

  gives(table: Table<Row>, row: Row): Row {
    const subject = nameOfSubject(table.name, table.keyOf(row));
    const changes = this.#bySubject.get(subject);
    if (changes === undefined) return row;
    this.#hasRead ||= changes.some(isWholeRow);
    if (!this.#given.has(row)) this.#given.set(row, this.#watched(subject, row, changes));
    return this.#given.get(row) as Row;
  }

  /** Copies the row, with a getter for each changed column. */
  #watched(subject: string, row: Row, changes: readonly Change[]): Row {
    const fields: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(row);
    const read = this.#columns.get(subject) ?? new Set<string>();
    this.#columns.set(subject, read);
    const isChanged = (name: string) =>
      changes.some(({ before, after }) => !isSameValue(before?.[name], after?.[name]));
    for (const name of Object.keys(row).filter(isChanged)) {
      fields[name] = { enumerable: true, get: () => (read.add(name), row[name]) };
      // Such a row exists only because of its counters.
      if (changes.some(isTally)) read.add(name);
    }
    return Object.create(Object.getPrototypeOf(row) as object | null, fields) as Row;
  }
}

function isTally(change: Change): boolean {
  return change.kind === 'row' && change.isTally === true;
}

function isWholeRow({ before, after }: Change): boolean {
  return before === null || after === null;
}
