// Runs a world of shipped nodes in this process, in virtual time, with the delays of `--wan` but without their jitter.
//
// It starts as the default world in Europe, with one realm. It then grows by the changes that an operator would send.
import { sleep } from '../../examples/quest/bots/bot.ts';
import { type NodeId, nodeId } from '../../src/base/id.ts';
import { Random } from '../../src/base/random.ts';
import type { SocketConstructor } from '../../src/client/connection.ts';
import { wanDelays } from '../../src/host/faults/wan.ts';
import { worldFeatures } from '../../src/presets/registry.ts';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import type { StateMachine } from '../../src/protocols/state-machine.ts';
import { awaitedBy, type TopologyChange, withChange } from '../../src/services/changes/changes.ts';
import { nodesForRealm, withFirstRealms } from '../../src/services/changes/first-realms.ts';
import type { NodeProbe } from '../../src/services/node-probe.ts';
import { findRegion } from '../../src/services/topology/growth.ts';
import { realmsOf } from '../../src/services/topology/realms.ts';
import { seedTopology, type Topology } from '../../src/services/topology/topology.ts';
import type { RealmPlan } from '../../src/wire/topology/realms.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { type Carry, deferUntilRead, memorySocket, tickUntil } from '../../test/support/memory-socket.ts';
import { SeedWorld } from '../../test/support/seed-world.ts';
import type { VirtualClock } from '../../test/support/virtual-clock.ts';
import { prove } from '../proof.ts';
import { LogCounts } from './log-counts.ts';

const PATIENCE_MS = 180_000;
const POLL_MS = 100;
const FIRST = 'eu';
/** Realms take turns among these data centres of `--wan`. */
const CENTRES = [FIRST, 'asia', 'na-east', 'na-west'];
/** The default world has a node for each data centre, with that centre's name. */
const ONE_WAY_MS = new Map(
  wanDelays(seedTopology({ world: 'wan' })).map(({ from, to, fault }) => [`${from} ${to}`, fault.delayMs]),
);

export class PlanetWorld {
  /** The site of each node of an added realm. It has the realm's name. */
  readonly #sites = new Map<NodeId, string | undefined>();
  readonly counts: LogCounts = new LogCounts((node) => this.#sites.get(node));
  readonly #centres = new Map<string | undefined, string>([[undefined, FIRST]]);
  readonly #world: SeedWorld;
  readonly #clients: VirtualClock;

  constructor(game: readonly Feature[], clients: VirtualClock, seed: number) {
    this.#clients = clients;
    const watched = ({ number }: { readonly number: number }, machine: StateMachine) =>
      this.counts.watch(number, machine);
    const threw = ({ cause }: { readonly cause: unknown }) => void this.#world.failures.push(cause);
    class ProbedWorld extends SeedWorld {
      protected override probe(): NodeProbe {
        return { global: { watched }, region: { copies: { watched } }, threw };
      }
    }
    const random = new Random(`nodes ${seed}`);
    const entropy = { bytes: (length: number) => Uint8Array.from({ length }, () => random.uint32()) };
    const founded = withFirstRealms(
      withAllFeatures(seedTopology({ world: 'planet' }), game),
      [FIRST],
      worldFeatures(game),
    );
    this.#world = new ProbedWorld(founded, game, undefined, () => ({ entropy }));
    const { clock, network } = this.#world;
    deferUntilRead(clock);
    // Nodes may wake between two milliseconds, but a real wall clock gives whole ones. Entries rely on that.
    const wallMs = clock.wallMs.bind(clock);
    clock.wallMs = () => Math.floor(wallMs());
    const centreOf = (node: NodeId): string | undefined => this.#centres.get(this.#sites.get(node));
    network.overhear = (from, to, frame) => {
      network.travelMs = ONE_WAY_MS.get(`${centreOf(from)} ${centreOf(to)}`) ?? 1;
      this.counts.sent(from, to, frame);
    };
  }

  get topology(): Topology {
    return this.#first.topology();
  }

  get realms(): readonly RealmPlan[] {
    return realmsOf(this.topology);
  }

  /** A global node, because gateways may not change the topology. */
  get #first() {
    return this.#world.node(nodeId(1));
  }

