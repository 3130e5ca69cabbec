// What walls cost: the same steps go through a gateway and a primary, once on the Earth and once on a map.
//
// Players run at full speed between pillars and doors, and send what the client's motion lane would send. Gateway and
// primary share one process and a virtual clock. One line counts their logic alone, and the other adds the players'
// WebSockets. Both leave out the entries that save stays, and the links between nodes. No step may be corrected.
import { setImmediate } from 'node:timers/promises';
import { LEVEL_UP } from '../src/base/height.ts';
import { nodeId, playerId } from '../src/base/id.ts';
import { Random } from '../src/base/random.ts';
import { MotionLane } from '../src/client/motion.ts';
import type { Peers } from '../src/runtime/ports.ts';
import { BatchedSender } from '../src/services/calls/batched-sender.ts';
import { Spaces } from '../src/services/space/spaces.ts';
import { UNITS_PER_TILE } from '../test/support/drawn-terrain.ts';
import { encodeCorrection } from '../src/wire/space/motion.ts';
import type { Terrain } from '../src/world/terrain/terrain.ts';
import { VirtualClock } from '../test/support/virtual-clock.ts';
import { mustEqual } from './proof.ts';
import { spread, table } from './spread.ts';
import { byCalls, bySockets, type Carrier } from './walls-carriers.ts';
import type { Frames } from './walls-clients.ts';
import { fieldOfPillars, SPEED } from './walls-terrain.ts';

const PLAYERS = 2_000;
export const FRAME_MS = 50;
const SECONDS = 20;
const NODE = nodeId(1);
const CORRECTIONS = [{}, { up: LEVEL_UP }].map(
  (height) => encodeCorrection({ sequence: 0, lat: 0, lon: 0, ...height, reason: 'too-fast' })[0],
);

export interface Walks {
  readonly terrain: Terrain;
  readonly players: number;
  readonly frames: Frames;
}

/** What one second of walking costs. */
export interface Cost {
  readonly cpuMs: number;
  readonly frames: number;
  readonly bytes: number;
}

/** Its words are the number of players, and the seconds that they walk in a round. */
export async function benchWalls(rounds: number, words: readonly string[]): Promise<void> {
  const [players = PLAYERS, seconds = SECONDS] = words.map(Number);
  const walks = recordWalks(players, seconds);
  const lines = [
    { sockets: 'left out', ...(await compare(walks, byCalls(walks.frames), rounds)) },
    { sockets: 'included', ...(await compare(walks, await bySockets(walks.frames, players), rounds)) },
  ];
  const updates = (walks.frames.flat().length / players / seconds).toFixed(1);
  process.stdout.write(`${players} players send ${updates} updates a second each, on both sides.\n`);
  process.stdout.write(table(lines, 'ms of CPU time for a second of walking, min / median / max of the rounds'));
}

async function compare(walks: Walks, carrier: Carrier, rounds: number): Promise<Record<string, string>> {
  const all: { readonly earth: Cost; readonly map: Cost }[] = [];
  for (let round = 0; round <= rounds; round++)
    all.push({ earth: await play(walks, carrier, false), map: await play(walks, carrier, true) });
  await carrier.close();
  // The first round only warms the compiler up.
  const timed = all.slice(1);
  const more = (of: keyof Cost): string => spread(timed.map(({ earth, map }) => (map[of] / earth[of] - 1) * 100));
  return {
    'on the Earth': spread(timed.map(({ earth }) => earth.cpuMs)),
    'with walls': spread(timed.map(({ map }) => map.cpuMs)),
    'more, in %': more('cpuMs'),
    'more frames, in %': more('frames'),
    'more bytes, in %': more('bytes'),
  };
}

function recordWalks(players: number, seconds: number): Walks {
  const random = new Random('walls');
  const terrain = fieldOfPillars(random, players);
  const map = terrain.register.start;
  const frames = Array.from({ length: (seconds * 1_000) / FRAME_MS }, (): Frames[number][number][] => []);
  for (let player = 1; player <= players; player++) {
    const lane = new MotionLane();
    let { place } = terrain.stayOf(player);
    let angle = 0;
    lane.entered(place, 100, 0);
    for (const [frame, updates] of frames.entries()) {
      const units = (SPEED * UNITS_PER_TILE * FRAME_MS) / 1_000;
      const wanted = {
        lat: place.lat + Math.trunc(Math.sin(angle) * units),
        lon: place.lon + Math.trunc(Math.cos(angle) * units),
      };
      const from = place;
      place = map.tiles.slide(from, wanted, map.closed);
      if (frame === 0 || place === from || random.chance(1, 40)) angle = random.integer(0, 628) / 100;
      lane.moveTo(place, frame * FRAME_MS, map);
      const bytes = lane.take(frame * FRAME_MS);
      if (bytes !== undefined) updates.push({ player, bytes });
    }
  }
  return { terrain, players, frames };
}

/** Saves change nothing, so each round starts alike. */
export async function play({ terrain, players, frames }: Walks, carrier: Carrier, hasMaps: boolean): Promise<Cost> {
  const clock = new VirtualClock();
  const hasLevel = terrain.stayOf(1).map.level !== undefined;
  const spaces = new Spaces({
    self: NODE,
    clock,
    logger: { log: () => {} },
    // One node has no peers.
    sender: new BatchedSender(clock, {} as Peers),
    regions: [{ number: 1, name: 'all', westLon: 0, eastLon: 0, copies: [NODE], features: [] }],
    isLand: () => true,
    hasMaps: () => hasMaps,
    needsLevels: () => hasLevel,
    mapLog: () => ({ terrain: () => terrain, save: (_, done) => done(true) }),
  });
  spaces.start();
  clock.advance(200);
  let sent = { corrections: 0, frames: 0, bytes: 0 };
  for (let player = 1; player <= players; player++) {
    const offer = (bytes: Uint8Array): boolean => {
      if (CORRECTIONS.includes(bytes[0])) sent.corrections += 1;
      sent.frames += 1;
      sent.bytes += bytes.length;
      return carrier.send(player, bytes);
    };
    const viewer = { offer, crossed: () => {}, superseded: () => {} };
    spaces.presences.enter(playerId(player), { place: terrain.stayOf(player).place, viewer, settle: () => {} });
  }
  await setImmediate();
  sent = { corrections: 0, frames: 0, bytes: 0 };
  const moved = (player: number, bytes: Uint8Array): void => spaces.presences.moved(playerId(player), bytes);
  const before = process.cpuUsage();
  for (const frame of frames.keys()) {
    await carrier.deliver(frame, moved);
    clock.advance(FRAME_MS);
    await setImmediate();
  }
  const { user, system } = process.cpuUsage(before);
  mustEqual('players in the region', spaces.status()[0]?.players, players);
  mustEqual('corrections', sent.corrections, 0);
  spaces.stop();
  const seconds = (frames.length * FRAME_MS) / 1_000;
  return { cpuMs: (user + system) / 1_000 / seconds, frames: sent.frames / seconds, bytes: sent.bytes / seconds };
}
