// Finds the common revision of a world: the highest revision of the engine that all its nodes know.
//
// `releases.ts` has one. Each node appends its own revision and the common one to the name of its release.
// A node that is linked to all others takes the lowest of their revisions, and tells them. The newest finishes the upgrade.
// Invariant: the common revision never falls. After a restart, nodes learn it again from their logs and from each other.
import type { NodeId } from '../../base/id.ts';
import { type Clock, isLinked, type Peers } from '../../runtime/ports.ts';
import type { Troubles } from '../../runtime/troubles.ts';
import { linkFrame } from '../../wire/peers/peer.ts';
import { REVISION } from '../../world/core/revision.ts';
import { Timers } from './timers.ts';
import { worldGroupOf } from '../topology/sites.ts';
import type { NodePlan, Topology } from '../topology/topology.ts';
import { listed } from '../../base/listed.ts';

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
  /** Called when the common revision has risen. */
  raised(): void;
}

export class WorldUpgrade {
  readonly #o: WorldUpgradeOptions;
  readonly #timers: Timers;
  /** The revision that each node has announced over its current link. */
  readonly #announced = new Map<NodeId, number>();
  #common = 0;
  #isGathering = false;
  #isBlocking = false;

  constructor(options: WorldUpgradeOptions) {
    this.#o = options;
    this.#timers = new Timers(options.clock);
  }

  get common(): number {
    return this.#isFinished || this.#o.topology().nodes.length === 1 ? REVISION : this.#common;
  }

  get #isFinished(): boolean {
    return this.#common === REVISION;
  }

  /** Follows the name of this node's release in its announcements. */
  get suffix(): string {
    return `+r${REVISION}.${this.#common}`;
  }

  /** Notes a node's announcement, and returns the name of its release. */
  heard(node: NodeId, announced: string): string {
    const [, own = 0, common = 0] = SUFFIX.exec(announced)?.map(Number) ?? [];
    this.#announced.set(node, own);
    this.reach(common);
    this.review();
    return announced.replace(SUFFIX, '');
  }

  /** The node's link has changed, and the node may come back with a lower revision. */
  forget(node: NodeId): void {
    if (this.#announced.delete(node)) this.review();
  }

  /** Notes that every node knows this revision. */
  reach(revision: number): void {
    if (this.#isFinished || revision <= this.#common) return;
    this.#common = Math.min(revision, REVISION);
    if (this.#isFinished) this.#timers.stop();
    this.#report();
    this.#o.raised();
  }

  /** Call it when the world's nodes have changed. */
  review(): void {
    if (!this.#isFinished) this.reach(Math.min(...this.#o.topology().nodes.map(({ id }) => this.#revisionOf(id))));
    this.#report();
    if (!this.#isFinished && !this.#isGathering) this.#gather();
  }

  /** Notes that a log of this node answers nobody until the upgrade has finished. */
  blocksLog(): void {
    if (this.#isBlocking) return;
    this.#isBlocking = true;
    this.#report();
  }

  stop(): void {
    this.#timers.stop();
  }

  /** A silent node counts as 0, because it may have gone back. */
  #revisionOf(node: NodeId): number {
    if (node === this.#o.self) return REVISION;
    return isLinked(this.#o.peers, node) ? (this.#announced.get(node) ?? 0) : 0;
  }

  #awaited(): readonly NodePlan[] {
    return this.#o.topology().nodes.filter(({ id }) => this.#revisionOf(id) < REVISION);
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
    if (this.#isBlocking && !this.#isFinished) {
      const names = listed(this.#awaited().map(({ name }) => name));
      const advice = 'Start each with this release, or go back to your copy of the world';
      return `players wait until all nodes run this release. No word from ${names}. ${advice} (docs/upgrade/0.5.0.md)`;
    }
    if (!this.#isInWorldGroup || this.#announced.values().every((own) => own >= REVISION)) return undefined;
    const isOld = ({ id }: NodePlan): boolean => (this.#announced.get(id) ?? REVISION) < REVISION;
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
