// Lets a busy primary send its entries in larger batches to the replicas that its commits don't need.
//
// `primary.ts` asks it. Only messages are delayed, and a commit still needs a majority of disks.
// 1. A replica is spare if the last commit was made without it. It gets one batch in each `SPARE_EVERY_MS`.
// 2. The first other copy is never spare. It holds each commit, so it's as ready for a promotion as without batches.
// 3. Nothing else waits for a batch: no command at the level `all`, no read at that replica, and no hand-over.
// 4. A batch stays well below the lag that makes a replica unhealthy.
import { SPARE_EVERY_MS } from '../../base/spare-batches.ts';
import type { Progress } from './progress.ts';
import type { CopyState } from './state.ts';

/** A replica whose read has waited for an entry isn't spare for so long. */
export const READER_MS = 2_000;
/** The replica may put off another third, while it applies in bursts. */
const LAG_SHARE: number = 1 / 3;

/** Call it after each commit. */
export function findSpares(s: CopyState): void {
  const first = s.copies.find((node) => node !== s.self);
  for (const [node, progress] of s.progress) {
    const isAwaited = node === first || s.nowMs < progress.readsUntilMs || !s.copies.includes(node);
    progress.isSpare = progress.mode === 'stream' && progress.match < s.committed && !isAwaited;
  }
}

/** Returns when the replica gets its next entries. It's `Infinity` while it has all, or can take no more. */
export function batchDueMs(s: CopyState, progress: Progress): number {
  const unsent = s.durability.index - progress.next + 1;
  if (!progress.canStream || unsent <= 0) return Number.POSITIVE_INFINITY;
  const mayWait =
    progress.isSpare && progress.next > s.neededEverywhere && unsent < s.options.lagEntriesMax * LAG_SHARE;
  return mayWait ? s.spareBatches.dueMs(progress.appendedMs, SPARE_EVERY_MS, s.nowMs) : Number.NEGATIVE_INFINITY;
}

/** Returns when the next batch for a spare replica is due. */
export function sparesDueMs(s: CopyState): number {
  let earliestMs = Number.POSITIVE_INFINITY;
  for (const progress of s.progress.values()) {
    const dueMs = batchDueMs(s, progress);
    if (dueMs > s.nowMs) earliestMs = Math.min(earliestMs, dueMs);
  }
  return earliestMs;
}

/** The log must keep the entries after this one for the next batches, or their replicas would need the whole state. */
export function neededBySpares(s: CopyState): number {
  const spares = s.progress.values().filter(({ isSpare, canStream }) => isSpare && canStream);
  return Math.min(...spares.map(({ next }) => next - 1));
}
