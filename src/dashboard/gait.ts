// How the page's own player walks: a step by the keys that are held, or towards where they were sent. Pure.
//
// `player.ts` asks ten times a second. Places are in units of 1e-7 degree.
import { UNITS_PER_METRE } from '../base/earth.ts';
import type { Point } from '../base/tile-grid.ts';
import type { Place } from '../wire/calls/calls.ts';

export const STEP_MS = 100;
/** Faster than deer, and slower than the world allows. */
const METRES_PER_SECOND = 9;
const STEP_UNITS: number = (METRES_PER_SECOND * STEP_MS * UNITS_PER_METRE) / 1_000;
const LAT_MAX = 9e8;
const LON_HALF_TURN = 1.8e9;
/** Of a degree to the east compared with one to the north: near a pole it comes to nothing. */
const NARROW_MIN = 0.01;
const WAYS: Readonly<Record<string, readonly [north: number, east: number]>> = {
  ArrowUp: [1, 0],
  ArrowDown: [-1, 0],
  ArrowRight: [0, 1],
  ArrowLeft: [0, -1],
};

export function isWay(key: string): boolean {
  return WAYS[key] !== undefined;
}

/** `undefined` while no key is held, or where they undo each other. */
export function stepBy(keys: Iterable<string>, from: Place): Place | undefined {
  const { x, y } = directionOf(keys);
  return ahead(from, -y, x);
}

/** Adds up the held keys. As on a map, `x` grows eastward and `y` southward. */
export function directionOf(keys: Iterable<string>): Point {
  const ways = [...keys].flatMap((key) => (WAYS[key] === undefined ? [] : [WAYS[key]]));
  return { x: ways.reduce((sum, [, east]) => sum + east, 0), y: ways.reduce((sum, [north]) => sum - north, 0) };
}

/** `undefined` once they are there. */
export function stepTowards(goal: Place, from: Place): Place | undefined {
  const [north, east] = [goal.lat - from.lat, turned(goal.lon - from.lon) * narrowingAt(from)];
  return Math.hypot(north, east) < STEP_UNITS ? undefined : ahead(from, north, east);
}

function ahead(from: Place, north: number, east: number): Place | undefined {
  const length = Math.hypot(north, east);
  if (length === 0) return undefined;
  const lat = Math.round(from.lat + (north / length) * STEP_UNITS);
  const lon = Math.round(from.lon + ((east / length) * STEP_UNITS) / narrowingAt(from));
  return { lat: Math.max(-LAT_MAX, Math.min(LAT_MAX, lat)), lon: turned(lon) };
}

/** How much shorter a step to the east is than one on the equator. */
export function narrowingAt({ lat }: Place): number {
  return Math.max(NARROW_MIN, Math.cos((lat / 1e7 / 180) * Math.PI));
}

function turned(lon: number): number {
  return lon > LON_HALF_TURN ? lon - 2 * LON_HALF_TURN : lon < -LON_HALF_TURN ? lon + 2 * LON_HALF_TURN : lon;
}
