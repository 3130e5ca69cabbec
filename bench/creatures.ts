// What players and creatures cost a region: processor time of the primary, of another copy and of a gateway, and bytes.
//
// In one process and in virtual time, without disks and sockets; nodes exchange the bytes that they exchange in a real world.
// Players walk about in towns, and creatures hunt them with a turn every half second: see `hunting-grounds.ts`.
// Its words are numbers of players, of creatures, and of players in each town: `5000 10000 25`. With the word `paths` it
// plays on a map with walls. With the word `delay` it measures a real world: `sight-delay.ts`.
import { type NodeId, nodeId, playerId } from '../src/base/id.ts';
import { Random } from '../src/base/random.ts';
import type { Peers } from '../src/runtime/ports.ts';
import { BatchedSender } from '../src/services/calls/batched-sender.ts';
import { Spaces } from '../src/services/space/spaces.ts';
import { Turns } from '../src/services/space/turns.ts';
import type { Place } from '../src/wire/calls/calls.ts';
import { decodeCommand, decodeReply, serviceCommand } from '../src/wire/calls/command.ts';
import { encodeUpdate } from '../src/wire/space/motion.ts';
import { decodePeerMessage } from '../src/wire/peers/peer.ts';
import { decodeWith } from '../src/wire/schema.ts';
import { THINGS } from '../src/wire/space/things.ts';
import { turn, WIDE_TURN, wideTurn } from '../src/wire/space/turns.ts';
import { onlyThese } from '../src/world/core/feature-versions.ts';
import { createVersionedMachine, type VersionedMachine } from '../src/world/group-machine.ts';
import { hasMaps, terrainOf } from '../src/world/maps/plots.ts';
import { PLOTS, saveStays, type Terrain } from '../src/world/terrain/terrain.ts';
import { shownNotice } from '../src/world/hooks/shown-rows.ts';
import { VirtualClock } from '../test/support/virtual-clock.ts';
import { Meter } from './meter.ts';
import { earth, type HuntingGround, walledMap } from './hunting-grounds.ts';
import { benchSightDelay } from './sight-delay.ts';
import { mustBeDone, mustEqual, prove } from './proof.ts';
import { spread, table } from './spread.ts';

const SECONDS = 20;
/** Until everybody is there and was shown everything, and creatures think. */
const WARM_UP_SECONDS = 5;
const [PRIMARY, GATEWAY] = [nodeId(1), nodeId(2)];
const PLAN = { number: 1, name: 'eu', westLon: 0, eastLon: 0, copies: [PRIMARY], features: [] };
const HERE = { number: 1, name: 'eu', otherRegions: [], homeOf: () => undefined };

const PARTS = {
  creatures: 'creatures at the primary, % of a core',
  players: 'players at the primary, % of a core',
  replica: 'another copy, % of a core',
  gateway: 'the gateway of all players, % of a core',
} as const;
type Part = keyof typeof PARTS | 'rest';

interface Counts {
  turns: number;
  entries: number;
  logBytes: number;
  thingBytes: number;
  playerBytes: number;
}

interface Costs extends Counts {
  /** Microseconds of processor time. */
  readonly spent: Readonly<Record<Part, number>>;
}

export async function benchCreatures(rounds: number, words: readonly string[]): Promise<void> {
  if (words.includes('delay')) return benchSightDelay(rounds);
  const hasPaths = words.includes('paths');
  const numbers = words.filter((word) => word !== 'paths').map(Number);
  const [players = hasPaths ? 2_000 : 5_000, creatures = hasPaths ? 4_000 : 10_000, town = 25] = numbers;
  const all: Costs[] = [];
  for (let round = 1; round <= rounds; round++) {
    const random = new Random(`creatures ${round}`);
    const ground = (hasPaths ? walledMap : earth)(random, { players, creatures, town });
    all.push(await new Wilderness(random, ground).live());
  }
  const rate = (count: (costs: Costs) => number): string => spread(all.map((costs) => count(costs) / SECONDS));
  const rows = [
    ...Object.entries(PARTS).map(([part, what]) => ({ what, value: rate(({ spent }) => spent[part as Part] / 1e4) })),
    { what: 'turns of creatures a second', value: rate(({ turns }) => turns) },
    { what: 'entries a second', value: rate(({ entries }) => entries) },
    { what: 'log, KB a second', value: rate(({ logBytes }) => logBytes / 1_000) },
    {
      what: 'frames of things for each player, KB a second',
      value: rate(({ thingBytes }) => thingBytes / 1_000 / players),
    },
    {
      what: 'frames of players for each player, KB a second',
      value: rate(({ playerBytes }) => playerBytes / 1_000 / players),
    },
  ];
  process.stdout.write(
    table(
      rows,
      `${players} players and ${creatures} creatures${hasPaths ? ' with paths' : ''}, ${town} players in a town, min / median / max of ${rounds}`,
    ),
  );
}

