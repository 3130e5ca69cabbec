// The undo log: what the entry under way has changed, of all tables that can change together.
//
// Tables note each change here before they make it. Whoever applies entries ends each one: `commit` keeps its changes,
// `undo` takes them back. Nothing has to be done when an entry begins.
// 1. After `undo` all tables are what they were after the last `commit`, the order of their rows included.
// 2. An exception within a table's own work, as when the stack is full, can be undone, too. Until then the table refuses
//    every other change, so that nobody builds on a half-made one.
import { InvalidInputError, invariant } from '../../base/errors.ts';
import { type Changed, ChangedRows, type FollowedTable, NO_CHANGES } from './changed-rows.ts';
import type { AnyRow } from './row-form.ts';
import type { Value } from './slots.ts';

export type { Changed, FollowedTable };

/** How a change is undone: the former row, or one of these. */
export const INSERTED: unique symbol = Symbol('inserted');
export const DELETED: unique symbol = Symbol('deleted');

/** A table, as the record of watched changes needs it. */
export interface KeptTable {
  readonly name: string;
  rowIn(slot: number): object;
  /** Returns the values under which the key or an index finds the row. */
  valuesOf(row: object, index: string): readonly Value[];
}

/** What can be undone: a table, or anything else that notes what it was before it changes. */
export interface Undoable {
  /** Makes it what it was: `slot` and `before` are those of `begin`. */
  undo(slot: number, before: unknown): void;
  /** The change is for good. Called for deleted rows alone. */
  release?(slot: number): void;
  /** Instead of `undo` after an interrupted change, where that could not work: puts back the row alone. */
  putBack?(slot: number, before: unknown): void;
  /** Called after all `putBack`: makes everything anew that follows from the rows. */
  rebuild?(): void;
  /** Of what `take` returns. */
  readonly followed?: FollowedTable;
  /** Only a table has it. A deleted row stays in its slot until `release`. */
  readonly rowIn?: (slot: number) => object;
  /** The table whose row changes or moves. */
  readonly table?: KeptTable;
}

/** A row that the entry under way has written. `before` is absent for a new row, and `after` for a deleted one. */
export interface WrittenRow {
  readonly table: string;
  readonly key: Value;
  readonly before: AnyRow | undefined;
  readonly after: AnyRow | undefined;
}

/** Of each change: the table, the slot, what was there before, and whether it is followed. */
const STRIDE = 4;
/** This stands in place of "followed" if the row only comes from another log, or goes to one. */
const MOVED = null;
/** Of one entry, which every copy applies at once and everybody waits for: some 0.2 seconds. */
export const CHANGES_MAX = 100_000;
/** A longer list of changes isn't kept for the next entry. */
const KEPT_MAX = 4_096;
/** A longer list is cleared when its entry ends. */
const UNCLEARED_MAX = 256;

export class UndoLog {
  /** Called before a change while the log is empty. The rollback scope learns from it which states an entry touches. */
  onFirstChange: (() => void) | undefined = undefined;
  /** `commit` calls it with each changed row, both as it was and as it is. */
  onKeptRow: ((row: AnyRow, table: string) => void) | undefined = undefined;
  /** `commit` calls it for each change of a table. `before` is absent if a row comes, goes or moves in the order. */
  onKeptChange: ((table: KeptTable, slot: number, before: object | undefined) => void) | undefined = undefined;
  #changes: unknown[] = new Array(256).fill(undefined);
  #count = 0;
  #commits = 0;
  #isTorn = false;
  #isMoving = false;
  /** This is `undefined` until `follow`. */
  #followed: ChangedRows | undefined;

  /** From now on `take` returns the rows that have changed. */
  follow(): void {
    this.#followed ??= new ChangedRows();
  }

