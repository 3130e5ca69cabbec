// Keeps the changes of rules that wait for the economy, and the locks that keep other rules off those rows.
//
// `$orders` and `$replies` each have these tables. Source: `docs/internals/goods.md`.
// 1. A command's record is in its player's partition, and so is the lock on a player's row.
// 2. Any other lock stays in its log. If its thing leaves, the next log gets a copy: see `pending-zoning.ts`.
// 3. A record and its locks last until the outcome, unless a loss has taken that: see `lost-outcomes.ts`.
// 4. The tables take no saved bytes while they're empty.
import type { ORDERS } from '../../wire/economy/orders.ts';
import type { REPLIES } from '../../wire/events/requests.ts';
import { boolean, integer, list, text } from '../../wire/schema.ts';
import { playerTable, type ZonedTable } from '../../world/partitions/table-zoning.ts';
import { createTable } from '../../world/tables/of-tables.ts';
import type { RowOf } from '../../world/tables/plan.ts';
import type { Table } from '../../world/tables/table.ts';
import type { UndoLog } from '../../world/tables/undo-log.ts';
import type { Change, PendingEntry, Use } from './changes.ts';

/** One command can keep this many rows and tiles for its outcome. */
export const PENDING_CHANGES_MAX = 4_096;
/** A log sends a probe this long after a loss, and then as often until one comes through. */
export const PROBE_AFTER_MS = 600_000;
/** Names the record that stands for a loss. Each rule's record has a number in its ID. */
const LOSS = 'loss';
/** A row with this time waits for its outcome. */
const NEVER_MS: number = Number.MAX_SAFE_INTEGER;
const EXPIRED_PER_ENTRY_MAX = 4_096;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const anyText = text(0, 2 ** 30);
const HIDDEN = { told: [], isFrozen: false, ordered: ['dueMs'] } as const;

const recordColumns = {
  id: anyText,
  player: count,
  /** A rule without a caller names a player of its orders here, who can take the record to another zone. */
  carrier: count,
  rule: anyText,
  /** The command has run in this log. */
  log: count,
  /** This many outcomes are still to come. */
  outcomes: count,
  /** An outcome has come, and its report has had to wait. So other reports don't wait for this record. */
  isAside: boolean(),
  /** The command's rows stay with an order that stands alone, and no rule hears of its outcome. */
  isHalfDone: boolean(),
  /** Holds the JSON of a list of `PendingEntry`. */
  changes: anyText,
  /** Has the owner of each lock. */
  owners: list(count, 2 ** 20),
  /** The rule has run at this time. */
  sinceMs: count,
  dueMs: count,
};
export type PendingRecord = RowOf<typeof recordColumns>;
const lockColumns = {
  record: anyText,
  subject: anyText,
  table: anyText,
  player: count,
  /** Holds the JSON of a `Use`, with `sinceMs`. It's empty for a pause. */
  use: anyText,
  /** Reports pass this lock, because its record stands aside. */
  isAside: boolean(),
  /** These logs have the lock too. */
  sharedWith: list(count, 2 ** 20),
  dueMs: count,
};
export type Lock = RowOf<typeof lockColumns>;
const NEW_LOCK = { isAside: false, sharedWith: [] } as const;

/** Says how a waiting rule has used something. */
export interface LockedUse extends Use, Pick<Lock, 'record' | 'isAside'> {
  readonly sinceMs: number;
}

/** Each rule that reads a locked table asks for its uses. */
const parsed = new WeakMap<Lock, LockedUse>();

function useOf(lock: Lock): LockedUse {
  const { use, record, isAside } = lock;
  if (!parsed.has(lock)) parsed.set(lock, Object.assign(JSON.parse(use) as LockedUse, { record, isAside }));
  return parsed.get(lock) as LockedUse;
}

/** Ends a record's locks, or only lets reports pass them. */
export interface Release {
  readonly id: string;
  readonly isAside: boolean;
}

