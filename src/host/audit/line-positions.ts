// Says how far a node has passed each log's lines to its audit files, and watches that after a crash.
//
// `write-request.ts` reports the positions to readers. `run-node.ts` watches, because a crash loses lines in memory.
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

/** Finds out whether a node has replayed each entry that it had at its start, or has dropped it. */
export class ReplayWatch {
  #isReplayed: boolean;
  #hasEnded = false;
  #look = (): void => {};

  /** A node that has lost no lines needs no replay. */
  constructor({ isNeeded }: { readonly isNeeded: boolean }) {
    this.#isReplayed = !isNeeded;
  }

  /** Call it once all logs are open. It polls, because a region's copy names no position during a later failover. */
  async begin(status: () => LogStatuses, clock: Clock): Promise<void> {
    if (this.isOver()) return;
    const ends = new Map(positionsIn(status()).map(({ log, last }) => [log, last]));
    const isReplayed = ({ log, written, last }: LinePosition): boolean => written >= Math.min(last, ends.get(log) ?? 0);
    this.#look = () => void (this.#isReplayed ||= positionsIn(status()).every(isReplayed));
    while (!this.isOver()) await pauseFor(clock, POLL_MS);
  }

  /** Returns whether the replay is done. Call it before the logs close, because a closed log has no status. */
  end(): boolean {
    this.#look();
    this.#hasEnded = true;
    return this.#isReplayed;
  }

  /** Whether the replay is done, or the watch has ended. */
  isOver(): boolean {
    if (!this.#hasEnded) this.#look();
    return this.#isReplayed || this.#hasEnded;
  }
}
