// Says how far a node has passed each log's lines to its audit files, and waits for that after a crash.
//
// `write-request.ts` reports the positions to readers. `cli/node.ts` waits, because a crash loses the lines in memory.
import { pauseFor } from '../../runtime/in-pieces.ts';
import type { Clock } from '../../runtime/ports.ts';
import { auditedUpTo } from '../../services/history/history-keeper.ts';
import type { NodeStatus } from '../../wire/status/status.ts';

const POLL_MS = 250;

type LogStatuses = Pick<NodeStatus, 'groups' | 'copies'>;

export interface LinePosition {
  readonly log: string;
  /** The node has passed all lines up to here to its files. They may still wait in memory. */
  readonly written: number;
  /** The position of the copy's last entry, committed or not. */
  readonly last: number;
  /** It's false if the copy may lack what it acknowledged. */
  readonly isComplete: boolean;
}

export function positionsIn({ groups, copies }: LogStatuses): readonly LinePosition[] {
  return [
    ...groups.map(({ group, role, applied, last }) => ({
      log: group,
      written: applied,
      last,
      isComplete: role !== 'healing' && role !== 'learner',
    })),
    // A region may answer a call that only its primary has.
    ...copies.map((copy) => ({
      log: copy.region,
      written: auditedUpTo(copy),
      last: copy.last,
      isComplete: copy.isServing,
    })),
  ];
}

/** Resolves once the node has replayed each entry that it has now, or has dropped it. */
export async function waitForReplay(status: () => LogStatuses, clock: Clock): Promise<void> {
  const ends = new Map(positionsIn(status()).map(({ log, last }) => [log, last]));
  const isReplayed = ({ log, written, last }: LinePosition): boolean => written >= Math.min(last, ends.get(log) ?? 0);
  while (!positionsIn(status()).every(isReplayed)) await pauseFor(clock, POLL_MS);
}
