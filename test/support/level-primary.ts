// A primary with one player on a level, whose updates and time a test makes by hand.
import { placeOnTrack } from '../../src/base/dead-reckoning.ts';
import { invariant } from '../../src/base/errors.ts';
import { type PlayerId, playerId } from '../../src/base/id.ts';
import { LEVEL_UNITS_PER_METRE } from '../../src/base/levels/level-frame.ts';
import type { Point3 } from '../../src/base/levels/level.ts';
import type { Place } from '../../src/wire/calls/calls.ts';
import type { MotionUpdate } from '../../src/wire/space/motion.ts';
import { PHASES } from '../../src/world/space/interest.ts';
import { MapRegion } from '../../src/world/space/walking/map-region.ts';
import { FRAME, type LevelParts, LevelTerrain } from './level-terrain.ts';

export const ANN: PlayerId = playerId(1);
const TURN_MS: number = 100 / PHASES;

/** Points and velocities are `x`, `y` and `z`, in metres. */
export type Triple = readonly [x: number, y: number, z: number];

export class LevelPrimary {
  readonly terrain: LevelTerrain;
  region: MapRegion;
  nowMs = 0;
  /** It's called after each turn. */
  watch = (): void => {};
  #sequence = 0;

  constructor(parts: LevelParts, start: Triple) {
    this.terrain = new LevelTerrain(parts, pointOf(start));
    this.terrain.move(ANN, pointOf(start));
    this.region = this.#opened();
    this.enter();
  }

  /** These are rounded to tenths of a metre. */
  get stands(): Triple {
    return tripleOf(this.region.placeOf(ANN));
  }

  get seen(): Triple {
    return tripleOf(this.region.seenAt(ANN, this.nowMs));
  }

  get shown(): Triple {
    return tripleOf(this.shownAt(this.nowMs));
  }

  get saved(): Triple {
    return tripleOf(this.terrain.stayOf(ANN).place);
  }

  /** Returns where viewers predict Ann. */
  shownAt(atMs: number): Place | undefined {
    const [track] = this.region.people();
    return track && placeOnTrack(track, atMs);
  }

  /** With `claimed`, a gateway brings Ann back. Returns whether she goes on from there. */
  enter(claimed?: Triple, from?: Triple): boolean {
    const moves = claimed && this.terrain.stayOf(ANN).moves;
    const at = FRAME.placeOf(pointOf(claimed ?? [0, 0, 0]));
    this.region.enter(ANN, at, this.nowMs, { moves, from: from && FRAME.placeOf(pointOf(from)) });
    return this.hear()?.placedIn === 0;
  }

  hear(): ReturnType<MapRegion['placementOf']> {
    const news = this.region.placementOf(ANN, this.nowMs);
    this.region.heard(ANN, news?.serial ?? 0, this.nowMs);
    return news;
  }

  failOver(claimed: Triple, from?: Triple): boolean {
    this.region = this.#opened();
    return this.enter(claimed, from);
  }

  /** Returns `taken`, or the reason of the correction. */
  step(to: Triple, [x, y, z]: Triple = [0, 0, 0], forged: Partial<MotionUpdate> = {}): string {
    const [east, north] = [Math.round(x * LEVEL_UNITS_PER_METRE), Math.round(-z * LEVEL_UNITS_PER_METRE)];
    const update = { ...FRAME.placeOf(pointOf(to)), north, east, rise: Math.round(100 * y), timeMs: this.nowMs };
    return this.region.move(ANN, { ...update, sequence: ++this.#sequence, ...forged }, this.nowMs)?.reason ?? 'taken';
  }

  /** Steps to `at(seconds)` in each tick. Returns `taken`, or the reason of the first correction. */
  follow(seconds: number, at: (seconds: number) => Triple): string {
    for (let tick = 1; tick <= Math.round(10 * seconds); tick++) {
      this.pass(100);
      const verdict = this.step(at(tick / 10));
      if (verdict !== 'taken') return verdict;
    }
    return 'taken';
  }

  pass(ms: number): void {
    for (const untilMs = this.nowMs + ms; this.nowMs < untilMs;) {
      this.nowMs += TURN_MS;
      this.region.turn(this.nowMs, () => {});
      if (this.region.hasSaves) this.terrain.save(this.region.takeSaves());
      this.region.saved(true);
      this.watch();
    }
  }

  #opened(): MapRegion {
    return new MapRegion({ name: 'maps', terrain: () => this.terrain });
  }
}

function pointOf([x, y, z]: Triple): Point3 {
  return { x, y, z };
}

function tripleOf(place: Place | undefined): Triple {
  invariant(place !== undefined, 'the player is on the level');
  const { x, y, z } = FRAME.pointOf(place);
  return [Math.round(10 * x) / 10 + 0, Math.round(10 * y) / 10 + 0, Math.round(10 * z) / 10 + 0];
}
