// Finds the memory that every copy of a log has for one rule.
//
// `memory-watch.ts` has one, and a log's leader records its answer. A node asks each linked node once, and names its own
// figure in the question. So a restart with another heap is news for all of them.
// Invariant: a budget rises only once each copy has named its figure, because a missing copy must replay those entries.
import type { NodeId } from '../../base/id.ts';
import { ownBytesMax } from '../../base/rule-memory.ts';
import { encodePeerMessage } from '../../wire/peers/peer.ts';
import { holdersOf } from '../topology/growth.ts';
import type { Topology } from '../topology/topology.ts';

export interface RuleBudgetsOptions {
  readonly node: NodeId;
  readonly topology: () => Topology;
  /** Lists the linked nodes that store logs, once they all know these messages. */
  readonly linked: () => readonly NodeId[];
  readonly send: (to: NodeId, frame: Uint8Array) => void;
  /** The default fits this process. */
  readonly ownBytes?: () => number;
}

export class RuleBudgets {
  readonly #o: RuleBudgetsOptions;
  readonly #ownBytes: () => number;
  readonly #heard = new Map<NodeId, number>();
  #news = 0;

  constructor(options: RuleBudgetsOptions) {
    this.#o = options;
    this.#ownBytes = options.ownBytes ?? ownBytesMax;
  }

  askUnknown(): void {
    for (const id of this.#o.linked()) if (!this.#heard.has(id)) this.#tell(id, true);
  }

  heard(from: NodeId, { bytes, asks }: { readonly bytes: number; readonly asks: boolean }): void {
    this.#heard.set(from, Math.max(1, bytes));
    this.#news += 1;
    if (asks) this.#tell(from, false);
  }

  /** Returns the function that gives a log its budget. A leader calls it before each command, so it keeps its answer. */
  of(log: number): (recorded: number) => number {
    let known: Topology | undefined;
    let [news, smallest, isComplete] = [0, Infinity, false];
    return (recorded) => {
      const topology = this.#o.topology();
      if (known !== topology || news !== this.#news) {
        [known, news] = [topology, this.#news];
        const figures = this.#othersOf(topology, log).map((id) => this.#heard.get(id) ?? Infinity);
        [smallest, isComplete] = [Math.min(...figures), !figures.includes(Infinity)];
      }
      return Math.min(this.#ownBytes(), smallest, isComplete ? Infinity : recorded);
    };
  }

  #othersOf(topology: Topology, log: number): readonly NodeId[] {
    const holders = [...topology.groups, ...topology.regions].flatMap((plan) =>
      plan.number === log ? holdersOf(plan) : [],
    );
    return holders.filter((id) => id !== this.#o.node && topology.lost?.includes(id) !== true);
  }

  #tell(to: NodeId, asks: boolean): void {
    this.#o.send(to, encodePeerMessage({ kind: 'rule-memory', bytes: this.#ownBytes(), asks }));
  }
}
