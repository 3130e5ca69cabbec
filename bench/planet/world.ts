// Runs a world of shipped nodes in this process, in virtual time, with the delays of `--wan` but without their jitter.
import { setImmediate as turn } from 'node:timers/promises';
import { sleep } from '../../examples/quest/bots/bot.ts';
import { type NodeId, nodeId } from '../../src/base/id.ts';
import { Random } from '../../src/base/random.ts';
import type { Socket, SocketConstructor } from '../../src/client/connection.ts';
import { wanDelays } from '../../src/host/faults/wan.ts';
import type { StateMachine } from '../../src/protocols/state-machine.ts';
import type { PlayerLink, PlayerListener } from '../../src/runtime/ports.ts';
import { movingZones, withChosenTiles, withZoneSplit, zoneOfSplit } from '../../src/services/changes/zone-edits.ts';
import type { NodeProbe } from '../../src/services/node-probe.ts';
import { nodeName, seedTopology, type Topology } from '../../src/services/topology/topology.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { SeedWorld } from '../../test/support/seed-world.ts';
import type { VirtualClock } from '../../test/support/virtual-clock.ts';
import { prove } from '../proof.ts';
import { LogCounts } from './log-counts.ts';
import type { Shape, Site, Zone } from './shape.ts';

type Listener = (event: { readonly code: number; readonly data: unknown }) => void;

const PATIENCE_MS = 180_000;
const POLL_MS = 100;
/** The default world has a node for each data centre, with that centre's name. */
const ONE_WAY_MS = new Map(
  wanDelays(seedTopology({ world: 'wan' })).map(({ from, to, fault }) => [`${from} ${to}`, fault.delayMs]),
);

export class PlanetWorld {
  readonly counts: LogCounts = new LogCounts();
  readonly shape: Shape;
  readonly #world: SeedWorld;
  readonly #clients: VirtualClock;
  #links = 0;

  constructor(shape: Shape, game: readonly Feature[], clients: VirtualClock, seed: number) {
    this.shape = shape;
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
    this.#world = new ProbedWorld(shape.topology, game, undefined, () => ({ entropy }));
    const { clock, network } = this.#world;
    // A real loop reads all that has arrived before it does deferred work. That is how commands share an entry.
    clock.defer = (run) => void clock.wakeAt(clock.monotonicMs(), run);
    // Nodes may wake between two milliseconds, but a real wall clock gives whole ones. Entries rely on that.
    const wallMs = clock.wallMs.bind(clock);
    clock.wallMs = () => Math.floor(wallMs());
    network.overhear = (from, to, frame) => {
      network.travelMs = ONE_WAY_MS.get(`${shape.siteOf(from).centre} ${shape.siteOf(to).centre}`) ?? 1;
      this.counts.sent(from, to, frame);
    };
  }

  get topology(): Topology {
    return this.#first.topology();
  }

  /** A global node, because gateways may not change the topology. */
  get #first() {
    return this.#world.node(nodeId(1));
  }

  /** Waits for all nodes, and splits off the zones. */
  async start(): Promise<void> {
    const isReady = (): boolean => [...this.#world.nodes.values()].every((node) => node.isReady());
    await this.run(
      'the start',
      until(() => isReady() && (this.topology.revision ?? 0) > 0),
    );
    for (const zone of this.shape.zones) await this.run('a split', this.#split(zone));
  }

  /** Moves the clocks until the work is over. `ms` is the time that it should take. */
  async run<Value>(what: string, work: Promise<Value>, ms = 0): Promise<Value> {
    const progress = { isOver: false };
    const end = (): void => void (progress.isOver = true);
    work.then(end, end);
    for (let passedMs = 0; !progress.isOver; passedMs++) {
      if (passedMs > ms + PATIENCE_MS) {
        const lines = this.#world.lines.filter(({ level }) => level !== 'info').slice(-5);
        prove(false, `${what} doesn't end. The last warnings are ${JSON.stringify(lines)}`);
      }
      this.#world.clock.advance(1);
      this.#clients.advance(1);
      await turn();
      if (this.#world.failures.length > 0) throw this.#world.failures[0];
    }
    return work;
  }

  pass(seconds: number): Promise<void> {
    return this.run('a pause', sleep(seconds * 1_000), seconds * 1_000);
  }

  /** Breaks all links between this site and the others. Its players keep their gateway. Returns the repair. */
  cutOff(site: Site): () => void {
    const { network, nodes } = this.#world;
    const isInside = (node: NodeId): boolean => this.shape.siteOf(node) === site;
    const outside = [...nodes.keys()].filter((node) => !isInside(node));
    const pairs = [...nodes.keys()].filter(isInside).flatMap((a) => outside.map((b) => [a, b] as const));
    for (const pair of pairs) network.cut(...pair);
    return () => pairs.forEach((pair) => network.mend(...pair));
  }

  /** Players are near their gateway, so their frames take no time. */
  socketTo(site: Site): SocketConstructor {
    const gateway = this.#world.node(site.gateway).players as PlayerListener;
    const soonOn = (clock: VirtualClock) => (run: () => void) => Boolean(clock.wakeAt(clock.monotonicMs(), run));
    const [toGateway, toClient] = [soonOn(this.#world.clock), soonOn(this.#clients)];
    const nextNumber = (): number => ++this.#links;
    return class implements Socket {
      binaryType = '';
      readonly bufferedAmount = 0;
      readonly #listeners = new Map<string, Listener>();
      readonly #link: PlayerLink = {
        number: nextNumber(),
        sendText: (text) => this.#emit('message', text),
        sendBinary: (bytes) => this.#emit('message', new Uint8Array(bytes).buffer),
        queuedBytes: () => 0,
        close: (code) => void this.#emit('close', '', code),
      };

      constructor() {
        toGateway(() => {
          gateway.opened(this.#link);
          this.#emit('open', '');
        });
      }

      addEventListener(type: string, listener: Listener): void {
        this.#listeners.set(type, listener);
      }

      send(data: string | Uint8Array): void {
        toGateway(() => (typeof data === 'string' ? gateway.text(this.#link, data) : gateway.binary(this.#link, data)));
      }

      close(): void {
        toGateway(() => gateway.closed(this.#link));
      }

      #emit(type: string, data: unknown, code = 0): boolean {
        return toClient(() => this.#listeners.get(type)?.({ code, data }));
      }
    };
  }

  async #split({ region, copies, tiles }: Zone): Promise<void> {
    const { regions, nodes } = this.topology;
    const [primary] = copies as [NodeId];
    const from = regions.find(({ number }) => number === region)?.name ?? '';
    const change = { from, on: nodeName({ nodes }, primary), around: null, nonce: primary };
    const facts = { code: { features: this.#world.features }, running: nodes.map(({ name }) => name) };
    const edit = (before: Topology): Topology | string => {
      if (zoneOfSplit(before, change)) return before;
      const split = withZoneSplit(before, change, facts);
      if (typeof split === 'string') return split;
      const zone = zoneOfSplit(split, change);
      const placed = split.regions.map((plan) => (plan === zone ? { ...plan, copies } : plan));
      return withChosenTiles({ ...split, regions: placed }, zone?.number ?? 0, tiles);
    };
    for (let isDone = false; !isDone; await sleep(2 * POLL_MS)) {
      const result = await this.#first.changeTopology(edit);
      if (result.kind === 'refused') prove(false, `the world refused a zone: ${result.sentence}`);
      isDone = result.kind === 'done';
    }
    await until(() => movingZones(this.topology, region).length === 0);
  }
}

async function until(holds: () => boolean): Promise<void> {
  while (!holds()) await sleep(POLL_MS);
}
