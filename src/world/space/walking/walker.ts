// One player on a map, as the primary has them: it judges their steps, and says where rules see them.
//
// `map-region.ts` has one for each player, and makes a new one whenever the log moves the player.
// Invariant: accepted places are joined by a way that was free at the time, and `pace.ts` has allowed its length.
import { believed, type Track, type Velocity } from '../../../base/dead-reckoning.ts';
import { hasHeight, isSamePlace, placeFrom } from '../../../base/height.ts';
import type { Place } from '../../../wire/calls/calls.ts';
import type { OpenMap, Stay } from '../../terrain/terrain.ts';
import { Trail } from '../trail.ts';
import { type Course, NO_BENDS } from './course.ts';
import { LevelCourse } from './level-course.ts';
import { mmPerUnit, standing, unitsBetween } from './lines.ts';
import { type Followed, MapFollower } from './map-follower.ts';
import { type Pace, TOLERANCE } from './pace.ts';
import type { Strides } from './strides.ts';
import { TileCourse } from './tile-course.ts';

/** This many steps may overtake a command that waits for rows of another zone. */
const RECENT_MAX = 8;

/** `other-room` is an accepted step that may have passed a doorway, a one-way edge or a deep drop. */
export type StepVerdict = 'same-room' | 'other-room' | 'too-fast' | 'blocked';

/** Checks a step on a map with dashes. With `mayWait`, a step that is too long leaves the player as they were. */
export interface StrictStep {
  readonly strides: Strides;
  readonly mayWait: boolean;
}

export class Walker implements Followed {
  /** The region replaces it when the log is restored. */
  map: OpenMap;
  readonly course: Course;
  /** The length of the last accepted step, with its detour. */
  stepTiles = 0;
  readonly #pace: Pace;
  #follower: MapFollower;
  /** A ring of the last accepted places. A refused step empties it. */
  readonly #recent: Place[] = [];
  #steps = 0;
  #trail: Trail | undefined;
  #place: Place;
  #track: Track;

  /** The player may have walked on from their stay's place to `place`. */
  constructor(stay: Pick<Stay, 'map' | 'place' | 'movement'>, place: Place, pace: Pace, nowMs: number) {
    const { map } = stay;
    this.map = map;
    this.#pace = pace;
    this.#place = placeFrom(place);
    this.course =
      map.level === undefined
        ? new TileCourse(this, place, nowMs)
        : new LevelCourse(this, map.level, { place: this.#place, saved: placeFrom(stay.place) }, nowMs);
    this.course.permit(stay.movement, nowMs);
    this.#track = this.course.predict(standing(place, nowMs), nowMs);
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

  /** The last accepted place, or the ground below it. */
  get placeToSave(): Place {
    return this.course.toSave(this.#place);
  }

  /** Returns where rules see the player. A caller's `step` counts only if it was accepted. */
  seenAt(nowMs: number, step?: Place): Place {
    const accepted = step && this.#recent.find((place) => place !== undefined && isSamePlace(place, step));
    return this.course.seen(this.#follower.at(nowMs, accepted));
  }

  /** Records the player's way from the first call on. `start` is where the log has them. */
  keepTrail(start: Place): Trail {
    return (this.#trail ??= new Trail(
      this.#track,
      start,
      (from, to) => this.course.untilWall(from, to),
      (from, to, atMs) => this.course.trailTo(from, to, atMs),
    ));
  }

  /** After a refused step, the player stands at the last accepted place, or on the ground below it. */
  step(reported: Track, nowMs: number, strict?: StrictStep): StepVerdict {
    const { course } = this;
    const scale = mmPerUnit(this.map);
    const pacedMm = this.#pace.allowedMm(nowMs);
    const allowedMm = strict?.strides.allowedMm(pacedMm, this.speed, nowMs) ?? pacedMm;
    if (unitsBetween(this.#place, reported) * scale > allowedMm) return this.#refuse('too-fast', nowMs, strict);
    const way = course.wayTo(this.#place, reported, nowMs);
    if (way === undefined) return this.#refuse('blocked', nowMs);
    const { to, bends, mm } = way;
    if (mm > allowedMm) return this.#refuse(strict?.mayWait === true ? 'too-fast' : 'blocked', nowMs, strict);
    const dashedMm = strict?.strides.dashedMm(mm) ?? 0;
    if (!course.take(way, dashedMm, nowMs)) return this.#refuse('blocked', nowMs);
    const { north, east } = this.#withinSpeed(believed(reported, to.lat), scale);
    const { rise = 0, atMs } = reported;
    const climb = way.mayFloat === true ? (10 * Math.max(0, rise)) / scale : 0;
    strict?.strides.charge(mm, (Math.sqrt(north * north + east * east + climb * climb) * scale) / 1_000, nowMs);
    this.#pace.charge(mm - dashedMm);
    this.#recent[this.#steps++ % RECENT_MAX] = to;
    this.stepTiles = mm / scale / this.map.tiles.plot.unitsPerTile;
    const { lat, lon } = to;
    const track = hasHeight(to) ? { lat, lon, up: to.up, north, east, rise, atMs } : { lat, lon, north, east, atMs };
    this.#turn(bends, to, track, nowMs);
    // A dash that grazes a corner can send the follower back to its last bend, so it gets more than the dash.
    if (dashedMm > 0) this.#follower.hurry((2 * dashedMm) / scale, nowMs);
    return way.isInRoom ? 'same-room' : 'other-room';
  }

  /** The player stands at the last accepted place. From the air, they land. */
  stop(nowMs: number): void {
    const { place, isOnFoot } = this.course.rest(this.#place, nowMs);
    if (place !== this.#place) this.#recent.length = 0;
    if (isOnFoot) return this.#turn(NO_BENDS, place, standing(place, nowMs), nowMs);
    this.#place = place;
    this.#track = this.course.predict(standing(place, nowMs), nowMs);
    this.#follower = new MapFollower(this, place, nowMs);
    this.#trail?.leaps(this.#track);
  }

  #refuse(verdict: 'too-fast' | 'blocked', nowMs: number, strict?: StrictStep): StepVerdict {
    this.#recent.length = 0;
    if (strict?.mayWait !== true) this.stop(nowMs);
    return verdict;
  }

  #turn(bends: readonly Place[], place: Place, track: Track, nowMs: number): void {
    this.#follower.turns(bends, place, nowMs);
    this.#place = place;
    this.#track = this.course.predict(track, nowMs);
    this.#trail?.turns(this.#track, bends);
  }

  #withinSpeed(velocity: Velocity, scale: number): Velocity {
    const { north, east } = velocity;
    const speed = (Math.sqrt(north * north + east * east) * scale) / 1_000;
    const speedMax = this.#pace.speed * TOLERANCE;
    if (speed <= speedMax) return velocity;
    return { north: Math.trunc((north * speedMax) / speed) + 0, east: Math.trunc((east * speedMax) / speed) + 0 };
  }
}
