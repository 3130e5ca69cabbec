// Lets a busy leader send its entries in larger batches to the followers that its commits don't need.
//
// `replication.ts` asks it. `base/spare-batches.ts` times the batches.
// 1. A follower is spare if the last commit was made without it. It gets at most one batch in each `spareEveryMs`.
//    A batch that doesn't fit the pipeline goes on as answers arrive, so a follower can always catch up.
// 2. If a needed follower fails, a commit waits at most that long. Its substitute then stops being spare.
// 3. The first successor is never spare, so its log lets it win the next election.
// 4. Reads ask no spare follower, unless they still wait at the next heartbeat.
// Only messages are delayed, which Raft tolerates. Source: "thrifty" quorums in Moraru et al., EPaxos (SOSP 2013).
import type { NodeId } from '../../base/id.ts';
import type { Progress } from './progress.ts';
import type { RaftState } from './state.ts';

/** Call it after each commit. */
export function findSpares(s: RaftState): void {
  if (s.options.spareEveryMs === undefined) return;
  const { incoming } = s.membership;
  const first = successorsOf(s.self, incoming)[0];
  for (const [node, progress] of s.progress) {
    progress.isSpare = progress.match < s.commit && node !== first && incoming.includes(node);
  }
}

/** Returns when the member gets its next entries. It's `Infinity` while it has all, or can take no more. */
export function appendDueMs(s: RaftState, progress: Progress): number {
  if (!progress.canSend || progress.next > s.log.lastIndex) return Number.POSITIVE_INFINITY;
  const { spareEveryMs } = s.options;
  const mayWait = progress.isSpare && !progress.isCutShort && s.transfer === undefined;
  if (spareEveryMs === undefined || !mayWait) return Number.NEGATIVE_INFINITY;
  return s.spareBatches.dueMs(progress.appendedMs, spareEveryMs, s.nowMs);
}

/** Returns when the next batch for a spare follower is due. */
export function sparesDueMs(s: RaftState): number {
  let earliestMs = Number.POSITIVE_INFINITY;
  for (const progress of s.progress.values()) {
    const dueMs = appendDueMs(s, progress);
    if (dueMs > s.nowMs) earliestMs = Math.min(earliestMs, dueMs);
  }
  return earliestMs;
}

/** Returns the other voters in the order in which they campaign. The one whose ID follows the leader's goes first. */
export function successorsOf(leader: NodeId, voters: readonly NodeId[]): readonly NodeId[] {
  const sorted = voters.toSorted((a, b) => a - b);
  return [...sorted.filter((node) => node > leader), ...sorted.filter((node) => node < leader)];
}
