// A player enters one region through one gateway, and then another region through another gateway.
//
// Either node may die at any step, and any message may be lost, late or doubled. Two invariants must hold.
// 1. The player ends up in one region at most.
// 2. The later connection is never closed.
// In the second scenario the gateways find each other through a relay, as in a sparse world. The relay may die too.
import { type NodeId, nodeId, playerId } from '../../../src/base/id.ts';
import type { Clock, Peers } from '../../../src/runtime/ports.ts';
import { BatchedSender } from '../../../src/services/calls/batched-sender.ts';
import { NodeLinks } from '../../../src/services/links/node-links.ts';
import { Spaces } from '../../../src/services/space/spaces.ts';
import { KnownTopology } from '../../../src/services/topology/lineage.ts';
import { seedTopology, type Topology } from '../../../src/services/topology/topology.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { Harness } from './harness.ts';
import { nameOf, peersIn } from './peer-steps.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';
import { restingMoments } from '../../support/node-setting.ts';

const PLAYER = playerId(1);
const APART_MS = 50;
const SEED = seedTopology({ world: 'steps' });
/** Each node is a gateway, and the primary of one region. Slow ticks keep a run cheap. */
const REGIONS = SEED.regions.slice(0, 2).map((plan) => ({ ...plan, tickMs: 1_000, copies: plan.copies.slice(0, 1) }));
const NODES = REGIONS.flatMap(({ copies }) => copies);
const RELAY = nodeId(1);
const SPARSE: Topology = {
  ...SEED,
  revision: 1,
  nodes: SEED.nodes.filter(({ id }) => id === RELAY || NODES.includes(id)),
  groups: SEED.groups.map((group) => ({ ...group, members: [RELAY] })),
  regions: REGIONS,
};

export const connectionScenario: Scenario = {
  name: 'two connections in two regions',
  invariant: 'PLACE',
  parties: NODES.map(nameOf),
  shipped: [],
  play: (faults) => new TwoConnections(faults, false).play(),
};

export const relayedConnectionScenario: Scenario = {
  name: 'two connections that a relay introduces',
  invariant: 'PLACE',
  parties: [...NODES, RELAY].map(nameOf),
  shipped: [],
  play: (faults) => new TwoConnections(faults, true).play(),
};

class TwoConnections {
  readonly #harness: Harness;
  readonly #nodes = new Map<NodeId, Spaces>();
  readonly #links = new Map<NodeId, NodeLinks>();
  readonly #isRelayed: boolean;
  readonly #closed = new Set<NodeId>();

  constructor(faults: readonly InjectedFault[], isRelayed: boolean) {
    this.#harness = new Harness(faults);
    this.#isRelayed = isRelayed;
    if (isRelayed) this.#harness.join(nameOf(RELAY), ({ clock }) => void this.#link(clock, RELAY));
    for (const [at, self] of NODES.entries()) this.#harness.join(nameOf(self), (life) => this.#start(life, self, at));
  }

  play(): Played {
    return this.#harness.play({ isOver: () => true, state: () => '', wrong: () => this.#wrong() });
  }

  #wrong(): string | undefined {
    if (NODES.slice(1).some((node) => this.#closed.has(node))) return 'the later connection was closed';
    const regions = [...this.#nodes.values()].flatMap((node) => node.status()).filter(({ players }) => players > 0);
    return regions.length > 1 ? `the player stands in ${regions.map(({ region }) => region).join(' and ')}` : undefined;
  }

  #start({ clock }: VirtualProcess, self: NodeId, at: number): void {
    const isFirstLife = !this.#nodes.has(self);
    const links = this.#isRelayed ? this.#link(clock, self) : undefined;
    const spaces = new Spaces({
      self,
      clock,
      logger: { log() {} },
      sender: new BatchedSender(clock, this.#peersOf(self)),
      regions: REGIONS,
      isLand: () => true,
      gateways: () => NODES,
      search: links?.search,
    });
    this.#nodes.set(self, spaces);
    spaces.start();
    // A connection dies with its gateway.
    if (!isFirstLife) return;
    const superseded = (): void => {
      this.#closed.add(self);
      spaces.presences.leave(PLAYER);
    };
    const viewer = { offer: () => true, crossed() {}, superseded };
    const place = { lat: 0, lon: (REGIONS[at]?.westLon ?? 0) + 10_000_000 };
    const enter = (): void => {
      links?.subscriptions.entered(PLAYER);
      spaces.presences.enter(PLAYER, { place, viewer, settle() {} });
    };
    clock.wakeAt(clock.monotonicMs() + at * APART_MS, enter);
  }

  #link(clock: Clock, self: NodeId): NodeLinks {
    const known = new KnownTopology(SPARSE, self);
    const links = new NodeLinks({
      self,
      clock,
      peers: this.#peersOf(self),
      known,
      moments: restingMoments(clock),
      adopt() {},
      closed() {},
    });
    this.#links.set(self, links);
    return links;
  }

  #peersOf(self: NodeId): Peers {
    return peersIn(this.#harness, (to, message) => {
      if (message.kind === 'space') this.#nodes.get(to)?.received(self, message.region, message.body);
      else if (message.kind === 'link') this.#links.get(to)?.heard(self, message.news);
    });
  }
}
