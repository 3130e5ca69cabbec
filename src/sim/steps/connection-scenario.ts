// A player enters one region through one gateway, and then another region through another gateway.
//
// Either node may die at any step, and any message may be lost, late or doubled. Two invariants must hold.
// 1. The player ends up in one region at most.
// 2. The later connection is never closed.
import { type NodeId, playerId } from '../../base/id.ts';
import type { Peers } from '../../runtime/ports.ts';
import { BatchedSender } from '../../services/calls/batched-sender.ts';
import { Spaces } from '../../services/space/spaces.ts';
import { seedTopology } from '../../services/topology/topology.ts';
import { decodePeerMessage } from '../../wire/peer.ts';
import type { VirtualProcess } from '../machine/process.ts';
import { Harness } from './harness.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

const PLAYER = playerId(1);
const APART_MS = 50;
/** Each node is a gateway, and the primary of one region. Slow ticks keep a run cheap. */
const REGIONS = seedTopology({ world: 'steps' })
  .regions.slice(0, 2)
  .map((plan) => ({ ...plan, tickMs: 1_000, copies: plan.copies.slice(0, 1) }));
const NODES = REGIONS.flatMap(({ copies }) => copies);

export const connectionScenario: Scenario = {
  name: 'two connections in two regions',
  invariant: 'PLACE',
  parties: NODES.map(nameOf),
  shipped: [],
  play: (faults) => new TwoConnections(faults).play(),
};

class TwoConnections {
  readonly #harness: Harness;
  readonly #nodes = new Map<NodeId, Spaces>();
  readonly #closed = new Set<NodeId>();

  constructor(faults: readonly InjectedFault[]) {
    this.#harness = new Harness(faults);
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
    const spaces = new Spaces({
      self,
      clock,
      logger: { log() {} },
      sender: new BatchedSender(clock, this.#peersOf(self)),
      regions: REGIONS,
      isLand: () => true,
      gateways: () => NODES,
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
    const enter = (): void => spaces.presences.enter(PLAYER, { place, viewer, settle() {} });
    clock.wakeAt(clock.monotonicMs() + at * APART_MS, enter);
  }

  #peersOf(self: NodeId): Peers {
    const send: Peers['send'] = (to, frame) =>
      this.#harness.send(nameOf(to), () => {
        const message = decodePeerMessage(frame);
        if (message.kind === 'space') this.#nodes.get(to)?.received(self, message.region, message.body);
      });
    return { send, flush() {}, connected: () => true, listen() {}, close: () => Promise.resolve() };
  }
}

function nameOf(node: NodeId): string {
  return `node ${node}`;
}
