// Records the way that one player has walked, so that no row between two of their steps is missed.
//
// Regions keep trails only if rules ask for them: `services/space/close-meetings.ts`. A client that walks straight
// reports only once a second. So a trail also follows the prediction, but late enough to have heard of a stop.
// Invariant: the legs join all accepted places, whatever velocity and time a client claims.
import { placeOnTrack, type Track } from '../../base/dead-reckoning.ts';
import { cosine, MM_PER_UNIT, normalLon } from '../../base/earth.ts';
import { climbMm, hasHeight, isSamePlace, straightMm } from '../../base/height.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { CLIENT_STRAY_MM, HEARTBEAT_MS } from '../../wire/space/motion.ts';

/** A client reports a stop or a turn within this many ticks. */
export const REPORT_TICKS = 3.5;
/** Beyond so many legs between two looks, the last one grows instead. */
const LEGS_MAX = 256;
/** After this time without a look, no rule wants the old legs. */
const UNREAD_MS = 10_000;
const NO_BENDS: readonly Place[] = [];

/** Describes a straight part of a way. A player who stands, or has just appeared, has one of no length. */
export interface Leg {
  readonly from: Place;
  readonly to: Place;
}

/** Lists the legs that a player has walked since the last look. It has one at least. */
export interface WalkedWay {
  readonly player: number;
  readonly legs: readonly Leg[];
}

/** Returns `to` itself if the line is free, and otherwise the place in front of the obstacle. */
type Reach = (from: Place, to: Place) => Place;
/** Does the same for a prediction that gets to `to` by `atMs`. */
type PredictedReach = (from: Place, to: Place, atMs: number) => Place;

export class Trail {
  readonly #reach: Reach;
  readonly #predictedReach: PredictedReach;
  #track: Track;
  /** The legs end here, on the track's line. */
  #end: Place;
  #legs: Leg[];
  #takenAtMs: number | undefined;

  /** `start` is where the log has the player. A prediction may have to end earlier than a step. */
  constructor(
    track: Track,
    start: Place = track,
    reach: Reach = (_, to) => to,
    predictedReach: PredictedReach = reach,
  ) {
    this.#predictedReach = predictedReach;
    this.#reach = reach;
    this.#track = track;
    this.#end = track;
    this.#legs = [legAt(start), legAt(track)];
  }

  /** The player has walked to the start of this track, around these bends. */
  turns(track: Track, bends: readonly Place[] = NO_BENDS): void {
    const before = this.#track;
    const isSameWay = before.north === track.north && before.east === track.east && before.rise === track.rise;
    // Another zone repeats a player's last track.
    if (isSameWay && isSamePlace(before, track)) return;
    this.#track = track;
    const predicted = { from: before, to: this.#end };
    // After a stall, a step may only confirm a stretch that the legs have already.
    const isLate = bends.length === 0 && track.atMs < (this.#takenAtMs ?? -Infinity);
    if (isLate && confirms(track, predicted)) return;
    const next = bends[0] ?? track;
    // The legs go on where the player left the predicted line, so that no stretch counts twice.
    const fork = nearestOn(predicted, next);
    this.#end = this.#reach(fork, next) === next ? fork : before;
    for (const to of [...bends, track]) this.#extend(to);
  }

  /** The player was put at the start of this track, and has passed nothing on the way. */
  leaps(track: Track): void {
    this.#track = track;
    this.#end = track;
    if (this.#legs.length >= LEGS_MAX) this.#legs.pop();
    this.#extend(track);
  }

  /** Returns the legs since the last call. They follow the prediction up to `untilMs`. */
  take(untilMs: number): readonly Leg[] {
    const atMs = predictedMs(this.#track, untilMs);
    this.#extend(this.#predictedReach(this.#end, placeOnTrack(this.#track, atMs), atMs));
    const legs = untilMs - (this.#takenAtMs ?? untilMs) > UNREAD_MS ? [legAt(this.#end)] : this.#legs;
    this.#legs = [];
    this.#takenAtMs = untilMs;
    return legs;
  }

  #extend(to: Place): void {
    const grown = this.#legs.length < LEGS_MAX ? undefined : this.#legs.pop();
    this.#legs.push({ from: grown?.from ?? this.#end, to });
    this.#end = to;
  }
}

export function legAt(place: Place): Leg {
  return { from: place, to: place };
}

/** Returns the share, from 0 to 1, at which two who walk these legs in the same time are closest. */
export function closestShare(one: Leg, other: Leg): number {
  const narrow = cosine(one.from.lat);
  const north = one.from.lat - other.from.lat;
  const east = normalLon(one.from.lon - other.from.lon) * narrow;
  const northward = one.to.lat - other.to.lat - north;
  const eastward = normalLon(one.to.lon - other.to.lon) * narrow - east;
  const up = climbMm(other.from, one.from) / MM_PER_UNIT;
  const upward = climbMm(other.to, one.to) / MM_PER_UNIT - up;
  const squared = northward * northward + eastward * eastward + upward * upward;
  return squared === 0 ? 0 : Math.max(0, Math.min(1, -(north * northward + east * eastward + up * upward) / squared));
}

export function placeAlong({ from, to }: Leg, share: number): Place {
  const lat = from.lat + Math.round((to.lat - from.lat) * share);
  const lon = normalLon(from.lon + Math.round(normalLon(to.lon - from.lon) * share));
  return hasHeight(from) ? { lat, lon, up: from.up + Math.round((climbMm(from, to) / 10) * share) } : { lat, lon };
}

/** A walker's next step is due after a heartbeat, so the prediction ends there. */
function predictedMs(track: Track, untilMs: number): number {
  return Math.max(track.atMs, Math.min(untilMs, track.atMs + HEARTBEAT_MS));
}

/** The step must lead towards the stretch's end. Otherwise many small steps could creep past a row. */
function confirms(track: Track, stretch: Leg): boolean {
  const gainMm = straightMm(stretch.from, stretch.to) - straightMm(track, stretch.to);
  const ahead = { from: track, to: placeOnTrack(track, predictedMs(track, Infinity)) };
  return gainMm > CLIENT_STRAY_MM && isOn(stretch, track) && isOn(ahead, stretch.to);
}

function isOn(leg: Leg, place: Place): boolean {
  return straightMm(nearestOn(leg, place), place) <= CLIENT_STRAY_MM;
}

function nearestOn(leg: Leg, place: Place): Place {
  return placeAlong(leg, closestShare(leg, legAt(place)));
}
