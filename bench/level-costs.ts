// What a level costs: players run on it with Rapier's physics, and go the same ways on tiles without walls.
//
// As in `walls.ts`, a gateway and a primary share one process, and no step may be corrected. A third side has each
// triangle cut into ten. "A step" counts only the primary's check and prediction, without viewers.
import { levelBlueprintOf } from '../src/authoring/maps/level-blueprint.ts';
import { playerId } from '../src/base/id.ts';
import { type LevelMeshes, type Mesh, type Point3, USUAL_BODY } from '../src/base/levels/level.ts';
import { packLevel } from '../src/base/levels/packed-level.ts';
import { Random } from '../src/base/random.ts';
import { gridOf } from '../src/base/tile-grid.ts';
import { MotionLane } from '../src/client/motion.ts';
import { decodeUpdate } from '../src/wire/space/motion.ts';
import { MapRegion } from '../src/world/space/walking/map-region.ts';
import type { Blueprint } from '../src/world/terrain/atlas.ts';
import type { MapPoint } from '../src/world/terrain/ground.ts';
import { anyStart, Hands } from '../test/sim/steps/level-scenario.ts';
import { LEVEL_SPEED, LevelTerrain } from '../test/support/level-terrain.ts';
import { levelsIn } from './level-files.ts';
import { median, type Row, table } from './spread.ts';
import { byCalls, bySockets, type Carrier } from './walls-carriers.ts';
import type { Frames } from './walls-clients.ts';
import { plotsWith } from './walls-terrain.ts';
import { FRAME_MS, play, type Walks } from './walls.ts';

const [PLAYERS, WAYS, SECONDS, DOORS] = [500, 100, 6, 20];
/** The compiler needs this many rounds. After only one, the cheap side still looked twice as dear as it is. */
const WARM_ROUNDS = 4;
/** Physics makes this many steps in each frame. */
const STEPS = 3;
const STEP_MS: number = FRAME_MS / STEPS;
const USE = { name: 'map', isStart: false, isInstanced: false, metresPerTile: 1, shift: { x: 0, y: 0 } };

type Way = readonly Point3[];

export async function benchLevelCosts(rounds: number, files: readonly string[]): Promise<void> {
  const rows: Row[] = [];
  for await (const [name, meshes] of levelsIn(files))
    for (const jumps of [false, true])
      rows.push({ level: name, jumps: jumps ? 'yes' : 'no', ...(await costsOf(meshes, jumps, rounds)) });
  process.stdout.write(
    table(rows, `processor time of ${PLAYERS} players, on tiles → on the level, medians of the rounds`),
  );
}

async function costsOf(meshes: LevelMeshes, jumps: boolean, rounds: number): Promise<Row> {
  const ways = await record(meshes, jumps);
  const [tiles, level] = [onTiles(ways), onLevel(meshes, ways)];
  const fine = onLevel({ ...meshes, solids: cutInTen(meshes.solids) }, ways);
  const steps = Array.from({ length: WARM_ROUNDS + rounds }, () => [tiles, level, fine].map(stepMicroseconds)).slice(
    WARM_ROUNDS,
  );
  const [flatUs = 0, usualUs = 0, fineUs = 0] = [0, 1, 2].map((side) => median(steps.map((each) => each[side] ?? 0)));
  return {
    'updates a second': [tiles, level]
      .map(({ frames }) => (frames.flat().length / PLAYERS / SECONDS).toFixed(1))
      .join(' → '),
    'µs a step': `${flatUs.toFixed(1)} → ${usualUs.toFixed(1)}`,
    'ten times the triangles': `× ${(fineUs / usualUs).toFixed(2)}`,
    'µs a player and second, without sockets': await compare(
      [tiles, level],
      async ({ frames }) => byCalls(frames),
      rounds,
    ),
    'with sockets': await compare([tiles, level], ({ frames }) => bySockets(frames, PLAYERS), rounds),
  };
}

/** The sides take turns. */
async function compare(
  sides: readonly Walks[],
  carry: (walks: Walks) => Promise<Carrier>,
  rounds: number,
): Promise<string> {
  const timed = [];
  for (const walks of sides) timed.push({ walks, carrier: await carry(walks), ms: [] as number[] });
  for (let round = 0; round < WARM_ROUNDS + rounds; round++)
    for (const { walks, carrier, ms } of timed) ms.push((await play(walks, carrier, true)).cpuMs);
  for (const { carrier } of timed) await carrier.close();
  const [tiles = 0, level = 0] = timed.map(({ ms }) => (1_000 * median(ms.slice(WARM_ROUNDS))) / PLAYERS);
  return `${tiles.toFixed(0)} → ${level.toFixed(0)} (× ${(level / tiles).toFixed(2)})`;
}

