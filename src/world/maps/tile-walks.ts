// Decides where a creature walks on tiles.
//
// `tile-ground.ts` calls it. Replays depend on its results, so they must never change.
// Invariant: a walk enters no tile that was blocked when it began. A velocity is rounded to whole units, so a way strays
// from its straight line. This file therefore checks the way itself, as `placeAt` follows it.
import type { LatLon } from '../../base/earth.ts';
import { edgeStops } from '../../base/tile-edges.ts';
import { GROUND } from '../../base/tile-grid.ts';
import type { Walls } from '../../base/tile-map.ts';
import { firstLeg } from '../../base/tile-path.ts';
import { noteLimit } from '../../base/reached-limits.ts';
import { placeAt, type Spot } from '../../wire/spot.ts';
import { straightWalk } from '../space/straight-walk.ts';
import type { Pace } from '../terrain/ground.ts';

/** A search for a creature's path gives up after this many tiles. */
export const WALK_VISITS_MAX = 2_048;

const gaveUp = (): void => noteLimit('path-search');

/** Returns the first straight leg of a path, or `undefined` if it finds none. */
export function walkOnTiles(ground: Walls, standing: LatLon, end: LatLon, { speed, nowMs }: Pace): Spot | undefined {
  const { tiles, closed } = ground;
  // A leg that a wall cuts short would end at a corner, where the creature could stick. A shorter leg gets around it.
  const accepts = (legEnd: LatLon): boolean => {
    const walk = straightWalk(standing, legEnd, speed, nowMs);
    const free = beforeWalls(ground, walk);
    return free === walk || tiles.tileAt(placeAt(free, Infinity)) === tiles.tileAt(legEnd);
  };
  const legEnd = firstLeg(tiles, standing, end, { closed, visitsMax: WALK_VISITS_MAX, accepts, gaveUp });
  return legEnd && beforeWalls(ground, straightWalk(standing, legEnd, speed, nowMs));
}

/** Returns the same walk if it's free. Otherwise it ends one millisecond before it would meet an obstacle. */
function beforeWalls({ tiles, closed }: Walls, walk: Spot): Spot {
  const { way } = walk;
  if (!way) return walk;
  const { width, height } = tiles.grid;
  const { origin, unitsPerTile: side } = tiles.plot;
  const isFree = (x: number, y: number): boolean =>
    x >= 0 && y >= 0 && x < width && y < height && tiles.isFree(y * width + x, closed);
  const u = walk.lon - origin.lon;
  const v = origin.lat - walk.lat;
  let x = Math.floor(u / side);
  let y = Math.floor(v / side);
  for (;;) {
    const acrossMs = msToMove(way.east, way.east > 0 ? (x + 1) * side - u : u - x * side + 1);
    const downMs = msToMove(way.north, way.north > 0 ? v - y * side + 1 : (y + 1) * side - v);
    const ms = Math.min(acrossMs, downMs);
    if (ms > way.until - way.since) return walk;
    const nextX = acrossMs === ms ? x + Math.sign(way.east) : x;
    const nextY = downMs === ms ? y - Math.sign(way.north) : y;
    const cutsCorner = acrossMs === downMs && !(isFree(nextX, y) && isFree(x, nextY));
    const isBarred = tiles.grid.edges && edgeStops(tiles.grid, y * width + x, nextX - x, nextY - y) !== GROUND;
    if (cutsCorner || isBarred || !isFree(nextX, nextY)) return { ...walk, way: { ...way, until: way.since + ms - 1 } };
    x = nextX;
    y = nextY;
  }
}

/** Returns the first millisecond at which `placeAt` has moved this far. It rounds down, so negative velocities lead. */
function msToMove(unitsPerSecond: number, units: number): number {
  if (unitsPerSecond === 0) return Infinity;
  return unitsPerSecond > 0
    ? Math.ceil((1_000 * units) / unitsPerSecond)
    : Math.floor((1_000 * (units - 1)) / -unitsPerSecond) + 1;
}
