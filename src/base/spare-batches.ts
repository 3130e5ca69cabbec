// Times the batches of entries for copies that a log's commits don't need.
//
// Groups (`raft/spare-followers.ts`) and regions (`primary/spare-replicas.ts`) use it. Each batch wakes a copy and syncs
// its disk, which costs more than the entries do. A late commit may need such a copy after all, so batches then come sooner.
import { nextTickMs } from './ticks.ts';

/** Shipped nodes send a spare copy one batch in this time. */
export const SPARE_EVERY_MS = 100;
/** A commit is late after this time. While it is, a spare copy gets one batch in this time. */
export const LATE_COMMIT_MS = 25;

export class SpareBatches {
  #committed = 0;
  #waitsSinceMs = Number.POSITIVE_INFINITY;

  /** Call it before each sending. It needs no timer, because new entries and heartbeats wake a leader anyway. */
  note(committed: number, last: number, nowMs: number): void {
    if (committed !== this.#committed || committed >= last) this.#waitsSinceMs = Number.POSITIVE_INFINITY;
    if (committed < last) this.#waitsSinceMs = Math.min(this.#waitsSinceMs, nowMs);
    this.#committed = committed;
  }

  /** Returns when the next batch is due for a copy that got its last one at `sentMs`. */
  dueMs(sentMs: number, everyMs: number, nowMs: number): number {
    const isLate = nowMs - this.#waitsSinceMs >= LATE_COMMIT_MS;
    return nextTickMs(sentMs, isLate ? Math.min(everyMs, LATE_COMMIT_MS) : everyMs);
  }
}
