// Finds out when the last node of a world knows the newest revision of the engine.
//
// `releases.ts` has one. Each node appends its revision to the name of its release, which older nodes only display.
// The upgrade is finished once one node is linked to all others, and all have that revision. That node tells the others.
// Invariant: a finished upgrade stays finished. After a restart, nodes learn it again from their revised logs.
import type { NodeId } from '../base/id.ts';
import { type Clock, isLinked, type Peers } from '../runtime/ports.ts';
import type { Troubles } from '../runtime/troubles.ts';
import { linkFrame } from '../wire/peers/peer.ts';
import { REVISION } from '../world/revision.ts';
import { Timers } from './timers.ts';
import { worldGroupOf } from './topology/sites.ts';
import type { NodePlan, Topology } from './topology/topology.ts';
import { listed } from '../base/listed.ts';

const GATHER_EVERY_MS = 2_000;
const TROUBLE = 'upgrade';
/** The revision that the node knows, and then the one that all nodes know. */
const SUFFIX = /\+r(\d+)\.(\d+)$/;

export interface WorldUpgradeOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly peers: Pick<Peers, 'send' | 'flush' | 'connected' | 'linked'>;
  readonly troubles?: Pick<Troubles, 'report' | 'end'> | undefined;
  topology(): Topology;
  /** Called once, when the upgrade is finished. */
  finished(): void;
}

export class WorldUpgrade {
  readonly #o: WorldUpgradeOptions;
  readonly #timers: Timers;
  /** Whether each node has announced the newest revision over its current link. */
  readonly #isNew = new Map<NodeId, boolean>();
  #isFinished = false;
  #isGathering = false;

  constructor(options: WorldUpgradeOptions) {
    this.#o = options;
    this.#timers = new Timers(options.clock);
  }

  get isFinished(): boolean {
    return this.#isFinished || this.#o.topology().nodes.length === 1;
  }

  /** Follows the name of this node's release in its announcements. */
  get suffix(): string {
    return `+r${REVISION}.${this.#isFinished ? REVISION : 0}`;
  }

  /** Notes a node's announcement, and returns the name of its release. */
  heard(node: NodeId, announced: string): string {
    const [, own = 0, common = 0] = SUFFIX.exec(announced)?.map(Number) ?? [];
    this.#isNew.set(node, own >= REVISION);
    if (common >= REVISION) this.finish();
    this.review();
    return announced.replace(SUFFIX, '');
  }

  /** The node's link has changed, and the node may come back with a release before 0.3.0. */
  forget(node: NodeId): void {
    if (this.#isNew.delete(node)) this.review();
  }

  finish(): void {
    if (this.#isFinished) return;
    this.#isFinished = true;
    this.#timers.stop();
    this.#report();
    this.#o.finished();
  }

  /** Call it when the world's nodes have changed. */
  review(): void {
    if (!this.#isFinished && this.#awaited().length === 0) return this.finish();
    this.#report();
    if (!this.#isFinished && !this.#isGathering) this.#gather();
  }

  stop(): void {
    this.#timers.stop();
  }

  #awaited(): readonly NodePlan[] {
    const { self, peers, topology } = this.#o;
    return topology().nodes.filter(({ id }) => id !== self && (this.#isNew.get(id) !== true || !isLinked(peers, id)));
  }

  get #isInWorldGroup(): boolean {
    return worldGroupOf(this.#o.topology())?.members.includes(this.#o.self) ?? true;
  }

  /** Links open on demand. So the members of the group `world` keep one to each node. */
  #gather(): void {
    const { peers, self, topology } = this.#o;
    this.#isGathering = this.#isInWorldGroup;
    if (!this.#isGathering) return;
    this.#timers.after(GATHER_EVERY_MS, () => {
      // No event says that a link has gone silent, or works again.
      this.review();
      if (this.#isFinished) return;
      const frame = linkFrame({ kind: 'stay' });
      for (const { id } of topology().nodes) if (id !== self) peers.send(id, frame);
      peers.flush();
      this.#gather();
    });
  }

  #report(): void {
    const trouble = this.#trouble();
    if (trouble === undefined) this.#o.troubles?.end(TROUBLE);
    else this.#o.troubles?.report(TROUBLE, trouble);
  }

  #trouble(): string | undefined {
    if (!this.#isInWorldGroup || this.#isNew.values().every((isNew) => isNew)) return undefined;
    const isOld = ({ id }: NodePlan): boolean => this.#isNew.get(id) === false;
    const names = listed(
      this.#awaited()
        .filter((node) => isOld(node) || !this.#isFinished)
        .map((node) => `${node.name} (${isOld(node) ? 'older release' : 'unreachable'})`),
    );
    return this.#isFinished
      ? `the world has finished its upgrade, and can't go back. Install this release for ${names}`
      : `upgrade in progress, old rules still apply. Waiting for ${names}`;
  }
}
