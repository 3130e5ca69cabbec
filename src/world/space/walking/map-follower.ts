// Says where rules see a player on a map: at the predicted place, approached on foot along the player's own way.
//
// `walker.ts` has one for each player. Like `follower.ts` on the Earth, it keeps a burst of steps from becoming a leap.
// Invariant: the place lies on the accepted way, or on a free line from its end.
import type { Track } from '../../../base/dead-reckoning.ts';
import { placeFrom } from '../../../base/height.ts';
import type { Place } from '../../../wire/calls/calls.ts';
import { SILENT_MS } from '../../../wire/space/motion.ts';
import { SPARE_MM } from '../follower.ts';
import type { Course, OnCourse } from './course.ts';
import { along, farthest, mmPerUnit, unitsApart, unitsOnFoot } from './lines.ts';

/** Players walk at their top speed all the time, so a follower must be faster to catch up after a stall. */
export const CATCH_UP = 1.5;
/** A follower also reaches a player who is rooted. In metres per second. */
const SPEED_MIN = 2;
/** With more bends ahead, the follower skips the oldest ones. */
const TRAIL_MAX = 256;
/** Places are whole units, so rounding would swallow a shorter stride. The follower waits until it can go this far. */
const STRIDE_UNITS_MIN = 8;

/** The follower's view of its player. */
export interface Followed extends OnCourse {
  readonly course: Course;
  /** Begins at the last accepted place. */
  readonly track: Track;
}

export class MapFollower {
  readonly #player: Followed;
  /** The accepted places ahead. Once it's empty, the follower is on the track's line. */
  readonly #trail: Place[] = [];
  #place: Place;
  #atMs: number;
  /** The next stride is this much longer. */
  #extraUnits = 0;

  constructor(player: Followed, place: Place, nowMs: number) {
    this.#player = player;
    this.#place = place;
    this.#atMs = nowMs;
  }

  /** Call it before the player's track changes to one that begins at `to`. */
  turns(bends: readonly Place[], to: Place, nowMs: number): void {
    this.#advance(nowMs);
    const trail = this.#trail;
    const isDirect = trail.length === 0 && this.#player.course.canFollow(this.#place, bends, to);
    if (trail.length === 0 && !isDirect) trail.push(...this.#crossing(bends[0] ?? to));
    if (!isDirect) trail.push(...bends);
    trail.push(to);
    while (trail.length > TRAIL_MAX) this.#place = trail.shift() ?? to;
  }

  /** The player has dashed so far, and the follower keeps up. */
  hurry(units: number, nowMs: number): void {
    this.#extraUnits += units;
    this.#advance(nowMs);
  }

  /** Prefers an accepted `step` to the prediction, if the two are close. */
  at(nowMs: number, step?: Place): Place {
    const predicted = this.#advance(nowMs);
    let from = this.#place;
    let behindUnits = 0;
    for (const next of this.#trail) {
      behindUnits += unitsOnFoot(from, next);
      from = next;
    }
    behindUnits += unitsOnFoot(from, predicted);
    const scale = mmPerUnit(this.#player.map);
    if (behindUnits * scale > SPARE_MM) return this.#place;
    return step !== undefined && unitsApart(step, predicted) * scale <= SPARE_MM ? step : predicted;
  }

  /**
   * A corner parts the predicted way from the true one, which leads to `next`. Returns the last two places at which the
   * follower can cross over. Going back to the start of both ways would leave it metres behind.
   */
  #crossing(next: Place): readonly Place[] {
    const { course, track } = this.#player;
    const start = placeFrom(track);
    const isFree = (from: Place, to: Place): boolean => course.canStep(from, to);
    const beside = (place: Place): Place =>
      along(start, next, Math.min(1, unitsApart(start, place) / (unitsApart(start, next) || 1)));
    const canCross = (place: Place): boolean =>
      isFree(this.#place, place) && isFree(place, beside(place)) && isFree(beside(place), next);
    const from = farthest(start, this.#place, canCross);
    return [from, beside(from)];
  }

  /** Returns the predicted place. */
  #advance(nowMs: number): Place {
    const { map, course, track, speed } = this.#player;
    const predictedMs = Math.max(track.atMs, Math.min(nowMs, track.atMs + SILENT_MS));
    const predicted = course.predictedAt(predictedMs);
    let reachUnits = (Math.max(0, nowMs - this.#atMs) * Math.max(speed, SPEED_MIN) * CATCH_UP) / mmPerUnit(map);
    reachUnits += this.#extraUnits;
    if (reachUnits < STRIDE_UNITS_MIN) return predicted;
    for (;;) {
      const next = this.#trail[0] ?? predicted;
      const units = unitsOnFoot(this.#place, next);
      if (units > reachUnits) {
        const place = along(this.#place, next, reachUnits / units);
        // Rounding can put a place of a free line into a wall's corner. Then the next stride is longer, and passes it.
        if (course.isOnWay(this.#place, place)) this.#goTo(place, nowMs);
        return predicted;
      }
      this.#goTo(next, nowMs);
      reachUnits -= units;
      if (this.#trail.shift() === undefined) return predicted;
    }
  }

  #goTo(place: Place, nowMs: number): void {
    this.#place = place;
    this.#extraUnits = 0;
    this.#atMs = Math.max(this.#atMs, nowMs);
  }
}
