// One player on a map, as the primary has them: it judges their steps, and predicts them up to the first wall.
//
// `map-region.ts` has one for each player, and makes a new one whenever the log moves the player.
// Invariant: accepted places are joined by a way that was free at the time, and `pace.ts` has allowed its length.
import { believed, type Track, type Velocity } from '../../../base/dead-reckoning.ts';
import type { Place } from '../../../wire/calls/calls.ts';
import { HEARTBEAT_MS, SILENT_MS } from '../../../wire/space/motion.ts';
import type { OpenMap } from '../../terrain/terrain.ts';
import { Trail } from '../trail.ts';
import { Detours } from './detours.ts';
import { mmPerUnit, placeOn, standing, unitsBetween, untilLedge, untilWall } from './lines.ts';
import { type Followed, MapFollower } from './map-follower.ts';
import { type Pace, TOLERANCE } from './pace.ts';
import type { Strides } from './strides.ts';

const NO_BENDS: readonly Place[] = [];
/** This many steps may overtake a command that waits for rows of another zone. */
const RECENT_MAX = 8;

/** `other-room` is an accepted step that may have passed a doorway or a one-way edge. */
export type StepVerdict = 'same-room' | 'other-room' | 'too-fast' | 'blocked';

/** Checks a step on a map with dashes. With `mayWait`, a step that is too long leaves the player as they were. */
export interface StrictStep {
  readonly strides: Strides;
  readonly mayWait: boolean;
}

export class Walker implements Followed {
  /** The region replaces it when the log is restored. */
  map: OpenMap;
  /** The length of the last accepted step, with its detour. */
  stepTiles = 0;
  readonly #pace: Pace;
  readonly #follower: MapFollower;
  /** A ring of the last accepted places. A refused step empties it. */
  readonly #recent: Place[] = [];
  #steps = 0;
  #detours: Detours | undefined;
  #trail: Trail | undefined;
  #place: Place;
  #track: Track;
  /** Until then, viewers can predict the track without meeting a wall or a door. */
  #clearUntilMs = Infinity;
  /** Viewers see the player stand in front of an obstacle. */
  #isStopped = false;

  constructor(map: OpenMap, place: Place, pace: Pace, nowMs: number) {
    this.map = map;
    this.#pace = pace;
    this.#place = { lat: place.lat, lon: place.lon };
    this.#track = standing(place, nowMs);
    this.#follower = new MapFollower(this, this.#place, nowMs);
  }

  /** The last accepted place. */
  get place(): Place {
    return this.#place;
  }

  get track(): Track {
    return this.#track;
  }

  get speed(): number {
    return this.#pace.speed;
  }

  /** Returns where rules see the player. A caller's `step` counts only if it was accepted. */
  seenAt(nowMs: number, step?: Place): Place {
    const accepted = step && this.#recent.find((place) => place?.lat === step.lat && place.lon === step.lon);
    return this.#follower.at(nowMs, accepted);
  }