function plansOf(feature: string) {
  // The earlier values may have columns that no player may see.
  const personal = { player: { kind: 'player' }, changes: { kind: 'other', isUnexported: true } } as const;
  const records = { ...HIDDEN, name: `${feature}.pending`, columns: recordColumns, key: 'id', by: ['player'] } as const;
  const locks = { ...HIDDEN, name: `${feature}.locks`, columns: lockColumns } as const;
  return {
    records: { ...records, personal },
    locks: { ...locks, key: ['record', 'subject'], by: ['record', 'subject', 'table', 'player'] },
  } as const;
}

export function pendingTables(feature: string): readonly ZonedTable[] {
  return Object.values(plansOf(feature)).map((plan) => playerTable(plan.name, plan));
}

export function entriesOf({ changes }: PendingRecord): readonly PendingEntry[] {
  return JSON.parse(changes) as readonly PendingEntry[];
}

export function changesIn(record: PendingRecord): readonly Change[] {
  return entriesOf(record).filter((each) => each.kind === 'row' || each.kind === 'tile');
}

/** These features keep pending rows. */
export type Keeping = typeof ORDERS | typeof REPLIES;

export interface WithPending {
  readonly pending: PendingRows;
}

export class PendingRows {
  /** Names the feature that has the tables. */
  readonly feature: Keeping;
  readonly records: Table<PendingRecord, string>;
  readonly tables: readonly Table[];
  readonly #locks: Table<Lock>;

  constructor(feature: Keeping, undoLog: UndoLog) {
    const plans = plansOf(feature);
    this.feature = feature;
    this.records = createTable(plans.records, undoLog);
    this.#locks = createTable(plans.locks, undoLog);
    this.tables = [this.records, this.#locks] as readonly unknown[] as readonly Table[];
  }

  get hasLocks(): boolean {
    return this.#locks.size > 0;
  }

  get dueMs(): number {
    if (this.records.size + this.#locks.size === 0) return Infinity;
    const dueMs = Math.min(...this.tables.map((table) => Number(table.least('dueMs') ?? NEVER_MS)));
    return dueMs === NEVER_MS ? Infinity : dueMs;
  }

  /** Returns how waiting commands have used this row, tile or bag. */
  usesOf(subject: string): readonly LockedUse[] {
    return this.#locks.by('subject', subject).map(useOf);
  }

  /** Returns how waiting commands have used the rows of this table. */
  usesIn(table: string): readonly LockedUse[] {
    return this.#locks.by('table', table).map(useOf);
  }

  /** Notes that the named work must wait until this time. The note travels with `player`. */
  pause(work: string, player: number, dueMs: number): void {
    this.#locks.put({ ...NEW_LOCK, record: work, subject: work, table: '', player, use: '', dueMs });
  }

  pausedUntilMs(work: string): number {
    return this.#locks.by('record', work)[0]?.dueMs ?? 0;
  }

  keep(
    record: Omit<PendingRecord, 'changes' | 'owners' | 'isAside' | 'sinceMs' | 'dueMs'>,
    { changes, uses }: { readonly changes: readonly PendingEntry[]; readonly uses: readonly Use[] },
    nowMs: number,
  ): void {
    const owners = uses.map(({ owner }) => owner);
    this.records.put({
      ...record,
      changes: JSON.stringify(changes),
      owners,
      isAside: false,
      sinceMs: nowMs,
      dueMs: NEVER_MS,
    });
    for (const use of uses) {
      const { subject, table = '', owner: player } = use;
      this.#locks.put({
        ...NEW_LOCK,
        record: record.id,
        subject,
        table,
        player,
        use: JSON.stringify({ ...use, sinceMs: nowMs }),
        dueMs: NEVER_MS,
      });
    }
  }

  /** Releases the record's locks that only this log has, and returns their number. */
  releaseOwn(release: Release): number {
    const own = this.#locks.by('record', release.id).filter(({ sharedWith }) => sharedWith.length === 0);
    for (const lock of own) this.#release(lock, release);
    return own.length;
  }

