// Dead reckoning: where somebody is by now who went that way, so that steady walking needs no messages.
//
// The client decides by it when to send, the region when to tell, and every viewer draws by it. A track
// is a place, a velocity and a time; the prediction is linear in latitude and longitude and made of whole
// numbers, so that every language gets the same unit, and needs neither sine nor cosine.
// Invariant: longitude wraps at the antimeridian and latitude ends at the poles. Near a pole a straight
// way is no line of longitude and the prediction soon breaks: that costs messages, never truth.
// Source: IEEE 1278.1 (DIS), dead reckoning model "constant velocity, world coordinates".
import { cosine, LAT_MAX, type LatLon, MM_PER_UNIT, normalLon } from './earth.ts';
import { clampedUp, hasHeight } from './height.ts';

/** More lateness than this is not believed: a stamp is the sender's own word. */
export const LATE_MS_MAX = 500;
/** Quartz strays by some ten millionths; ten times as much costs a millisecond in two seconds. */
const DRIFT_PPM = 500;
/** A velocity's parts travel in 16 bits: 364 m/s northward, and eastward 12 m/s up to 88 degrees. */
export const VELOCITY_MAX = 32_767;

/**
 * Who claims to be faster is predicted to stand: he catches up after silence, or lies. Above what a
 * region allows for long, for the rounding of velocities.
 */
export const PREDICTED_METRES_PER_SECOND_MAX = 15;

/** A speed and a direction on the globe. */
export interface Velocity {
  /** The change of latitude per second, in units of 1e-7 degree. */
  readonly north: number;
  /** The change of longitude per second, in units of 1e-7 degree. */
  readonly east: number;
  /** The change of height per second, in centimetres. Only movements on a level have it. */
  readonly rise?: number;
}

/** Who stood at a place at `atMs` and went on from there; `atMs` is of whatever clock both sides mean. */
export interface Track extends LatLon, Velocity {
  readonly atMs: number;
  /** The rise or fall ends after this many centimetres. Viewers get it, because they know no floors. */
  readonly riseCm?: number | undefined;
}

/** Latitude at that time, which may not be before the track's own. */
export function latAt(track: Track, nowMs: number): number {
  if (track.north === 0) return track.lat;
  const lat = track.lat + Math.floor((track.north * (nowMs - track.atMs)) / 1_000);
  return Math.max(-LAT_MAX, Math.min(LAT_MAX, lat));
}

/** Longitude at that time. */
export function lonAt(track: Track, nowMs: number): number {
  if (track.east === 0) return track.lon;
  return normalLon(track.lon + Math.floor((track.east * (nowMs - track.atMs)) / 1_000));
}

/** Height at that time, for a track on a level. A long fall ends at the level's lowest `up`. */
export function upAt(track: Pick<Track, 'up' | 'rise' | 'riseCm' | 'atMs'>, nowMs: number): number {
  const { up = 0, rise = 0, riseCm = Infinity, atMs } = track;
  return clampedUp(up + Math.max(-riseCm, Math.min(riseCm, Math.floor((rise * (nowMs - atMs)) / 1_000))));
}

/** Predicts a track as if there were no walls. */
export function placeOnTrack(track: Track, nowMs: number): LatLon {
  const lat = latAt(track, nowMs);
  const lon = lonAt(track, nowMs);
  return hasHeight(track) ? { lat, lon, up: upAt(track, nowMs) } : { lat, lon };
}

export function isMoving({ north, east, rise = 0 }: Velocity): boolean {
  return north !== 0 || east !== 0 || rise !== 0;
}

/** The velocity that leads from one place to the other in that time, as far as it can be said. */
export function velocityBetween(from: LatLon, to: LatLon, milliseconds: number): Velocity {
  if (milliseconds <= 0) return { north: 0, east: 0 };
  const north = part(to.lat - from.lat, milliseconds);
  const east = part(normalLon(to.lon - from.lon), milliseconds);
  return hasHeight(from) && hasHeight(to)
    ? { north, east, rise: part(to.up - from.up, milliseconds) }
    : { north, east };
}

/** The velocity, or none when it is above `PREDICTED_METRES_PER_SECOND_MAX` on the ground there. */
export function believed({ north, east }: Velocity, lat: number): Velocity {
  const onGround = east * cosine(lat);
  const limit = (PREDICTED_METRES_PER_SECOND_MAX * 1_000) / MM_PER_UNIT;
  const isTooFast = north * north + onGround * onGround > limit * limit;
  return isTooFast ? { north: 0, east: 0 } : { north, east };
}

function part(units: number, milliseconds: number): number {
  // Plus zero, since rounding makes a negative zero, which is another value to some.
  const perSecond = Math.round((units * 1_000) / milliseconds) + 0;
  return Math.max(-VELOCITY_MAX, Math.min(VELOCITY_MAX, perSecond));
}

// When something happened elsewhere, by one's own clock, out of stamps that took an unknown time. The region reads its
// players' stamps by it, and the client the region's. Of all messages the fastest shows the most about the difference of
// two clocks (Cristian 1989; the clock filter of NTP): whatever came later than that one was on its way for longer by so
// much. Invariants: (1) the answer is never after now, and at most `LATE_MS_MAX` before, whatever a stamp claims; (2)
// clocks may drift by up to `DRIFT_PPM` against each other, and stamps wrap at 32 bits.

export class RemoteClock {
  /** The least of own time minus stamp so far, in the circle of 32 bits, and when it was seen. */
  #leastMs = 0;
  #leastAtMs: number | undefined;

  /** Own time (whole milliseconds) of what was stamped `stampMs` and came at `nowMs`. */
  localMs(stampMs: number, nowMs: number): number {
    const differenceMs = (nowMs - stampMs) | 0;
    const agoMs = nowMs - (this.#leastAtMs ?? nowMs);
    const lateMs = (differenceMs - this.#leastMs - Math.floor((agoMs * DRIFT_PPM) / 1_000_000)) | 0;
    const isFirst = this.#leastAtMs === undefined;
    if (!isFirst && lateMs > 0 && lateMs <= LATE_MS_MAX) return nowMs - lateMs;
    // Faster than any before, or so late that its clock must have been set: from now on by this one.
    this.#leastMs = differenceMs;
    this.#leastAtMs = nowMs;
    return nowMs;
  }
}
