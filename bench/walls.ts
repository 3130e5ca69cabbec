// What walls cost: the same steps go through a gateway and a primary, once on the Earth and once on a map.
//
// Players run at full speed between pillars and doors, and send what the client's motion lane would send. Gateway and
// primary share one process and a virtual clock, so the figure leaves out the sockets. No step may be corrected.
import { nodeId, playerId } from '../src/base/id.ts';
import { Random } from '../src/base/random.ts';
import { MotionLane } from '../src/client/motion.ts';
import type { Peers } from '../src/runtime/ports.ts';
import { BatchedSender } from '../src/services/calls/batched-sender.ts';
import { Spaces } from '../src/services/space/spaces.ts';
import { drawnMap, DrawnTerrain, UNITS_PER_TILE } from '../src/sim/play/drawn-terrain.ts';
import { encodeCorrection } from '../src/wire/motion.ts';
import { VirtualClock } from '../test/support/virtual-clock.ts';
import { mustEqual } from './proof.ts';
import { spread, table } from './spread.ts';

const PLAYERS = 2_000;
const SIDE = 1_024;
const SPEED = 5;
const FRAME_MS = 50;
const WALK_MS = 20_000;
const NODE = nodeId(1);
const CORRECTION = encodeCorrection({ sequence: 0, lat: 0, lon: 0, reason: 'too-fast' })[0];

interface Walks {
  readonly terrain: DrawnTerrain;
  /** The updates of each frame. */
  readonly frames: readonly (readonly { readonly player: number; readonly bytes: Uint8Array }[])[];
}

/** Its word is the number of players. */
export async function benchWalls(rounds: number, [count = String(PLAYERS)]: readonly string[]): Promise<void> {
  const players = Number(count);
  const walks = recordWalks(players);
  // The first round only warms the compiler up.
  const timed = Array.from({ length: rounds + 1 }, () => ({
    earth: play(walks, players, false),
    map: play(walks, players, true),
  })).slice(1);
  const line = {
    players: count,
    'on the Earth': spread(timed.map(({ earth }) => earth)),
    'with walls': spread(timed.map(({ map }) => map)),
    'more, in %': spread(timed.map(({ earth, map }) => (map / earth - 1) * 100)),
  };
  process.stdout.write(table([line], 'ms of CPU time for a second of walking, min / median / max of the rounds'));
}

/** One tile in ten is a pillar, and one in a thousand an open door. Players start on the empty rows. */
function recordWalks(players: number): Walks {
  const random = new Random('walls');
  const tileOf = (): string => (random.chance(1, 10) ? '#' : random.chance(1, 1_000) ? '/' : '.');
  const rows = Array.from({ length: SIDE }, (_, y) =>
    Array.from({ length: SIDE }, y % 64 === 0 ? () => '.' : tileOf).join(''),
  );
  const map = drawnMap(1, 'field', rows);
  const terrain = new DrawnTerrain([map], { x: 0.5, y: 0.5 }, SPEED);
  const frames = Array.from({ length: WALK_MS / FRAME_MS }, (): Walks['frames'][number][number][] => []);
  for (let player = 1; player <= players; player++) {
    terrain.move(player, map, { x: random.integer(0, SIDE - 1) + 0.5, y: random.integer(0, SIDE / 64 - 1) * 64 + 0.5 });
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
      lane.moveTo(place, frame * FRAME_MS);
      const bytes = lane.take(frame * FRAME_MS);
      if (bytes !== undefined) updates.push({ player, bytes });
    }
  }
  return { terrain, frames };
}

/** Returns the milliseconds of CPU time for each second. Saves change nothing, so each round starts alike. */
function play({ terrain, frames }: Walks, players: number, hasMaps: boolean): number {
  const clock = new VirtualClock();
  const spaces = new Spaces({
    self: NODE,
    clock,
    logger: { log: () => {} },
    // One node has no peers.
    sender: new BatchedSender(clock, {} as Peers),
    regions: [{ number: 1, name: 'all', westLon: 0, eastLon: 0, copies: [NODE], features: [] }],
    isLand: () => true,
    hasMaps: () => hasMaps,
    mapLog: () => ({ terrain: () => terrain, save: (_, done) => done(true) }),
  });
  spaces.start();
  clock.advance(200);
  let corrections = 0;
  const offer = (bytes: Uint8Array): boolean => {
    if (bytes[0] === CORRECTION) corrections += 1;
    return true;
  };
  const viewer = { offer, crossed: () => {}, superseded: () => {} };
  for (let player = 1; player <= players; player++)
    spaces.presences.enter(playerId(player), { place: terrain.stayOf(player).place, viewer, settle: () => {} });
  corrections = 0;
  const before = process.cpuUsage();
  for (const updates of frames) {
    for (const { player, bytes } of updates) spaces.presences.moved(playerId(player), bytes);
    clock.advance(FRAME_MS);
  }
  const { user, system } = process.cpuUsage(before);
  mustEqual('players in the region', spaces.status()[0]?.players, players);
  mustEqual('corrections', corrections, 0);
  spaces.stop();
  return (user + system) / WALK_MS;
}
