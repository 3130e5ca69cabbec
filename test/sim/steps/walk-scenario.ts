// Creatures walk through random mazes, and are asked for their way again at random times.
//
// No walk may enter a tile that was blocked when it began, and each creature must arrive if a path exists.
// No message is involved, so the scenario has no steps and is played once.
import { distanceMm, type LatLon } from '../../../src/base/earth.ts';
import { Random } from '../../../src/base/random.ts';
import { placeAt, type Spot } from '../../../src/wire/spot.ts';
import { TileGround } from '../../../src/world/maps/tile-ground.ts';
import { walkOn } from '../../../src/world/maps/walks.ts';
import { type Maze, randomMaze, reachableFrom } from '../../support/mazes.ts';
import type { Scenario } from './scenario.ts';

const MAZES = 60;
/** In metres per second. Rounding bends slow walks the most. */
const SPEEDS = [0.2, 1.5, 5, 13, 100];
/** A creature that needs more turns is stuck, or walks in circles. */
const TURNS_MAX = 3_000;
const ARRIVED_MM = 50;

export const walkScenario: Scenario = {
  name: 'creatures in mazes',
  invariant: 'PATH',
  parties: [],
  shipped: [],
  play: () => ({ steps: 0, hasDied: () => false, wrong: firstWrongWalk(MAZES) }),
};

/** Returns what went wrong in the first of these mazes in which anything did. */
export function firstWrongWalk(mazes: number): string | undefined {
  for (let seed = 1; seed <= mazes; seed++) {
    const random = new Random(`walks ${seed}`);
    const wrong = wrongWalk(randomMaze(random), random);
    if (wrong !== undefined) return `in maze ${seed}, ${wrong}`;
  }
  return undefined;
}

function wrongWalk(maze: Maze, random: Random): string | undefined {
  const { map, closed, anywhere } = maze;
  const grounds = { mapAt: () => ({ ground: new TileGround({ tiles: map, closed }) }) };
  const goal = anywhere();
  const speed = SPEEDS[random.integer(0, SPEEDS.length - 1)] ?? 1;
  const tileMs = Math.ceil((map.plot.unitsPerTile * 11) / speed);
  const turnMsMax = Math.ceil(tileMs * ([0.25, 2, 30][random.integer(0, 2)] ?? 1));
  let place: Spot = anywhere();
  const hasPath = reachableFrom(map, place, closed).has(map.tileAt(goal));
  for (let turn = 0, nowMs = 0; turn < TURNS_MAX; turn++) {
    const walk = walkOn(grounds, place, goal, { speed, nowMs });
    if (walk === undefined) return hasPath ? 'a creature finds no path, though one exists' : undefined;
    const blocked = firstBlocked(maze, walk, walk.way?.since ?? 0, walk.way?.until ?? 0);
    if (blocked !== undefined)
      return `a creature walks over a wall or its corner at ${JSON.stringify(map.pointOf(blocked))}`;
    place = walk;
    nowMs += random.integer(1, turnMsMax);
    if (distanceMm(placeAt(place, nowMs), goal) <= ARRIVED_MM) return undefined;
  }
  return `a creature at ${speed} m/s never arrives`;
}

/** Halves a walk until each part stays within one tile, or lasts one millisecond. */
function firstBlocked(maze: Maze, walk: Spot, fromMs: number, toMs: number): LatLon | undefined {
  const { map, closed } = maze;
  const [from, to] = [placeAt(walk, fromMs), placeAt(walk, toMs)];
  if (map.tileAt(from) !== map.tileAt(to) && toMs - fromMs > 1) {
    const middleMs = Math.floor((fromMs + toMs) / 2);
    return firstBlocked(maze, walk, fromMs, middleMs) ?? firstBlocked(maze, walk, middleMs, toMs);
  }
  const isFree = (place: LatLon): boolean => map.isFree(map.tileAt(place), closed);
  const hasFreeSide = isFree({ lat: from.lat, lon: to.lon }) || isFree({ lat: to.lat, lon: from.lon });
  return isFree(to) && hasFreeSide ? undefined : to;
}
