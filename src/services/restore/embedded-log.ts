// Turns a log from etcd into one that its members can keep themselves.
//
// The one-time copy calls it with the entries that it has read from etcd.
import { CorruptionError } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import type { Entry, Snapshot } from '../../protocols/raft/messages.ts';
import { Checkpoints } from '../../runtime/checkpoints.ts';
import { decodeBatch } from '../../runtime/external-log.ts';
import { pauseFor } from '../../runtime/in-pieces.ts';
import { Journal } from '../../runtime/journal.ts';
import { MARK_NONE } from '../../runtime/journal-group.ts';
import type { Clock, Disk, LogPage } from '../../runtime/ports.ts';
import { endOfState, type StoredState } from '../../runtime/stored-log.ts';
import { withMembersNamed } from '../groups/named-members.ts';
import type { GroupPlan } from '../topology/topology.ts';

/** One write needs no prepared room, and a copy should stay small. */
const SEGMENT_BYTES: number = 64 * 1024;
const POLL_MS = 10;

/** Tells an operator where the logs of a restored world are, if that world knows an etcd. */
export const LOGS_ARE_EMBEDDED: string =
  "All logs of this world are embedded, so it doesn't touch the old world's keys in etcd. " +
  'To move one there, run `bluemarble world move-log GROUP etcd`.';

/** Holds the entries that an external log still has. The service's quota limits their size. */
export class ExternalTail {
  readonly #read: (after: number) => Promise<LogPage>;
  #entries: Entry[] = [];
  #last = 0;

  constructor(read: (after: number) => Promise<LogPage>) {
    this.#read = read;
  }

  get last(): number {
    return this.#last;
  }

  /** Reads up to the end that the log has now. Returns whether that is another one. */
  async follow(): Promise<boolean> {
    const before = this.#last;
    for (let end = Infinity; this.#last < end;) {
      const { head, batches } = await this.#read(this.#last);
      end = Math.min(end, head.last);
      const found = batches.flatMap(decodeBatch).filter(({ index }) => index > this.#last);
      const forgotten = (found[0]?.index ?? head.last + 1) - 1;
      if (forgotten > this.#last) [this.#entries, this.#last] = [[], forgotten];
      for (const entry of found) this.#entries.push(entry);
      this.#last += found.length;
    }
    return this.#last > before;
  }

  /** Returns the whole log from a state on, or `undefined` if that state lies before the tail. */
  from(snapshot: Snapshot | undefined): StoredState | undefined {
    const known = (snapshot?.index ?? 0) - (this.#last - this.#entries.length);
    return known < 0 ? undefined : { snapshot, entries: this.#entries.slice(known) };
  }
}

export interface TailedLog {
  readonly plan: GroupPlan;
  readonly tail: ExternalTail;
}

/**
 * Writes the logs into the journals of stopped members. Each goes on from its own state if it can, because its audit
 * log does too. Throws `CorruptionError` if no state fits a tail.
 */
export async function embedLogs(
  logs: readonly TailedLog[],
  disks: ReadonlyMap<NodeId, Disk>,
  { world, clock }: { readonly world: string; readonly clock: Clock },
): Promise<void> {
  const ownOf = ({ plan, tail }: TailedLog, disk: Disk): StoredState | undefined => {
    const snapshot = new Checkpoints(disk, { world }).usable(plan.name, MARK_NONE);
    if ((snapshot?.index ?? 0) > tail.last) throw misfit(plan);
    return tail.from(snapshot);
  };
  const anyOf = (log: TailedLog): StoredState | undefined => {
    const others = log.plan.members.flatMap((member) => disks.get(member) ?? []);
    return others.reduce<StoredState | undefined>((found, disk) => found ?? ownOf(log, disk), undefined);
  };
  for (const [node, disk] of disks) {
    const { journal } = Journal.open(disk, { segmentBytes: SEGMENT_BYTES });
    try {
      for (const log of logs.filter(({ plan }) => plan.members.includes(node))) {
        const own = ownOf(log, disk);
        const stored = own ?? anyOf(log);
        if (stored === undefined) throw misfit(log.plan);
        if (own === undefined && stored.snapshot) new Checkpoints(disk, { world }).save(log.plan.name, stored.snapshot);
        replaceLog(journal, log.plan.number, withMembersNamed(stored, log.plan));
      }
      await new Promise<void>((resolve) => journal.flush(resolve));
      while (journal.isBusy) await pauseFor(clock, POLL_MS);
    } finally {
      journal.close();
    }
  }
}

/** The journal may still have the log from before it moved into etcd, with a later start than the checkpoint. */
function replaceLog(journal: Journal, group: number, stored: StoredState): void {
  const { state: _, ...reset } = stored.snapshot ?? { ...MARK_NONE, state: undefined };
  const term = Math.max(journal.forget(group).hardState.term, endOfState(stored).term) + 1;
  journal.stage(group, { hardState: { term, votedFor: undefined }, reset, healUntil: 0, entries: stored.entries });
}

function misfit({ name }: GroupPlan): CorruptionError {
  return new CorruptionError(`the saved states of ${name} don't fit its log in etcd`);
}
