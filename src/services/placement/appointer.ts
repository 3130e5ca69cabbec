// A region node's contact with one placement group: its heartbeats, its lease, and its questions.
//
// `appointers.ts` has one for each such group. Without panels, it asks for all regions, and the topology names
// the witnesses. Otherwise it asks only for changes, and the group's log names the witnesses.
// Invariant: after an interruption, the lease counts only once the node has all of the group's changes.
import type { Outcome } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import { majority } from '../../base/quorum.ts';
import { Lease } from '../../protocols/liveness/lease.ts';
import type { Timing } from '../../protocols/liveness/timing.ts';
import type { Clock } from '../../runtime/ports.ts';
import { encodePeerMessage, type PeerMessage } from '../../wire/peers/peer.ts';
import { type NodeStanding, type PlacedRegion, readPlacement } from '../../wire/topology/placement.ts';
import {
  type Panel,
  type PlacementChanges,
  readChanges,
  type StampedRegion,
} from '../../wire/topology/placement-groups.ts';
import type { WitnessedNode } from '../../wire/status/status.ts';
import type { BatchedSender } from '../calls/batched-sender.ts';
import type { PlacementCalls } from './calls-to.ts';

/** A node that no majority of witnesses answered for so long says that it sees none. */
const SIGHT_MS = 3_500;

export interface AppointerOptions {
  readonly clock: Clock;
  readonly sender: BatchedSender;
  readonly calls: PlacementCalls;
  readonly group: number;
  readonly timing: Timing;
  hasPanels(): boolean;
  /** Takes in the answer of a world without panels. */
  mapped(regions: readonly PlacedRegion[]): void;
  /** Takes in one page of changes. */
  changed(regions: readonly StampedRegion[], isLast: boolean): void;
  /** The lease may have changed. */
  extend(): void;
}

export class Appointer {
  readonly calls: PlacementCalls;
  readonly timing: Timing;
  /** Whether this node holds a copy of one of the group's regions. Only then does it send heartbeats. */
  isWatched = true;
  readonly #o: AppointerOptions;
  readonly #lease: Lease;
  #panel: Panel;
  /** Their lease may still run. */
  #formerWitnesses: readonly NodeId[] = [];
  #standings = new Map<NodeId, NodeStanding>();
  /** The stamp up to which this node has all changes. */
  #upTo = 0;
  #isAsking = false;
  /** A change was announced while a question was under way. */
  #isBehind = false;
  #isAnswered = false;

  constructor(options: AppointerOptions) {
    this.#o = options;
    this.calls = options.calls;
    this.timing = options.timing;
    this.#panel = { number: 0, witnesses: [] };
    this.#lease = new Lease([], options.clock.wallMs(), options.timing.leaseMs);
  }

  /** Whether the last question was answered. */
  get isAnswered(): boolean {
    return this.#isAnswered;
  }

  get seesMajority(): boolean {
    return this.isWatched ? this.#lease.seesMajority(this.#o.clock.monotonicMs(), SIGHT_MS) : this.#isAnswered;
  }

  /** What the witnesses think of the nodes that they watch, as of the last answer. */
  get nodes(): readonly WitnessedNode[] {
    const witnesses = this.#panel.witnesses.length;
    const standings = [...this.#standings.values()];
    return standings.map((standing) => ({ ...standing, witnesses }));
  }

  watches(node: NodeId): boolean {
    return this.#standings.has(node);
  }

  doubts(node: NodeId): boolean {
    return (this.#standings.get(node)?.suspectedBy ?? 0) >= majority(this.#panel.witnesses.length);
  }

  /** Without panels, the topology names the witnesses. */
  replaceWitnesses(witnesses: readonly NodeId[]): void {
    this.#panel = { number: 0, witnesses };
    this.#lease.adopt(witnesses);
  }

  /** The group's log may have lost entries, so the next question asks for everything. */
  forgetStamp(): void {
    this.#upTo = 0;
  }

  beat(witnesses: readonly NodeId[] = this.#panel.witnesses): void {
    if (!this.isWatched) return;
    const { clock, group, hasPanels, sender } = this.#o;
    const beat = { kind: 'beat', ...this.#lease.beat(clock.monotonicMs()) } as const;
    const frame = encodePeerMessage(hasPanels() ? { ...beat, to: { group, panel: this.#panel.number } } : beat);
    for (const witness of witnesses) sender.send(witness, frame);
  }

  heard(from: NodeId, message: Extract<PeerMessage, { kind: 'beat-heard' }>): void {
    const isCurrent = this.#lease.heard(from, message);
    if (!isCurrent) this.beat();
    this.#o.extend();
  }

  /** A link stands: its witness is told at once, so that a lease need not wait for the next beat. */
  up(node: NodeId): void {
    if (!this.#panel.witnesses.includes(node)) return;
    this.beat([node]);
    this.ask();
  }

  lost(node: NodeId): void {
    if (!this.#panel.witnesses.includes(node) && !this.#formerWitnesses.includes(node)) return;
    this.#lease.lost(node);
    this.#o.extend();
  }

  /** Returns until when this node may act as the primary of the group's regions. */
  leaseUntilMs(): number {
    const untilMs = this.#lease.untilMs(this.#o.clock.monotonicMs());
    if (this.#lease.isUnconfirmed) this.ask();
    return untilMs;
  }

  /** Asks for a change that a push has announced. An answer that is under way may be older. */
  catchUp(): void {
    this.#isBehind = this.#isAsking;
    this.ask();
  }

  ask(): void {
    if (this.#isAsking) return;
    this.#isAsking = true;
    this.#isBehind = false;
    const question = this.#lease.asks();
    if (this.#o.hasPanels()) return this.#askForChanges(question);
    this.calls.serve('placement.map', readPlacement, null, (outcome) => {
      if (outcome.kind === 'done') {
        this.#keep(outcome.value.nodes);
        this.#o.mapped(outcome.value.regions);
        this.#lease.answered(question);
      }
      this.#ended(outcome);
    });
  }

  #askForChanges(question: number): void {
    const after = this.#upTo;
    this.calls.serve('placement.since', readChanges, { after }, (outcome) => {
      if (outcome.kind !== 'done') return this.#ended(outcome);
      const isCurrent = after === this.#upTo;
      if (isCurrent) this.#take(outcome.value);
      if (!isCurrent || !outcome.value.isLast) return this.#askForChanges(question);
      this.#lease.answered(question);
      this.#ended(outcome);
    });
  }

  #take({ upTo, isLast, panel, nodes, regions }: PlacementChanges): void {
    this.#upTo = upTo;
    if (nodes !== null) this.#keep(nodes);
    if (panel.number !== this.#panel.number || panel.witnesses.join() !== this.#panel.witnesses.join()) {
      this.#formerWitnesses = this.#panel.witnesses;
      this.#panel = panel;
      this.#lease.succeed(panel.witnesses);
      this.beat();
    }
    this.#o.changed(regions, isLast);
  }

  #keep(nodes: readonly NodeStanding[]): void {
    this.#standings = new Map(nodes.map((standing) => [standing.node, standing]));
  }

  #ended({ kind }: Outcome<unknown>): void {
    this.#isAsking = false;
    this.#isAnswered = kind === 'done';
    if (!this.#isAnswered) return;
    this.#o.extend();
    if (this.#isBehind) this.ask();
  }
}