function stepMicroseconds({ terrain, frames }: Walks): number {
  const region = new MapRegion({ name: 'maps', terrain: () => terrain });
  for (let player = 1; player <= PLAYERS; player++) {
    region.enter(playerId(player), terrain.stayOf(player).place, 0);
    region.heard(playerId(player), Infinity, 0);
  }
  const steps = frames.flatMap((updates, frame) =>
    updates.map(({ player, bytes }) => ({
      player: playerId(player),
      update: decodeUpdate(bytes),
      nowMs: frame * FRAME_MS,
    })),
  );
  const before = process.cpuUsage();
  for (const { player, update, nowMs } of steps) region.move(player, update, nowMs);
  const { user, system } = process.cpuUsage(before);
  return (user + system) / steps.length;
}

/** Leaves out the ways that fall off the level. */
async function record(meshes: LevelMeshes, jumps: boolean): Promise<readonly Way[]> {
  const { RapierBody } = await import('../test/support/rapier-body.ts');
  const [{ level }, body, random] = [
    new LevelTerrain(meshes, { x: 0, y: 0, z: 0 }),
    new RapierBody(meshes.solids),
    new Random('ways'),
  ];
  const ways: Way[] = [];
  while (ways.length < WAYS) {
    const [hands, way] = [new Hands(random), [anyStart(level, body, random)]];
    body.put(way[0] ?? body.feet);
    while (way.length <= (1_000 * SECONDS) / STEP_MS && 100 * body.feet.y > level.solids.lowest - 200) {
      const wish = hands.wish(STEP_MS);
      body.move({ ...wish, jumps: jumps && wish.jumps }, STEP_MS / 1_000);
      way.push(body.feet);
    }
    if (way.length > (1_000 * SECONDS) / STEP_MS) ways.push(way);
  }
  body.free();
  return ways;
}

function onLevel(meshes: LevelMeshes, ways: readonly Way[]): Walks {
  const level = { kind: 'level', file: 'level', packed: packLevel(meshes), objects: [] } as const;
  return walksOn(levelBlueprintOf(level, USE, USUAL_BODY), ways);
}

function onTiles(ways: readonly Way[]): Walks {
  const half = Math.ceil(ways.flat().reduce((most, { x, z }) => Math.max(most, Math.abs(x), Math.abs(z)), 0)) + 20;
  const grid = gridOf(Array.from({ length: 2 * half }, () => '.'.repeat(2 * half)));
  const blueprint = { ...USE, grid, objects: [], spawn: { x: 1, y: 1 }, hash: 'tiles', edition: 'tiles' };
  return walksOn(
    blueprint,
    ways.map((way) => way.map(({ x, z }) => ({ x: x + half, y: z + half }))),
  );
}

/** Open doors stand where some of the ways end. */
function walksOn(blueprint: Blueprint, ways: readonly (readonly MapPoint[])[]): Walks {
  const own = Array.from({ length: PLAYERS }, (_, at) => ways[at % ways.length] ?? []);
  const doors = ways.slice(0, DOORS).flatMap((way) => way.slice(-1));
  const terrain = plotsWith(
    blueprint,
    LEVEL_SPEED,
    own.flatMap((way) => way.slice(0, 1)),
    doors,
  );
  const { ground } = terrain.register.start;
  const frames = Array.from({ length: (SECONDS * 1_000) / FRAME_MS }, (): Frames[number][number][] => []);
  for (const [at, way] of own.entries()) {
    const lane = new MotionLane();
    lane.entered(terrain.stayOf(at + 1).place, 100, 0);
    for (const [step, point] of way.entries()) {
      lane.moveTo(ground.placeOf(point), step * STEP_MS);
      const bytes = step % STEPS === 0 ? lane.take(step * STEP_MS) : undefined;
      if (bytes !== undefined) frames[step / STEPS]?.push({ player: at + 1, bytes });
    }
  }
  return { terrain, players: PLAYERS, frames };
}

/** Cuts each triangle into nine like it, and one of those in two. */
function cutInTen({ points, corners }: Mesh): Mesh {
  // Each point lies so many sixths towards the second corner, and so many towards the third.
  const sixths = [
    [0, 0],
    [2, 0],
    [4, 0],
    [6, 0],
    [0, 2],
    [2, 2],
    [4, 2],
    [0, 4],
    [2, 4],
    [0, 6],
    [1, 0],
  ] as const;
  const parts = [0, 10, 4, 10, 1, 4, 1, 5, 4, 1, 2, 5, 2, 6, 5, 2, 3, 6, 4, 5, 7, 5, 8, 7, 5, 6, 8, 7, 8, 9];
  const count = corners.length / 3;
  const cut = { points: new Int32Array(33 * count), corners: new Uint32Array(30 * count) };
  for (let triangle = 0; triangle < count; triangle++) {
    const at = (corner: number, axis: number): number => points[3 * (corners[3 * triangle + corner] ?? 0) + axis] ?? 0;
    const own = sixths.flatMap(([b, c]) =>
      [0, 1, 2].map((axis) => Math.round(((6 - b - c) * at(0, axis) + b * at(1, axis) + c * at(2, axis)) / 6)),
    );
    cut.points.set(own, 33 * triangle);
    cut.corners.set(
      parts.map((point) => 11 * triangle + point),
      30 * triangle,
    );
  }
  return cut;
}