  /** Records the player's way from the first call on. `start` is where the log has them. */
  keepTrail(start: Place): Trail {
    return (this.#trail ??= new Trail(
      this.#track,
      start,
      (from, to) => untilWall(this.map, from, to),
      (from, to) => untilLedge(this.map, from, to),
    ));
  }

  /** After a refused step, the player stands at the last accepted place. */
  step(reported: Track, nowMs: number, strict?: StrictStep): StepVerdict {
    const { tiles, doors, closed } = this.map;
    const from = this.#place;
    const to = { lat: reported.lat, lon: reported.lon };
    const scale = mmPerUnit(this.map);
    const pacedMm = this.#pace.allowedMm(nowMs);
    const allowedMm = strict?.strides.allowedMm(pacedMm, this.speed, nowMs) ?? pacedMm;
    if (unitsBetween(from, to) * scale > allowedMm) return this.#refuse('too-fast', nowMs, strict);
    const isPlain = tiles.canStep(from, to, doors);
    const isStraight = isPlain || tiles.canStep(from, to, closed);
    const bends = isStraight ? NO_BENDS : (this.#detours ??= new Detours()).find(this.map, from, to, nowMs);
    if (bends === undefined) return this.#refuse('blocked', nowMs);
    const mm = unitsAlong(from, bends, to) * scale;
    if (mm > allowedMm) return this.#refuse(strict?.mayWait === true ? 'too-fast' : 'blocked', nowMs, strict);
    const { north, east } = this.#withinSpeed(believed(reported, to.lat), scale);
    const dashedMm = strict?.strides.charge(mm, (Math.sqrt(north * north + east * east) * scale) / 1_000, nowMs) ?? 0;
    this.#pace.charge(mm - dashedMm);
    this.#recent[this.#steps++ % RECENT_MAX] = to;
    this.stepTiles = mm / scale / tiles.plot.unitsPerTile;
    this.#turn(bends, to, { lat: to.lat, lon: to.lon, north, east, atMs: reported.atMs }, nowMs);
    // A dash that grazes a corner can send the follower back to its last bend, so it gets more than the dash.
    if (dashedMm > 0) this.#follower.hurry((2 * dashedMm) / scale, nowMs);
    const staysInRoom = isPlain ? tiles.canReturn(from, to, doors) : isWithinRoom(this.map, from, [...bends, to]);
    return staysInRoom && !doors.has(tiles.tileAt(from)) ? 'same-room' : 'other-room';
  }

  /** A rule may have built an obstacle on the predicted way. */
  lookAgain(): void {
    if (this.#clearUntilMs < Infinity) this.#clearUntilMs = -Infinity;
  }

  /** The player stands at the last accepted place. */
  stop(nowMs: number): void {
    this.#turn(NO_BENDS, this.#place, standing(this.#place, nowMs), nowMs);
  }

  /**
   * Returns what viewers must predict from now on, or `undefined` if they can go on. Call it each tick. A player who
   * would reach an obstacle within `aheadMs` stands in front of it.
   */
  redirected(nowMs: number, aheadMs: number): Track | undefined {
    if (nowMs < this.#clearUntilMs) return undefined;
    const { map } = this;
    const track = this.#track;
    const silentAtMs = track.atMs + SILENT_MS;
    if (nowMs >= silentAtMs) {
      this.#clearUntilMs = Infinity;
      return standing(untilWall(map, track, placeOn(track, silentAtMs)), nowMs);
    }
    if (!this.#isStopped) {
      // Any door may close meanwhile, so this look ends at open doors too.
      const farMs = Math.min(nowMs + HEARTBEAT_MS, silentAtMs) + aheadMs;
      const share = map.tiles.freeShare(track, placeOn(track, farMs), map.doors);
      this.#clearUntilMs = track.atMs + Math.floor(share * (farMs - track.atMs)) - aheadMs;
      if (nowMs < this.#clearUntilMs) return undefined;
    }
    const wanted = placeOn(track, nowMs + aheadMs);
    const isStopped = !map.tiles.canStep(track, wanted, map.closed);
    if (isStopped === this.#isStopped) return undefined;
    this.#isStopped = isStopped;
    return isStopped ? standing(untilWall(map, track, wanted), nowMs) : track;
  }

  #refuse(verdict: 'too-fast' | 'blocked', nowMs: number, strict?: StrictStep): StepVerdict {
    this.#recent.length = 0;
    if (strict?.mayWait !== true) this.stop(nowMs);
    return verdict;
  }

  #turn(bends: readonly Place[], place: Place, track: Track, nowMs: number): void {
    this.#follower.turns(bends, place, nowMs);
    this.#trail?.turns(track, bends);
    this.#place = place;
    this.#track = track;
    this.#isStopped = false;
    this.#clearUntilMs = track.north === 0 && track.east === 0 ? Infinity : nowMs;
  }

  #withinSpeed(velocity: Velocity, scale: number): Velocity {
    const { north, east } = velocity;
    const speed = (Math.sqrt(north * north + east * east) * scale) / 1_000;
    const speedMax = this.#pace.speed * TOLERANCE;
    if (speed <= speedMax) return velocity;
    return { north: Math.trunc((north * speedMax) / speed) + 0, east: Math.trunc((east * speedMax) / speed) + 0 };
  }
}

function isWithinRoom({ tiles, doors }: OpenMap, from: Place, ends: readonly Place[]): boolean {
  return ends.every((end, leg) => {
    const start = ends[leg - 1] ?? from;
    return tiles.canStep(start, end, doors) && tiles.canReturn(start, end, doors);
  });
}

function unitsAlong(from: Place, bends: readonly Place[], to: Place): number {
  let last = from;
  let units = 0;
  for (const bend of bends) {
    units += unitsBetween(last, bend);
    last = bend;
  }
  return units + unitsBetween(last, to);
}
