// Compares what the entries of each log came to here with the other copies of that log.
//
// `node.ts` has one, and the roles put its check around each state machine. Twice a second, a node sends its newest
// checksums to the other copies. Any difference shows in `status`. A copy that contradicts a majority stops.
import { CorruptionError } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import { noteLimit } from '../../base/reached-limits.ts';
import { nextTickMs } from '../../base/ticks.ts';
import { Digests } from '../../protocols/raft/digests.ts';
import { CheckedLog, type Difference, RECENT_OUTCOMES } from '../../runtime/outcomes/checked-log.ts';
import { CHECKSUM_FORMAT } from '../../runtime/outcomes/checksum.ts';
import type { Clock, Disk, Logger, Peers } from '../../runtime/ports.ts';
import { lostCommitsText, type Troubles } from '../../runtime/troubles.ts';
import type { OutcomeRun } from '../../wire/peers/outcomes.ts';
import { encodePeerMessage, type PeerMessage } from '../../wire/peers/peer.ts';

export const COMPARE_EVERY_MS = 500;
/** So many runs of each copy wait until this copy has applied their entries. Later ones are dropped. */
const WAITING_RUNS_MAX = 16;

export interface OutcomeChecksOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly peers: Pick<Peers, 'send' | 'flush'>;
  readonly logger: Logger;
  readonly troubles: Pick<Troubles, 'report' | 'end'>;
  readonly fail: (cause: unknown) => void;
  /** Opens the folder for the checksums. Without it, replays aren't checked. */
  readonly openDisk: (() => Disk) | undefined;
  /** The nodes that hold a copy of the log now. */
  readonly holders: (log: number) => readonly NodeId[];
  readonly nameOf: (node: NodeId) => string;
}

interface OtherCopy {
  sentIndex: number;
  /** The oldest comes first. */
  readonly waiting: OutcomeRun[];
  /** After the first difference, later ones only follow from it. */
  isDifferent: boolean;
}

interface ComparedLog {
  readonly number: number;
  readonly checked: CheckedLog;
  readonly others: Map<NodeId, OtherCopy>;
  readonly differences: Digests;
}

export class OutcomeChecks {
  readonly #o: OutcomeChecksOptions;
  readonly #logs = new Map<number, ComparedLog>();
  #disk: Disk | undefined;
  #cancel: (() => void) | undefined;

  constructor(options: OutcomeChecksOptions) {
    this.#o = options;
  }

