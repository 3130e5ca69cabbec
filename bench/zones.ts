// What each zone's primary spends on the players who walk in one city.
//
// The players of `fan-out` walk in a square and send what the client's motion lane would send. The square's tiles are
// dealt to the zones in strips. All nodes share one process and a virtual clock, and each node's processor time is
// counted by itself. Messages between nodes are encoded and decoded, but there are no sockets, and no logs.
import { type NodeId, nodeId, playerId } from '../src/base/id.ts';
import { tileAt, tileName, type ZoneTile } from '../src/base/zone-tiles.ts';
import { MotionLane } from '../src/client/motion.ts';
import type { Peers } from '../src/runtime/ports.ts';
import { BatchedSender } from '../src/services/calls/batched-sender.ts';
import { Spaces } from '../src/services/space/spaces.ts';
import type { PlannedTile } from '../src/services/topology/tile-plans.ts';
import type { RegionPlan } from '../src/services/topology/topology.ts';
import { encodeCorrection } from '../src/wire/space/motion.ts';
import { decodePeerMessage } from '../src/wire/peers/peer.ts';
import { VirtualClock } from '../test/support/virtual-clock.ts';
import { inSquare, type Walk } from './fan-out/walkers.ts';
import { Meter } from './meter.ts';
import { mustEqual, prove } from './proof.ts';
import { spread, table } from './spread.ts';

const [PLAYERS, ZONES, SECONDS, SIDE_METRES] = [20_000, 6, 5, 10_000];
const WARM_UP_SECONDS = 3;
const STEP_MS = 100;
const PLAYERS_PER_GATEWAY = 4_000;
/** These tiles are 729 m high. */
const SHIFT = 16;
const REGION = 1;
const CORRECTION = encodeCorrection({ sequence: 0, lat: 0, lon: 0, reason: 'too-fast' })[0];

/** Its words are the numbers of players and of zones, the seconds of a round, and the city's width in metres. */
export async function benchZones(rounds: number, words: readonly string[]): Promise<void> {
  const [players = PLAYERS, zones = ZONES, seconds = SECONDS, sideMetres = SIDE_METRES] = words.map(Number);
  const city = new City(inSquare(players, sideMetres), zones);
  city.walk(WARM_UP_SECONDS);
  const shares = Array.from({ length: rounds }, () => city.walk(seconds));
  const rows = [...city.nodes].map(([node, spaces]) => ({
    node: node <= zones + 1 ? `primary of ${node === REGION ? 'the region' : `zone ${node - 1}`}` : 'gateway',
    players: `${spaces.loadOf(node)?.players ?? spaces.presences.count}`,
    ghosts: `${spaces.loadOf(node)?.ghosts ?? ''}`,
    '% of a core': spread(shares.map((share) => share.get(node) ?? 0)),
  }));
  city.stop();
  const title = `${players} players in a city of ${sideMetres} m by ${sideMetres} m, min / median / max of the rounds`;
  process.stdout.write(table(rows, title));
}

class City {
  /** A log's primary has the log's number, and the gateways come after them. */
  readonly nodes = new Map<NodeId, Spaces>();
  readonly #clock = new VirtualClock();
  readonly #meter = new Meter<number>(0, {});
  readonly #walkers: readonly { readonly walk: Walk; readonly lane: MotionLane; readonly gateway: NodeId }[];
  readonly #counts = { frames: 0, corrections: 0, crossings: 0 };