  /** Releases all locks of the record in this log. Returns the logs that must do the same. */
  releaseAll(release: Release): ReadonlySet<number> {
    const locks = this.#locks.by('record', release.id).filter(({ isAside }) => !isAside || !release.isAside);
    for (const lock of locks) this.#release(lock, release);
    return new Set(locks.flatMap(({ sharedWith }) => sharedWith));
  }

  #release(lock: Lock, { isAside }: Release): void {
    if (isAside) this.#locks.put({ ...lock, isAside });
    else this.#locks.delete(this.#locks.keyOf(lock));
  }

  /** Returns the locks on these things that the log `to` lacks, and notes that it gets them. `undefined` names all. */
  share(to: number, things: ReadonlySet<string> | undefined): readonly Lock[] {
    const isLeaving = (lock: Lock): boolean =>
      things === undefined || useOf(lock).things?.some((each) => things.has(each)) === true;
    const locks = this.#locks
      .by('player', 0)
      .filter((lock) => lock.use !== '' && !lock.sharedWith.includes(to) && isLeaving(lock));
    for (const lock of locks) this.#locks.put({ ...lock, sharedWith: [...lock.sharedWith, to] });
    return locks;
  }

  /** Keeps a lock that another log shares, unless it has come by another way. */
  takeShared(lock: Lock): void {
    if (!this.#locks.has(this.#locks.keyOf(lock))) this.#locks.insert(lock);
  }

  /** Returns the time of the last loss, until a probe has found out which outcomes it took. */
  get lossMs(): number | undefined {
    return this.records.get(LOSS)?.sinceMs;
  }

  /** Keeps a record without changes, which is due until a probe ends it. */
  noteLoss(log: number, nowMs: number): void {
    const named = { id: LOSS, player: 0, carrier: 0, rule: '', log, outcomes: 0, isHalfDone: false };
    this.keep(named, { changes: [], uses: [] }, nowMs);
    this.records.update(LOSS, { dueMs: nowMs + PROBE_AFTER_MS });
  }

  /** Lets the rows from before `upToMs` cause a probe, wherever they go. */
  doubt(upToMs: number, nowMs: number): void {
    for (const [table, row] of this.#rowsUpTo(upToMs))
      if (row.dueMs === NEVER_MS) table.put({ ...row, dueMs: nowMs + PROBE_AFTER_MS });
  }

  /** Deletes the rows from before `upToMs`, because their outcomes are lost. */
  giveUp(upToMs: number): void {
    for (const [table, row] of this.#rowsUpTo(upToMs)) {
      // The outcome has come, and its report still needs the record.
      if (table === this.tables[0] && row.isAside) table.put({ ...row, dueMs: NEVER_MS });
      else table.delete(table.keyOf(row));
    }
  }

  #rowsUpTo(upToMs: number): readonly (readonly [Table, PendingRecord | Lock])[] {
    const [records, locks] = this.tables as readonly [Table, Table];
    const isOld = (lock: Lock): boolean => lock.use !== '' && useOf(lock).sinceMs <= upToMs;
    return [
      ...[...this.records].filter(({ sinceMs }) => sinceMs <= upToMs).map((row) => [records, row] as const),
      ...[...this.#locks].filter(isOld).map((row) => [locks, row] as const),
    ];
  }

  /** Ends the pauses that are due. Returns whether a doubted row is due, which then waits for the next probe. */
  expire(nowMs: number): boolean {
    if (this.dueMs > nowMs) return false;
    let isDoubted = false;
    for (const table of this.tables)
      for (const row of table.inOrder('dueMs', { below: nowMs + 1, max: EXPIRED_PER_ENTRY_MAX })) {
        const isPause = (row as Partial<Lock>).use === '';
        if (isPause) table.delete(table.keyOf(row));
        else table.put({ ...row, dueMs: nowMs + PROBE_AFTER_MS });
        isDoubted ||= !isPause;
      }
    return isDoubted;
  }
}