  /** The check of one log. It stays the same if the log is opened again. */
  of(plan: { readonly number: number; readonly name: string; readonly members?: readonly NodeId[] }): CheckedLog {
    const { number, name } = plan;
    const known = this.#logs.get(number);
    if (known !== undefined) return known.checked;
    this.#disk ??= this.#o.openDisk?.();
    // A group applies only committed entries. A region applies others too, and reports its own losses.
    const lost = plan.members && ((upTo: number): void => this.#reportLoss(name, upTo));
    const checked = new CheckedLog({ name, clock: this.#o.clock, disk: this.#disk, lost });
    this.#logs.set(number, { number, checked, others: new Map(), differences: new Digests() });
    return checked;
  }

  /** The sum of the positions of this node's logs. */
  get progress(): number {
    let sum = 0;
    for (const { checked } of this.#logs.values()) sum += checked.lastIndex;
    return sum;
  }

  /** The node has closed its copy of this log. */
  close(number: number): void {
    const log = this.#logs.get(number);
    if (log === undefined) return;
    for (const node of log.others.keys()) this.#o.troubles.end(troubleOf(log, node));
    log.checked.close();
    this.#logs.delete(number);
  }

  start(): void {
    const { clock, peers } = this.#o;
    for (const log of this.#logs.values()) this.#exchange(log);
    peers.flush();
    this.#cancel = clock.wakeAt(nextTickMs(clock.monotonicMs(), COMPARE_EVERY_MS), () => this.start());
  }

  stop(): void {
    this.#cancel?.();
    for (const { checked } of this.#logs.values()) checked.close();
  }

  /** Call this when a node is gone, or has a new link. It may be a new process, so the comparison starts over. */
  forget(node: NodeId): void {
    for (const log of this.#logs.values()) {
      log.others.delete(node);
      this.#o.troubles.end(troubleOf(log, node));
    }
  }

  received(from: NodeId, { format, log: number, run }: Extract<PeerMessage, { kind: 'outcomes' }>): void {
    if (format !== CHECKSUM_FORMAT) return;
    const log = this.#logs.get(number);
    if (log === undefined) return;
    const { waiting } = otherCopy(log, from);
    if (waiting.length < WAITING_RUNS_MAX) waiting.push(run);
    else noteLimit('compared-results', log.checked.name);
  }

  #reportLoss(group: string, upTo: number): void {
    const what = lostCommitsText(group, upTo);
    this.#o.logger.log('error', 'group-lost-writes', { what });
    this.#o.troubles.report(`lost writes of ${group}`, what);
  }

  /** Returns the last index that was sent. */
  #sendNewest({ number, checked }: ComparedLog, after: number, nodes: readonly NodeId[]): number {
    const run = checked.outcomesAfter(after, RECENT_OUTCOMES);
    if (run.indexes.length > 0) {
      const frame = encodePeerMessage({ kind: 'outcomes', format: CHECKSUM_FORMAT, log: number, run });
      for (const node of nodes) this.#o.peers.send(node, frame);
    }
    return run.indexes.at(-1) ?? after;
  }

  #exchange(log: ComparedLog): void {
    const nodes = this.#o.holders(log.number).filter((node) => node !== this.#o.self);
    // After a failover, a region's copy may go back to an earlier entry.
    const sentTo = (node: NodeId): number => Math.min(otherCopy(log, node).sentIndex, log.checked.lastIndex);
    // Usually all copies lack the same outcomes, so one frame serves them all.
    for (const [after, alike] of Map.groupBy(nodes, sentTo)) {
      const sentIndex = this.#sendNewest(log, after, alike);
      for (const node of alike) otherCopy(log, node).sentIndex = sentIndex;
    }
    for (const node of nodes) this.#compare(log, node);
  }

  #compare(log: ComparedLog, node: NodeId): void {
    const other = otherCopy(log, node);
    for (let run = other.waiting[0]; run !== undefined; run = other.waiting[0]) {
      const difference = other.isDifferent ? undefined : log.checked.firstDifference(run);
      if (difference !== undefined) {
        other.isDifferent = true;
        this.#judge(log, node, difference);
      }
      if ((run.indexes.at(-1) ?? 0) > log.checked.lastIndex) return;
      other.waiting.shift();
    }
  }

  #judge(log: ComparedLog, node: NodeId, { index, entry, ours, theirs }: Difference): void {
    const { self, holders, nameOf, logger, peers, troubles, fail } = this.#o;
    const { name } = log.checked;
    const advice = 'A rule depends on something beside the log. See "Copies disagree" in docs/operate/runbook.md';
    const what = `${name}: ${nameOf(node)} decided ${entry} differently from ${nameOf(self)}. ${advice}`;
    logger.log('error', 'copies-disagree', { what });
    troubles.report(troubleOf(log, node), what);
    log.differences.note(self, { index, value: ours });
    log.differences.note(node, { index, value: theirs });
    const outvoted = log.differences.divergent({ incoming: holders(log.number), outgoing: [] }, index);
    if (!outvoted.includes(self)) return;
    // The others learn of the difference before this copy stops.
    peers.flush();
    const stops = 'This node stops, so that no player gets its results';
    fail(
      new CorruptionError(
        `${name}: ${nameOf(self)} decided ${entry} differently from most copies. ${stops}. ${advice}.`,
      ),
    );
  }
}

function otherCopy({ others }: ComparedLog, node: NodeId): OtherCopy {
  const other = others.get(node) ?? { sentIndex: 0, waiting: [], isDifferent: false };
  others.set(node, other);
  return other;
}

function troubleOf({ checked }: ComparedLog, node: NodeId): string {
  return `outcomes of ${checked.name} at node ${node}`;
}
