// Placement for a `RegionCluster` whose copies change. The elections and the primary's steps are the shipped ones.
//
// A node counts as failed while it's dead or given up. A primary does so only after its lease has ended.
import { type NodeId, nodeId } from '../../src/base/id.ts';
import type { Appointment } from '../../src/protocols/primary/fencing.ts';
import type { Promised } from '../../src/protocols/primary/messages.ts';
import { nextCopyStep } from '../../src/services/placement/copy-changes.ts';
import type { SoughtRegion } from '../../src/wire/topology/placement.ts';
import { promisersOf, stepBetween } from '../../src/world/placement/copy-steps.ts';
import { promised, search, succeeded } from '../../src/world/placement/succession.ts';
import type { ClusterPlacement, Member, RegionCluster } from './region-cluster.ts';

const LEASE_MS = 400;
const LOOK_MS = 50;

export class ChangingPlacement implements ClusterPlacement {
  dueMs = 1_000;
  unreachable: Set<NodeId> = new Set();
  region: SoughtRegion;
  wanted: readonly NodeId[];
  /** How many steps have changed the copies. */
  steps = 0;
  readonly #cluster: RegionCluster;
  #givenUp: NodeId | undefined;
  #leaseEndsMs = Number.NEGATIVE_INFINITY;
  #ticket = 1_000_000;

  constructor(cluster: RegionCluster, copies: readonly NodeId[]) {
    this.#cluster = cluster;
    this.wanted = copies;
    const [primary = nodeId(1)] = copies;
    const start = { epoch: 0, sequence: 0 };
    const none = { number: 1, copies, epoch: 1, primary, search: null, start, isBegun: false, appointments: [] };
    this.region = search(none, { cause: 'founded', to: primary }, cluster.nowMs);
  }

  get appointed(): Appointment {
    const { epoch, primary, start } = this.region;
    return { epoch, primary, start: start.sequence };
  }

  failOver(): void {
    this.#givenUp = this.region.primary;
  }

  promised(node: NodeId, { epoch, lastEpoch, lastSequence, isBlank }: Promised): void {
    const { copies, search: sought } = this.region;
    if (sought?.epoch !== epoch || !promisersOf(copies, sought).includes(node)) return;
    const last = { epoch: lastEpoch, sequence: lastSequence };
    this.region = promised(this.region, { region: 1, epoch, node, last, heard: last, isBlank });
  }

  look(): void {
    const cluster = this.#cluster;
    this.dueMs = cluster.nowMs + LOOK_MS;
    this.#elect();
    const reachable = cluster.live.filter(({ id }) => !this.unreachable.has(id));
    const { copies, search: sought } = this.region;
    for (const member of reachable) {
      const now = { nowMs: cluster.clockOf(member), wallMs: cluster.nowMs };
      member.copy.adopt(copies, now.nowMs, [...cluster.members.keys()]);
      if (sought === null) member.copy.appoint(this.appointed, now);
      else member.copy.promise(sought.epoch, this.#ticket++);
      cluster.act(member);
    }
    const primary = reachable.find(({ id }) => id === this.region.primary);
    if (sought === null && primary !== undefined && this.#givenUp === undefined) this.#lead(primary);
  }

  #elect(): void {
    const { members, nowMs } = this.#cluster;
    const hasFailed = (node: NodeId): boolean => {
      const isGone = node === this.#givenUp || members.get(node)?.isAlive !== true;
      return isGone && (node !== this.region.primary || nowMs > this.#leaseEndsMs);
    };
    if (this.region.search === null && hasFailed(this.region.primary)) {
      this.region = search(this.region, { cause: 'failed', to: null }, nowMs);
    }
    const next = succeeded(this.region, hasFailed, nowMs);
    // Witnesses trust a node again that they still hear.
    if (next !== undefined || nowMs > this.#leaseEndsMs + LEASE_MS) this.#givenUp = undefined;
    if (next === undefined) return;
    if (next.copies.length !== this.region.copies.length) this.steps += 1;
    this.region = next;
  }

  #lead(primary: Member): void {
    const cluster = this.#cluster;
    const { region } = this;
    const begin = (sought: Parameters<typeof search>[1]): void =>
      void (this.region = search(region, sought, cluster.nowMs));
    // It has lost the disk for which it was chosen.
    if (!primary.copy.isPrimary) return begin({ cause: 'failed', to: null });
    if (!region.isBegun) return void (this.region = { ...region, isBegun: true });
    this.#leaseEndsMs = cluster.nowMs + LEASE_MS;
    primary.copy.lease(region.epoch, cluster.clockOf(primary) + LEASE_MS);
    const { committed, copies, learners } = primary.copy.status;
    if (committed <= region.start.sequence) return;
    const isHealthy = (node: NodeId): boolean =>
      [...copies, ...learners].some((lag) => lag.node === node && lag.isHealthy);
    const step = nextCopyStep({ copies: this.wanted }, region, isHealthy);
    if (step?.kind === 'hand-over') return begin({ cause: 'left', to: step.node });
    if (step?.kind !== 'change') return;
    const fence = stepBetween(region.copies, step.copies);
    if (fence === undefined) this.region = { ...region, copies: step.copies };
    else begin(fence);
  }
}