  /**
   * Called before each change, and `end` after it. An exception between the two interrupts a change. `isFollowed`: `take`
   * returns the row.
   */
  begin(changed: Undoable, slot: number, before: unknown, isFollowed: boolean = false): void {
    if (this.#isTorn) throw new InvalidInputError('a change was interrupted: no other can be made before it is undone');
    const changes = this.#changes;
    const at = this.#count;
    if (at === 0) this.onFirstChange?.();
    if (at >= CHANGES_MAX * STRIDE) throw tooMany();
    changes[at] = changed;
    changes[at + 1] = slot;
    changes[at + 2] = before;
    changes[at + 3] = this.#isMoving ? MOVED : isFollowed;
    this.#count = at + STRIDE;
    this.#isTorn = true;
  }

  end(): void {
    this.#isTorn = false;
  }

  /** Runs work that only moves rows between logs. Neither `take` nor `changed` reports it. */
  moving<Result>(work: () => Result): Result {
    this.#isMoving = true;
    try {
      return work();
    } finally {
      this.#isMoving = false;
    }
  }

  /** Has `take` return the row as if it had changed. */
  touch(table: FollowedTable, key: Value): void {
    this.#followed?.add(table, key);
  }

  /** Counts the changes of the entry under way. */
  get size(): number {
    return this.#count / STRIDE;
  }

  /** How many entries have changed something. */
  get commits(): number {
    return this.#commits;
  }

  /** Keeps all changes. */
  commit(): void {
    if (this.#count === 0 && !this.#isTorn) return;
    invariant(!this.#isTorn, 'an interrupted change is undone');
    const changes = this.#changes;
    const followed = this.#followed;
    const count = this.#count;
    this.#commits += 1;
    if (this.onKeptRow !== undefined) this.#reportRows(this.onKeptRow);
    if (this.onKeptChange !== undefined) this.#reportChanges(this.onKeptChange);
    for (let at = 0; at < count; at += STRIDE) {
      const changed = changes[at] as Undoable;
      const slot = changes[at + 1] as number;
      if (followed !== undefined && changes[at + 3] === true) {
        const table = changed.followed as FollowedTable;
        followed.add(table, table.keyAt(slot));
      }
      if (changes[at + 2] !== DELETED) continue;
      if (changes[at + 3] === MOVED) followed?.leaves(changed.followed as FollowedTable, slot, changed.rowIn?.(slot));
      changed.release?.(slot);
    }
    this.#keepFirst(0);
  }

  /** The rows that the entry under way has changed, each once, as they are now. `withMoved` adds those that came or left. */
  changed(withMoved = false): readonly Changed[] {
    if (this.#count === 0) return NO_CHANGES;
    const changed = new Map<FollowedTable, Map<Value, Changed>>();
    for (let at = 0; at < this.#count; at += STRIDE) {
      const table = (this.#changes[at] as Undoable).followed;
      if (table === undefined || (this.#changes[at + 3] === MOVED && !withMoved)) continue;
      const key = table.keyAt(this.#changes[at + 1] as number);
      const rows = changed.get(table) ?? new Map<Value, Changed>();
      changed.set(table, rows.set(key, { table: table.name, key, row: table.get(key) }));
    }
    return [...changed.values()].flatMap((rows) => [...rows.values()]);
  }

  /** Returns the rows of a table that the entry under way has replaced, as they were before each change. */
  replacedIn(table: string): readonly AnyRow[] {
    const rows: AnyRow[] = [];
    for (let at = 0; at < this.#count; at += STRIDE) {
      const [{ followed }, before] = [this.#changes[at] as Undoable, this.#changes[at + 2]];
      if (followed?.name === table && before !== INSERTED && before !== DELETED) rows.push(before as AnyRow);
    }
    return rows;
  }

  /** Returns the rows that the entry under way has deleted from a table, as they were. */
  deletedFrom(table: string): readonly AnyRow[] {
    const rows: AnyRow[] = [];
    for (let at = 0; at < this.#count; at += STRIDE) {
      const { followed, rowIn } = this.#changes[at] as Undoable;
      if (this.#changes[at + 2] === DELETED && followed?.name === table && rowIn !== undefined)
        rows.push(rowIn(this.#changes[at + 1] as number) as AnyRow);
    }
    return rows;
  }

  /** Counts the changes since `mark` returned `from`. */
  sizeSince(from: number): number {
    return (this.#count - from) / STRIDE;
  }

  /** Returns each row that was written since `mark` returned `from`, once, in the order of their first changes. */
  writtenSince(from: number): readonly WrittenRow[] {
    const [written, seen] = [new Array<WrittenRow>(), new Map<FollowedTable, Set<Value>>()];
    for (let at = from; at < this.#count; at += STRIDE) {
      const { followed, rowIn } = this.#changes[at] as Undoable;
      if (followed === undefined || rowIn === undefined) continue;
      const [slot, was] = [this.#changes[at + 1] as number, this.#changes[at + 2]];
      const [key, keys] = [followed.keyAt(slot), seen.get(followed) ?? new Set<Value>()];
      if (keys.has(key)) continue;
      seen.set(followed, keys.add(key));
      const before = (was === INSERTED ? undefined : was === DELETED ? rowIn(slot) : was) as AnyRow | undefined;
      written.push({ table: followed.name, key, before, after: followed.get(key) as AnyRow | undefined });
    }
    return written;
  }

  /** This moment, for `undo`. It is one of the entry under way. */
  mark(): number {
    return this.#count;
  }

  /** Takes back all changes since the last `commit`, or since `mark` returned `to`. */
  undo(to: number = 0): void {
    if (this.#isTorn) return this.#mend(to);
    for (let at = this.#count - STRIDE; at >= to; at -= STRIDE) {
      (this.#changes[at] as Undoable).undo(this.#changes[at + 1] as number, this.#changes[at + 2]);
    }
    this.#keepFirst(to);
  }

  /** Whether a change was interrupted, and has to be undone. */
  get isTorn(): boolean {
    return this.#isTorn;
  }

  /** Whether `take` would return anything. */
  get hasFollowed(): boolean {
    return this.#followed?.isEmpty === false;
  }

  /**
   * Each row that has changed since the last call, once, in the order of their latest changes. `tables`: of these alone, by
   * name; those of others wait for their own call.
   */
  take(tables?: ReadonlySet<string>): readonly Changed[] {
    return this.#followed?.take(tables) ?? NO_CHANGES;
  }

  #reportRows(report: (row: AnyRow, table: string) => void): void {
    for (let at = 0; at < this.#count; at += STRIDE) {
      const { followed, rowIn } = this.#changes[at] as Undoable;
      if (followed === undefined || rowIn === undefined) continue;
      const before = this.#changes[at + 2];
      if (before !== INSERTED && before !== DELETED) report(before as AnyRow, followed.name);
      report(rowIn(this.#changes[at + 1] as number) as AnyRow, followed.name);
    }
  }

  #reportChanges(report: NonNullable<UndoLog['onKeptChange']>): void {
    for (let at = 0; at < this.#count; at += STRIDE) {
      const { table, rowIn } = this.#changes[at] as Undoable;
      const before = this.#changes[at + 2];
      const isUpdate = rowIn !== undefined && before !== INSERTED && before !== DELETED;
      if (table !== undefined)
        report(table, this.#changes[at + 1] as number, isUpdate ? (before as object) : undefined);
    }
  }

  #mend(to: number): void {
    const mended = new Set<Undoable>();
    for (let at = this.#count - STRIDE; at >= to; at -= STRIDE) {
      const changed = this.#changes[at] as Undoable;
      const [slot, before] = [this.#changes[at + 1] as number, this.#changes[at + 2]];
      if (changed.putBack === undefined) changed.undo(slot, before);
      else changed.putBack(slot, before);
      mended.add(changed);
    }
    for (const changed of mended) changed.rebuild?.();
    this.#isTorn = false;
    this.#keepFirst(to);
  }

  #keepFirst(count: number): void {
    // A layer's rows take kilobytes each, so hundreds of replaced ones would keep megabytes.
    if (count === 0 && this.#count > UNCLEARED_MAX) this.#changes.fill(undefined);
    this.#count = count;
    // Each keeps alive what an entry replaced: harmless for a few, not for a million.
    if (count === 0 && this.#changes.length > KEPT_MAX) this.#changes = new Array(256).fill(undefined);
  }
}

function tooMany(): InvalidInputError {
  return new InvalidInputError(
    `one call can change ${CHANGES_MAX} rows, because everybody waits for it: change some at a time, and the rest in later calls`,
  );
}