  /** Grows the world until it has this many realms, each with this many zones. */
  async grow(realms: number, zones: number): Promise<void> {
    const isReady = (): boolean => [...this.#world.nodes.values()].every((node) => node.isReady());
    await this.run(
      'the start',
      until(() => isReady() && (this.topology.revision ?? 0) > 0),
    );
    for (let at = 1; at < realms; at++) {
      const centre = CENTRES[at % CENTRES.length] ?? FIRST;
      const name = `${centre}${Math.floor(at / CENTRES.length) + 1}`;
      this.#centres.set(name, centre);
      await this.#make(nodesForRealm(name));
      await this.#make({ kind: 'add-realm', name, nodes: [], playersMax: null });
    }
    for (const { name, site, region } of this.realms) {
      for (let nonce = 1; nonce <= zones; nonce++) {
        const [from, on] = [findRegion(this.topology, region)?.name ?? '', `${name}-zone-${nonce}`];
        await this.#make({ ...nodesForRealm(name), nodes: [on], role: 'region', site });
        await this.#make({ kind: 'split-zone', from, on, around: null, map: null, nonce });
      }
    }
    await this.run('the growth', until(isReady));
  }

  /** Moves the clocks until the work is over. `ms` is the time that it should take. */
  async run<Value>(what: string, work: Promise<Value>, ms = 0): Promise<Value> {
    const { clock, failures, lines } = this.#world;
    const isOver = await tickUntil(work, ms + PATIENCE_MS, () => {
      clock.advance(1);
      this.#clients.advance(1);
      if (failures.length > 0) throw failures[0];
    });
    const warnings = lines.filter(({ level }) => level !== 'info').slice(-5);
    prove(isOver, `${what} doesn't end. The last warnings are ${JSON.stringify(warnings)}`);
    return work;
  }

  pass(seconds: number): Promise<void> {
    return this.run('a pause', sleep(seconds * 1_000), seconds * 1_000);
  }

  /** Breaks all links between an added realm and the others. Its players keep their gateway. Returns the repair. */
  cutOff({ site }: RealmPlan): () => void {
    const { network, nodes } = this.#world;
    const isInside = (node: NodeId): boolean => this.#sites.get(node) === site;
    const outside = [...nodes.keys()].filter((node) => !isInside(node));
    const pairs = [...nodes.keys()].filter(isInside).flatMap((a) => outside.map((b) => [a, b] as const));
    for (const pair of pairs) network.cut(...pair);
    return () => pairs.forEach((pair) => network.mend(...pair));
  }

  /** The gateway is a replica of the realm's region. Players are near it, so their frames take no time. */
  socketTo({ region }: RealmPlan): SocketConstructor {
    const gateway = this.#world.node(findRegion(this.topology, region)?.copies.at(-1) ?? nodeId(1));
    const soonOn =
      (clock: VirtualClock): Carry =>
      (deliver) =>
        void clock.wakeAt(clock.monotonicMs(), deliver);
    return memorySocket(gateway.players, soonOn(this.#world.clock), soonOn(this.#clients));
  }

  /** Sends a change, starts its nodes, and waits until it's finished. */
  async #make(change: TopologyChange): Promise<void> {
    const facts = () => ({
      code: { features: this.#world.features },
      running: this.topology.nodes.map(({ name }) => name),
    });
    const send = async (): Promise<void> => {
      for (let isDone = false; !isDone; await sleep(POLL_MS)) {
        const result = await this.#first.changeTopology((now) => withChange(now, change, facts()));
        if (result.kind === 'refused') prove(false, `the world refused ${change.kind}: ${result.sentence}`);
        isDone = result.kind === 'done';
      }
      for (const { id, site } of this.topology.nodes.filter((node) => !this.#world.nodes.has(node.id))) {
        this.#sites.set(id, site);
        this.#world.start(id, this.topology);
      }
      await until(() => {
        const awaited = awaitedBy(this.topology, change, facts());
        prove(typeof awaited !== 'string', `${change.kind} has failed: ${String(awaited)}`);
        return awaited.length === 0;
      });
    };
    await this.run(change.kind, send());
  }
}

async function until(holds: () => boolean): Promise<void> {
  while (!holds()) await sleep(POLL_MS);
}
