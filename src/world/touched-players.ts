// Records whose rows have changed lately, so that gateways run only those players' watched queries again.
//
// `$touched` of `holdings` and `parties` asks it. Each copy of a log keeps its own record, and saves nothing of it.
// 1. It may report a change too late in the log, or one too many. It never leaves one out.
// 2. It starts with the first question, and stops when the questions stop. So an unwatched log pays nothing.
import { type TouchedResult, TOUCHED_MAX } from '../wire/clients/live-queries.ts';
import type { AnyRow } from './tables/row-form.ts';
import type { UndoLog } from './tables/undo-log.ts';

/** After this many changed rows without a question, nobody watches any more. */
const UNASKED_ROWS_MAX = 65_536;

export interface WatchedRows {
  readonly undoLog: UndoLog;
  /** Any result may change when this is another object. */
  readonly rules: object;
  /** Returns the players whom a row concerns. Values that aren't numbers are ignored. */
  playersOf(row: AnyRow, table: string): readonly unknown[];
}

const records = new WeakMap<UndoLog, TouchedPlayers>();

/** Returns the players whose rows have changed after the entry `after`. `order` is the last applied entry. */
export function touchedAfter(source: WatchedRows, after: number, order: number): TouchedResult {
  const known = records.get(source.undoLog);
  const record = known?.isRecording(source) === true ? known : new TouchedPlayers(source, order);
  records.set(source.undoLog, record);
  return record.after(after, order);
}

class TouchedPlayers {
  readonly #source: WatchedRows;
  /** These players' rows have changed since the last question. */
  readonly #fresh = new Set<number>();
  /** Holds each player's last change, the oldest first. */
  readonly #orders = new Map<number, number>();
  #knownAfter: number;
  #unaskedRows = 0;

  constructor(source: WatchedRows, order: number) {
    this.#source = source;
    this.#knownAfter = order;
    source.undoLog.onKeptRow = (row, table) => this.#note(row, table);
  }

  isRecording({ rules, undoLog }: WatchedRows): boolean {
    return rules === this.#source.rules && undoLog.onKeptRow !== undefined;
  }

  after(after: number, order: number): TouchedResult {
    for (const player of this.#fresh) {
      this.#orders.delete(player);
      this.#orders.set(player, order);
    }
    this.#fresh.clear();
    this.#unaskedRows = 0;
    const players: { player: number; order: number }[] = [];
    for (const [player, changed] of this.#orders) {
      if (this.#orders.size > TOUCHED_MAX) {
        this.#orders.delete(player);
        this.#knownAfter = changed;
      } else if (changed > after) players.push({ player, order: changed });
    }
    return { knownAfter: this.#knownAfter, players };
  }

  #note(row: AnyRow, table: string): void {
    for (const player of this.#source.playersOf(row, table)) if (typeof player === 'number') this.#fresh.add(player);
    if (++this.#unaskedRows > UNASKED_ROWS_MAX) this.#source.undoLog.onKeptRow = undefined;
  }
}
