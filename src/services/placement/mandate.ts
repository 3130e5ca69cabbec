// A witness's right to acknowledge heartbeats, which needs its placement group's word while the members change.
//
// `witnesses.ts` has one for each placement group of a world with panels. It lets the witnesses change safely,
// whatever topologies the nodes have:
// 1. A node counts its lease against a panel that it has read from the log, and names that panel in each heartbeat.
// 2. A witness acknowledges a heartbeat only if the log named that panel, or an earlier one, within `MANDATE_MS`.
// 3. So all leases of a replaced panel end within `MANDATE_MS` and one lease. Until a witness has waited that long on its
//    own clock, a node fails only if a majority of the former panel says so too.
// 4. A witness needs no such word while the voters in its own copy of the log are the panel. A majority of them must
//    store an entry before the voters change, and the next panel is named only after that.
import type { Outcome } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import { nextTickMs } from '../../base/ticks.ts';
import { areSameNodes } from '../../base/quorum.ts';
import { DRIFT_PER_MILLE, LEASE_MS } from '../../protocols/liveness/lease.ts';
import type { Clock } from '../../runtime/ports.ts';
import {
  dismissPanels,
  enlist,
  type Enlistment,
  type Panels,
  readPanels,
} from '../../wire/topology/placement-groups.ts';
import type { GroupCalls } from '../calls/group-calls.ts';

/** Regions go on for this long if their placement group loses its leader while its members change. */
const MANDATE_MS = 10_000;
const RENEW_MS = 2_000;
const RETRY_MS = 200;
/** Three clocks take part: the old witness's, the primary's and this one. */
const FORMER_LEASES_MS: number = ((MANDATE_MS + LEASE_MS) * (1_000 + 3 * DRIFT_PER_MILLE)) / 1_000;

export interface MandateOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly calls: Pick<GroupCalls, 'serve'>;
  /** Returns what this node's topology says now. */
  enlistment(): Enlistment;
  /** Returns the group's voters by this node's copy of its log. It's empty without a copy, and while they change. */
  voters(): readonly NodeId[];
  /** The log has named another panel, or has dismissed former ones. */
  changed(isWitness: boolean): void;
}

export class Mandate {
  readonly #o: MandateOptions;
  /** When the mandate for each panel ends. */
  readonly #untilMs = new Map<number, number>();
  #panels: Panels | undefined;
  /** The group's members in this node's topology. */
  #wanted: readonly NodeId[];
  /** When this witness first heard of the current panel. */
  #heardMs = 0;
  #isAsking = false;
  #isStopped = false;
  #cancel: () => void = () => {};

  /** `wasWitness`: this process has been a witness of panel 0 until now. */
  constructor(options: MandateOptions, wasWitness: boolean) {
    this.#o = options;
    this.#wanted = options.enlistment().wanted;
    if (wasWitness) this.#untilMs.set(0, options.clock.monotonicMs() + MANDATE_MS);
  }

  /** Asks the log now. A node that is no witness and isn't meant to be one then stops asking. */
  renew(): void {
    if (this.#isAsking || this.#isStopped) return;
    this.#isAsking = true;
    this.#cancel();
    const { calls, clock } = this.#o;
    const askedMs = clock.monotonicMs();
    const answered = (outcome: Outcome<Panels>): void => {
      this.#isAsking = false;
      if (this.#isStopped) return;
      if (outcome.kind === 'done') this.#confirmed(outcome.value, askedMs);
      if (outcome.kind === 'done' && !this.#isWitness && !this.#isWanted) return;
      const isSettled = outcome.kind === 'done' && !this.#mustEnlist;
      const nowMs = clock.monotonicMs();
      this.#cancel = clock.wakeAt(isSettled ? nextTickMs(nowMs, RENEW_MS) : nowMs + RETRY_MS, () => this.renew());
    };
    if (this.#mustEnlist) calls.serve('placement.enlist', enlist, this.#o.enlistment(), answered);
    else calls.serve('placement.panels', readPanels, null, answered);
  }

  /** The node has a later topology. */
  adopt(): void {
    this.#wanted = this.#o.enlistment().wanted;
    if (this.#isWitness || this.#isWanted) this.renew();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
  }

  /** Whether the witness may acknowledge the heartbeat of a node that counts by this panel. */
  covers(panel: number): boolean {
    const nowMs = this.#o.clock.monotonicMs();
    for (const [number, untilMs] of this.#untilMs) if (number <= panel && nowMs < untilMs) return true;
    const current = this.#panels?.current;
    if (current === undefined || current.number === 0 || current.number > panel) return false;
    return [this.#o.voters(), this.#wanted].every((nodes) => areSameNodes(nodes, current.witnesses));
  }

  #confirmed(panels: Panels, askedMs: number): void {
    const { calls, clock } = this.#o;
    const nowMs = clock.monotonicMs();
    const { number } = panels.current;
    const isOther = number !== this.#panels?.current.number;
    const wasWitness = this.#isWitness;
    this.#panels = panels;
    if (isOther) this.#heardMs = nowMs;
    for (const [earlier, untilMs] of this.#untilMs) if (untilMs <= nowMs) this.#untilMs.delete(earlier);
    this.#untilMs.set(number, askedMs + MANDATE_MS);
    if (isOther || wasWitness !== this.#isWitness) this.#o.changed(this.#isWitness);
    if (panels.former.length > 0 && nowMs - this.#heardMs >= FORMER_LEASES_MS) {
      calls.serve('placement.dismiss', dismissPanels, { below: number }, () => {});
    }
  }

  get #isWitness(): boolean {
    if (this.#panels === undefined) return false;
    const { current, former } = this.#panels;
    return [current, ...former].some(({ witnesses }) => witnesses.includes(this.#o.self));
  }

  get #isWanted(): boolean {
    return this.#wanted.includes(this.#o.self);
  }

  get #mustEnlist(): boolean {
    if (this.#panels === undefined || this.#panels.current.number === 0) return true;
    const { version, wanted } = this.#o.enlistment();
    return version > this.#panels.version && wanted.join() !== this.#panels.current.witnesses.join();
  }
}