class Wilderness {
  readonly #clock = new VirtualClock();
  readonly #meter = new Meter<Part>('rest', { creatures: 0, players: 0, replica: 0, gateway: 0, rest: 0 });
  readonly #random: Random;
  readonly #machines: readonly VersionedMachine[];
  readonly #hasMaps: boolean;
  readonly #places: Place[];
  readonly #nodes: ReadonlyMap<NodeId, Spaces>;
  readonly #turns: Turns;
  readonly #counts: Counts = { turns: 0, entries: 0, logBytes: 0, thingBytes: 0, playerBytes: 0 };
  #knownTerrain: Terrain | undefined;
  #index = 0;

  constructor(random: Random, ground: HuntingGround) {
    this.#random = random;
    this.#machines = [0, 1].map(() => createVersionedMachine(onlyThese(ground.features), HERE));
    this.#hasMaps = hasMaps(ground.features);
    this.#nodes = new Map([PRIMARY, GATEWAY].map((self) => [self, this.#spacesOf(self)]));
    const [{ sights }, space] = [this.#at(PRIMARY), this.#at(PRIMARY)];
    sights.ofLog(1, [shownNotice([], true)]);
    this.#turns = new Turns(this.#meter.clock(this.#clock, 'creatures'), {
      near: (region, place, metres, max) => space.near(region, place, metres, max),
      seenAt: (region, player) => space.seenAt(region, player),
      people: (region) => space.people(region),
    });
    const [primary] = this.#machines;
    const propose = (command: Uint8Array, answer: (said: never) => void): void => {
      const { call, args } = decodeCommand(command);
      this.#counts.turns += decodeWith((call.endsWith(WIDE_TURN) ? wideTurn : turn).args, args).turns.length;
      answer({ kind: 'answered', reply: this.#apply(command) } as never);
    };
    if (primary !== undefined) this.#turns.add({ number: 1, propose, timeMs: () => this.#clock.wallMs() }, primary);
    this.#places = ground.fill({ apply: (command) => this.#apply(command), terrain: () => this.#terrain });
  }

  async live(): Promise<Costs> {
    const { presences, sights } = this.#at(GATEWAY);
    for (const node of this.#nodes.values()) node.start();
    const viewer = {
      offer: (frame: Uint8Array | string): boolean => {
        this.#counts[frame[0] === THINGS ? 'thingBytes' : 'playerBytes'] += frame.length;
        return true;
      },
      crossed() {},
      superseded() {},
    };
    let entered = 0;
    const settle = ({ kind }: { readonly kind: string }): void => void (entered += Number(kind === 'done'));
    // A primary with maps lets players in after its first tick.
    if (this.#hasMaps) await this.#clock.live(200);
    for (const [at, place] of this.#places.entries()) {
      if (this.#hasMaps) presences.appear(playerId(at + 1), { viewer, settle });
      else presences.enter(playerId(at + 1), { place, viewer, settle });
      sights.watch(playerId(at + 1), viewer);
    }
    this.#turns.start();
    await this.#pass(WARM_UP_SECONDS);
    mustEqual('the number of players who entered', entered, this.#places.length);
    const [counts, spent] = [{ ...this.#counts }, { ...this.#meter.spent }];
    await this.#pass(SECONDS);
    this.#turns.stop();
    for (const node of this.#nodes.values()) node.stop();
    const counted = less(this.#counts, counts);
    for (const [what, count] of Object.entries(counted)) prove(count > 0, `it counted no ${what}`);
    const states = this.#machines.map(({ machine }) => Buffer.from(machine.snapshot()).toString('base64'));
    prove(new Set(states).size === 1, 'the two copies differ');
    return { ...counted, spent: less(this.#meter.spent, spent) };
  }

  async #pass(seconds: number): Promise<void> {
    for (let step = 0; step < seconds * 10; step++) {
      this.#meter.run('gateway', () => this.#walk(step));
      await this.#clock.live(100);
    }
  }

  /** Everybody turns once a second. A player who would meet a wall rests for that second. */
  #walk(step: number): void {
    const timeMs = this.#clock.monotonicMs();
    const { presences } = this.#at(GATEWAY);
    const map = this.#terrain?.stayOf(1).map;
    for (let at = step % 10; at < this.#places.length; at += 10) {
      const place = this.#places[at] as Place;
      const { lat, lon } = place;
      const wanted = { north: this.#random.integer(-180, 180), east: this.#random.integer(-180, 180) };
      const isFree = map?.tiles.canStep(place, { lat: lat + wanted.north, lon: lon + wanted.east }, map.closed) ?? true;
      const { north, east } = isFree ? wanted : { north: 0, east: 0 };
      presences.moved(playerId(at + 1), encodeUpdate({ sequence: timeMs, timeMs, lat, lon, north, east }));
      this.#places[at] = { lat: lat + north, lon: lon + east };
    }
  }

  /** Returns the primary's reply. */
  #apply(command: Uint8Array): Uint8Array {
    this.#index += 1;
    this.#counts.entries += 1;
    this.#counts.logBytes += command.length;
    const entry = { index: this.#index, timeMs: this.#clock.wallMs(), command };
    const [primary, replica] = this.#machines;
    prove(primary !== undefined, 'the region has no primary');
    const { notices, reply } = this.#meter.run('creatures', () => primary.machine.apply(entry));
    mustBeDone('a command of the region', decodeReply(reply));
    this.#meter.run('replica', () => replica?.machine.apply(entry));
    this.#meter.run('creatures', () => this.#at(PRIMARY).sights.ofLog(1, notices));
    return reply;
  }

  get #terrain(): Terrain | undefined {
    return (this.#knownTerrain ??= terrainOf(
      (name) => this.#machines[0]?.parts().find(({ feature }) => feature.name === name)?.state,
    ));
  }

  #at(node: NodeId): Spaces {
    return this.#nodes.get(node) as Spaces;
  }

  #spacesOf(self: NodeId): Spaces {
    const clock = this.#meter.clock(this.#clock, partOf(self));
    const [to] = [PRIMARY, GATEWAY].filter((node) => node !== self) as [NodeId];
    let frames: Uint8Array[] = [];
    const peers: Peers = {
      connected: () => true,
      send: (_, frame) => void frames.push(frame),
      flush: () => {
        const sent = frames;
        frames = [];
        this.#clock.defer(() =>
          this.#meter.run(partOf(to), () => sent.forEach((frame) => this.#received(self, to, frame))),
        );
      },
      listen() {},
      close: () => Promise.resolve(),
    };
    return new Spaces({
      self,
      clock,
      logger: { log() {} },
      sender: new BatchedSender(clock, peers),
      regions: [PLAN],
      isLand: () => true,
      hasMaps: () => this.#hasMaps,
      mapLog: () => ({
        terrain: () => this.#terrain,
        save: (stays, done) => {
          this.#apply(serviceCommand({ name: `${PLOTS}.save`, shape: saveStays }, stays));
          done(true);
        },
      }),
    });
  }

  #received(from: NodeId, to: NodeId, frame: Uint8Array): void {
    const message = decodePeerMessage(frame);
    if (message.kind === 'space') this.#at(to).received(from, message.region, message.body);
  }
}

function partOf(node: NodeId): Part {
  return node === PRIMARY ? 'players' : 'gateway';
}

function less<Figures extends { [Name in keyof Figures]: number }>(now: Figures, before: Figures): Figures {
  return Object.fromEntries(
    Object.entries<number>(now).map(([name, value]) => [name, value - before[name as keyof Figures]]),
  ) as Figures;
}