  constructor(walks: readonly Walk[], zones: number) {
    const regions = Array.from({ length: zones + 1 }, (_, at): RegionPlan => {
      const plan = { number: at + 1, name: 'earth', westLon: 0, eastLon: 0, copies: [nodeId(at + 1)], features: [] };
      return at === 0 ? plan : { ...plan, zoneOf: REGION };
    });
    const tiles = zones === 0 ? [] : dealt(walks, zones);
    const gateways = Math.ceil(walks.length / PLAYERS_PER_GATEWAY);
    for (let node = 1; node <= regions.length + gateways; node++) this.#start(nodeId(node), regions, tiles);
    this.#walkers = walks.map((walk, at) => {
      const [lane, gateway] = [new MotionLane(), nodeId(regions.length + 1 + (at % gateways))];
      lane.entered(walk.at(0), STEP_MS, 0);
      this.nodes.get(gateway)?.presences.enter(playerId(at + 1), { place: walk.at(0), viewer: this, settle() {} });
      return { walk, lane, gateway };
    });
  }

  offer(frame: Uint8Array): boolean {
    this.#counts[frame[0] === CORRECTION ? 'corrections' : 'frames'] += 1;
    return true;
  }

  crossed(): void {
    this.#counts.crossings += 1;
  }

  superseded(): void {
    prove(false, 'a player lost their connection');
  }

  /** Returns each node's share of a core, in per cent. */
  walk(seconds: number): ReadonlyMap<NodeId, number> {
    const before = { ...this.#meter.spent };
    for (let step = 0; step < (seconds * 1_000) / STEP_MS; step++) this.#step();
    const usOf = (node: NodeId): number => (this.#meter.spent[node] ?? 0) - (before[node] ?? 0);
    return new Map(Array.from(this.nodes.keys(), (node) => [node, usOf(node) / seconds / 10_000]));
  }

  stop(): void {
    const standing = [...this.nodes].flatMap(([log, spaces]) => [...(spaces.residentsOf(log)?.standing() ?? [])]);
    mustEqual(
      'the number of players in the city',
      new Set(standing.map(({ player }) => player)).size,
      this.#walkers.length,
    );
    mustEqual('the number of corrections', this.#counts.corrections, 0);
    mustEqual('the number of crossings that players noticed', this.#counts.crossings, 0);
    prove(this.#counts.frames > 0, 'no player saw another one');
    for (const spaces of this.nodes.values()) spaces.stop();
  }

  #step(): void {
    this.#clock.advance(STEP_MS);
    const nowMs = this.#clock.monotonicMs();
    const updates = this.#walkers.flatMap(({ walk, lane, gateway }, at) => {
      walk.step(nowMs);
      lane.moveTo(walk.at(nowMs), nowMs);
      const bytes = lane.take(nowMs);
      return bytes === undefined ? [] : [{ gateway, player: playerId(at + 1), bytes }];
    });
    for (const [gateway, own] of Map.groupBy(updates, (update) => update.gateway)) {
      const presences = this.nodes.get(gateway)?.presences;
      this.#meter.run(gateway, () => own.forEach(({ player, bytes }) => presences?.moved(player, bytes)));
    }
  }

  #start(self: NodeId, regions: readonly RegionPlan[], tiles: readonly PlannedTile[]): void {
    const clock = this.#meter.clock(this.#clock, self);
    const queued: { readonly to: NodeId; readonly frame: Uint8Array }[] = [];
    const receive = (to: NodeId, frame: Uint8Array): void => {
      const message = decodePeerMessage(frame);
      if (message.kind === 'space') this.nodes.get(to)?.received(self, message.region, message.body);
    };
    const peers: Peers = {
      connected: () => true,
      send: (to, frame) => void queued.push({ to, frame }),
      flush: () => {
        for (const [to, sent] of Map.groupBy(queued.splice(0), (each) => each.to))
          this.#clock.defer(() => this.#meter.run(to, () => sent.forEach(({ frame }) => receive(to, frame))));
      },
      listen() {},
      close: () => Promise.resolve(),
    };
    const sender = new BatchedSender(clock, peers);
    const spaces = new Spaces({ self, clock, logger: { log() {} }, sender, regions, tiles, isLand: () => true });
    this.nodes.set(self, spaces);
    spaces.start();
  }
}

/** Deals the tiles from west to east, so that each zone gets about as many players. */
function dealt(walks: readonly Walk[], zones: number): readonly PlannedTile[] {
  const all = walks.map((walk) => tileAt(walk.at(0), SHIFT)).sort((a, b) => a.x - b.x || a.y - b.y);
  const byName = new Map<string, ZoneTile & { readonly log: number }>();
  for (const [at, tile] of all.entries()) {
    const log = REGION + 1 + Math.floor((at * zones) / all.length);
    if (!byName.has(tileName(tile))) byName.set(tileName(tile), { ...tile, log });
  }
  return Array.from(byName.values(), (tile) => ({ ...tile, region: REGION, generation: 1 }));
}
