// Where the rules of a region see a player: the place that others see, approached at walking speed.
//
// `region.ts` has one for each player. A player may leap within the burst of `footing.ts` after a silence. Rules follow on
// foot, so that nobody takes what lies 30 metres away and is back before anyone looks. A player keeps their follower when they
// enter again or come over an edge: neither gains them anything.
// Invariant: over any stretch of time this place moves at most `SPEED_METRES_PER_SECOND` times that stretch, and then by
// `SPARE_MM` once.
import { latAt, lonAt, type Track } from '../../base/dead-reckoning.ts';
import { distanceMm, normalLon } from '../../base/earth.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { SILENT_MS } from '../../wire/space/motion.ts';
import { SPEED_METRES_PER_SECOND } from './footing.ts';
import { Trail } from './trail.ts';

/** Runners on a stalling link are seldom farther off: they stand where others see them. */
export const SPARE_MM = 3_000;

export class Follower {
  /** Rules see the player from then on. */
  readonly seenFromMs: number;
  /** It's `undefined` until a rule needs the player's way. */
  trail: Trail | undefined;
  #track: Track;
  #place: Place;
  #atMs: number;

  /** `place` is where another primary's follower has got to. */
  constructor(track: Track, nowMs: number, seenFromMs: number = nowMs, place: Place = track) {
    this.seenFromMs = seenFromMs;
    this.#track = track;
    this.#place = { lat: place.lat, lon: place.lon };
    this.#atMs = nowMs;
  }

  /** The player goes another way from now on. */
  turns(track: Track, nowMs: number): void {
    this.at(nowMs);
    this.#track = track;
    this.trail?.turns(track);
  }

  keepTrail(): Trail {
    return (this.trail ??= new Trail(this.#track));
  }

  /** Returns what another primary needs to follow alike. A player who has long been silent stands. */
  stateAt(nowMs: number): { readonly track: Track; readonly place: Place } {
    this.at(nowMs);
    const track = this.#track;
    const endMs = track.atMs + SILENT_MS;
    if (nowMs < endMs) return { track, place: this.#place };
    const stands = { lat: latAt(track, endMs), lon: lonAt(track, endMs), north: 0, east: 0, atMs: nowMs };
    return { track: stands, place: this.#place };
  }

  /** Where rules see the player; `inMs`: they will in so long. A gateway has accepted `step`, if there is one. */
  seenAt(nowMs: number, step?: Place): Place | { readonly inMs: number } {
    if (this.seenFromMs > nowMs) return { inMs: this.seenFromMs - nowMs };
    const seen = this.at(nowMs);
    return step !== undefined && distanceMm(this.#place, step) <= SPARE_MM ? step : seen;
  }

  at(nowMs: number): Place {
    const seenMs = Math.max(this.#track.atMs, Math.min(nowMs, this.#track.atMs + SILENT_MS));
    const seen = { lat: latAt(this.#track, seenMs), lon: lonAt(this.#track, seenMs) };
    const farMm = distanceMm(this.#place, seen);
    // Metres per second are millimetres per millisecond.
    const reachMm = Math.max(0, nowMs - this.#atMs) * SPEED_METRES_PER_SECOND;
    this.#place = farMm <= reachMm ? seen : between(this.#place, seen, reachMm / farMm);
    this.#atMs = Math.max(this.#atMs, nowMs);
    return farMm - reachMm <= SPARE_MM ? seen : this.#place;
  }
}

/** Returns whether rules can follow a player from one place to the other in this time. */
export function isWalkable(from: Place, to: Place, inMs: number): boolean {
  return distanceMm(from, to) <= SPARE_MM + Math.max(0, inMs) * SPEED_METRES_PER_SECOND;
}

function between(from: Place, to: Place, share: number): Place {
  const lat = from.lat + Math.trunc((to.lat - from.lat) * share);
  return { lat, lon: normalLon(from.lon + Math.trunc(normalLon(to.lon - from.lon) * share)) };
}
