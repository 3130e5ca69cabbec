// Makes the way on which a thing walks straight to a place.
//
// A rule's `walk` and `maps.walk` call it. Replays depend on its results, so they must never change.
import { velocityBetween } from '../../base/dead-reckoning.ts';
import { distanceMm } from '../../base/earth.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { hasHeight, straightMm } from '../../base/height.ts';
import { noteLimit } from '../../base/reached-limits.ts';
import { placeAt, type Spot, WAY_METRES_MAX, WAY_MS_MAX, waySpeed, withRise } from '../../wire/spot.ts';

/** Faster, nobody could see it walk. */
const SPEED_MAX = 100;

/** Throws `InvalidInputError` with a sentence for the author. */
export function mustBeSpeed(metresPerSecond: number): void {
  if (metresPerSecond > 0 && metresPerSecond <= SPEED_MAX) return;
  throw new InvalidInputError(`${metresPerSecond} is no speed: a thing walks at up to ${SPEED_MAX} metres a second`);
}

/** Returns a place that moves from where `from` is now to where `to` is now. It climbs if both are on a level. */
export function straightWalk(from: Spot, to: Spot, metresPerSecond: number, nowMs: number): Spot {
  const [start, end] = [placeAt(from, nowMs), placeAt(to, nowMs)];
  const mm = hasHeight(start) && hasHeight(end) ? straightMm(start, end) : distanceMm(start, end);
  // Metres per second are millimetres per millisecond.
  const takesMs = Math.ceil(mm / metresPerSecond);
  const up = start.up ?? from.up ?? 0;
  if (takesMs === 0) return { ...start, up };
  const velocity = velocityBetween(start, end, takesMs);
  // Faster than was said where the way leads far: degrees of longitude differ along it.
  const speed = Math.max(metresPerSecond, waySpeed(velocity, start.lat));
  const lastsMs = Math.min(takesMs, WAY_MS_MAX, Math.floor((WAY_METRES_MAX * 1_000) / speed));
  if (lastsMs < takesMs) noteLimit('walk-length');
  const { north, east, rise } = velocity;
  return { ...start, up, way: withRise({ north, east, since: nowMs, until: nowMs + lastsMs }, rise) };
}
