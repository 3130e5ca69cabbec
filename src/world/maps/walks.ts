// Finds the map under two places, and asks its ground where a creature walks, and what it sees.
//
// `maps.walk` and `maps.canSee` call it. Replays depend on its results, so they must never change.
import type { LatLon } from '../../base/earth.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { addSteps, STEPS_OF } from '../../base/step-budget.ts';
import { placeAt, type Spot } from '../../wire/spot.ts';
import { mustBeSpeed } from '../space/straight-walk.ts';
import type { Ground, Pace } from '../terrain/ground.ts';

/** Finds the map under a place, as `Terrain` does. */
export interface Grounds {
  mapAt(place: LatLon): { readonly ground: Ground } | undefined;
}

/** Returns the first straight leg of a path, or `undefined` if it finds none. */
export function walkOn(
  grounds: Grounds,
  from: Spot | null | undefined,
  to: Spot | null | undefined,
  pace: Pace,
): Spot | undefined {
  mustBeSpeed(pace.speed);
  addSteps(STEPS_OF.path);
  const line = lineOn(grounds, from, to, pace.nowMs);
  if (line === undefined) return undefined;
  const { lat, lon, up = from?.up ?? 0 } = line.start;
  return line.ground.walk({ lat, lon, up }, line.end, pace);
}

/** Returns whether both places lie on one map, with nothing between them. */
export function canSeeOn(
  grounds: Grounds,
  from: Spot | null | undefined,
  to: Spot | null | undefined,
  nowMs: number,
): boolean {
  const line = lineOn(grounds, from, to, nowMs);
  return line !== undefined && line.ground.canSee(line.start, line.end);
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
  const ground = grounds.mapAt(start)?.ground;
  return ground?.holds(start) === true && ground.holds(end) ? { ground, start, end } : undefined;
}

/** Node runs world files without checking their types. */
function placeNow(spot: Spot, nowMs: number): LatLon {
  if (Number.isInteger(spot.lat) && Number.isInteger(spot.lon)) return placeAt(spot, nowMs);
  throw new InvalidInputError("maps.walk and maps.canSee take places: pass a row's place, or map.placeOf({ x, y })");
}
