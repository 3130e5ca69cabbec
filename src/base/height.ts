// Says when the height of a place counts, and measures distances with it.
//
// A level lies 200 km above its plot, higher than any place on the Earth or on tiles. So a place itself says whether it
// has a height, and a place that has lost its `up` is near nothing on a level.
// Invariant: places without a height give the same results, with the same fields, as if levels didn't exist.
import { distanceMm, type LatLon } from './earth.ts';

/** On the Earth and on tiles, `up` reaches this far either way, and counts for no distance. */
export const FLAT_UP_MAX = 10_000_000;
/** The `up` at which a level has `y` 0. */
export const LEVEL_UP = 20_000_000;
/** On a level, `up` stays within this many centimetres of `LEVEL_UP`. */
export const LEVEL_UP_SPAN = 1_000_000;

/** A place on a level. */
export interface HighPlace extends LatLon {
  readonly up: number;
}

let flatUpMax: number = FLAT_UP_MAX;

/** Runs `work` as a release without levels does: no `up` counts for a distance, and schemas refuse those of levels. */
export function withoutHeights<Result>(work: () => Result): Result {
  const outer = flatUpMax;
  flatUpMax = Infinity;
  try {
    return work();
  } finally {
    flatUpMax = outer;
  }
}

/** A time limit ends work without its `finally`. The returned function then undoes that work's `withoutHeights`. */
export function markHeights(): () => void {
  const marked = flatUpMax;
  return () => void (flatUpMax = marked);
}

export function hasHeight<Place extends LatLon>(place: Place): place is Place & HighPlace {
  return place.up !== undefined && place.up > flatUpMax;
}

/** Whether a place on a level can have this `up`. */
export function isLevelUp(up: number): boolean {
  return up > flatUpMax && Math.abs(up - LEVEL_UP) <= LEVEL_UP_SPAN;
}

/** Returns the nearest `up` that a place on a level can have. */
export function clampedUp(up: number): number {
  return Math.max(LEVEL_UP - LEVEL_UP_SPAN, Math.min(LEVEL_UP + LEVEL_UP_SPAN, up));
}

/** Copies the coordinates of anything with a place. It keeps `up` only on a level. */
export function placeFrom({ lat, lon, up = 0 }: LatLon): LatLon {
  return up > flatUpMax ? { lat, lon, up } : { lat, lon };
}

export function isSamePlace(one: LatLon, other: LatLon): boolean {
  return one.lat === other.lat && one.lon === other.lon && (one.up === other.up || climbMm(one, other) === 0);
}

/** Returns how much higher `to` lies. It's 0 unless one of the places is on a level. */
export function climbMm({ up: from = 0 }: LatLon, { up: to = 0 }: LatLon): number {
  return from > flatUpMax || to > flatUpMax ? 10 * (to - from) : 0;
}

/** As `distanceMm`, but it counts the height on a level. */
export function straightMm(from: LatLon, to: LatLon): number {
  const flat = distanceMm(from, to);
  const climb = from.up === to.up ? 0 : climbMm(from, to);
  return climb === 0 ? flat : Math.round(Math.sqrt(flat * flat + climb * climb));
}
