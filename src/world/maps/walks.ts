// Decides where a creature walks on a map, and what it sees.
//
// `maps.walk` and `maps.canSee` call it. Replays depend on its results, so they must never change.
// Invariant: a walk enters no tile that was blocked when it began. A velocity is rounded to whole units, so a way strays
// from its straight line. This file therefore checks the way itself, as `placeAt` follows it.
import type { LatLon } from '../../base/earth.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { addSteps, STEPS_OF } from '../../base/step-budget.ts';
import { edgeStops } from '../../base/tile-edges.ts';
import { GROUND } from '../../base/tile-grid.ts';
import { firstLeg } from '../../base/tile-path.ts';
import { noteLimit } from '../../base/reached-limits.ts';
import { placeAt, type Spot } from '../../wire/spot.ts';
import { mustBeSpeed, straightWalk } from '../space/straight-walk.ts';
import type { OpenMap } from '../terrain/terrain.ts';

/** A search for a creature's path gives up after this many tiles. */
export const WALK_VISITS_MAX = 2_048;

const gaveUp = (): void => noteLimit('path-search');

type Ground = Pick<OpenMap, 'tiles' | 'closed'>;

/** Finds the map under a place, as `Terrain` does. */
export interface Grounds {
  mapAt(place: LatLon): Ground | undefined;
}

/** Returns the first straight leg of a path, or `undefined` if it finds none. `speed` is in metres per second. */
export function walkOn(
  grounds: Grounds,
  from: Spot | null | undefined,
  to: Spot | null | undefined,
  { speed, nowMs }: { readonly speed: number; readonly nowMs: number },
): Spot | undefined {
  mustBeSpeed(speed);
  addSteps(STEPS_OF.path);
  const line = lineOn(grounds, from, to, nowMs);
  if (line === undefined) return undefined;
  const { ground, start, end } = line;
  const { tiles, closed } = ground;
  const standing = { lat: start.lat, lon: start.lon, up: from?.up ?? 0 };
  // A leg that a wall cuts short would end at a corner, where the creature could stick. A shorter leg gets around it.
  const accepts = (legEnd: LatLon): boolean => {
    const walk = straightWalk(standing, legEnd, speed, nowMs);
    const free = beforeWalls(ground, walk);
    return free === walk || tiles.tileAt(placeAt(free, Infinity)) === tiles.tileAt(legEnd);
  };
  const legEnd = firstLeg(tiles, start, end, { closed, visitsMax: WALK_VISITS_MAX, accepts, gaveUp });
  return legEnd && beforeWalls(ground, straightWalk(standing, legEnd, speed, nowMs));
}

/** Returns whether no wall and no closed door lies between two places. A door or a layer's tile can itself be seen. */
export function canSeeOn(
  grounds: Grounds,
  from: Spot | null | undefined,
  to: Spot | null | undefined,
  nowMs: number,
): boolean {
  const line = lineOn(grounds, from, to, nowMs);
  if (line === undefined) return false;
  const { tiles, closed } = line.ground;
  const last = tiles.tileAt(line.end);
  return tiles.canSee(line.start, line.end, { has: (tile) => tile !== last && closed.has(tile) });
}

/** Returns where both places are now, if they lie on the same map. */
function lineOn(
  grounds: Grounds,
  from: Spot | null | undefined,
  to: Spot | null | undefined,
  nowMs: number,
): { readonly ground: Ground; readonly start: LatLon; readonly end: LatLon } | undefined {
  if (!from || !to) return undefined;
  const start = placeNow(from, nowMs);
  const end = placeNow(to, nowMs);
  const ground = grounds.mapAt(start);
  if (ground === undefined || ground.tiles.tileAt(start) < 0 || ground.tiles.tileAt(end) < 0) return undefined;
  return { ground, start, end };
}

/** Node runs world files without checking their types. */
function placeNow(spot: Spot, nowMs: number): LatLon {
  if (Number.isInteger(spot.lat) && Number.isInteger(spot.lon)) return placeAt(spot, nowMs);
  throw new InvalidInputError("maps.walk and maps.canSee take places: pass a row's place, or map.placeOf({ x, y })");
}

/** Returns the same walk if it's free. Otherwise it ends one millisecond before it would meet an obstacle. */
function beforeWalls({ tiles, closed }: Ground, walk: Spot): Spot {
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
