// A player's way through his neighbourhood: straight legs over land, at a walk or a run.
//
// The crowd steps one walker per player and reports the places. Each leg lies on a great circle towards
// a point around the walker's home, so that those born together stay together. Where the next step may
// not be taken (water, the region's edge) he stands for that step and sets out for another point.
// Invariant: whoever starts where he may stand is never anywhere else.
import type { Random } from '../base/random.ts';
import type { Place } from '../wire/calls/calls.ts';
import { distanceMm } from '../base/earth.ts';
import { ahead, bearingTo } from './great-circle.ts';

/** How far from home the legs end, unless it is said. */
export const ROAM_METRES = 300;
export const SPEED_METRES_PER_SECOND_MIN = 1.4;
export const SPEED_METRES_PER_SECOND_MAX = 5;
/** A walker whose process was asleep does not catch up: the server would take it for a cheat's leap. */
export const STEP_MS_MAX = 1_000;
/** They stand so near to the middle of the market. */
const MARKET_METRES = 15;
const MARKET_MS = [20_000, 60_000] as const;
/** Whoever was led somewhere has something to do there. */
const LED_MS = 4_000;

interface Leg {
  readonly from: Place;
  readonly bearing: number;
  readonly metres: number;
  readonly metresPerSecond: number;
  /** How long he stands at its end. */
  readonly restMs: number;
  /** How much of it is done. */
  gone: number;
}

export class Walker {
  readonly #random: Random;
  readonly #mayStand: (place: Place) => boolean;
  readonly #home: Place;
  readonly #roamMetres: number;
  readonly #market: Place | undefined;
  #place: Place;
  #leg: Leg | undefined;
  #restMs = 0;

  constructor(o: {
    random: Random;
    start: Place;
    mayStand: (place: Place) => boolean;
    roamMetres?: number;
    market?: Place;
  }) {
    this.#random = o.random;
    this.#mayStand = o.mayStand;
    this.#home = o.start;
    this.#roamMetres = o.roamMetres ?? ROAM_METRES;
    this.#market = o.market;
    this.#place = o.start;
    if (o.market !== undefined) this.#leg = this.#toMarket(o.market);
  }

  get place(): Place {
    return this.#place;
  }

  /** Walks on for that many milliseconds, at most `STEP_MS_MAX`, and says where he is then. */
  step(milliseconds: number): Place {
    const stepMs = Math.min(milliseconds, STEP_MS_MAX);
    if (this.#restMs > 0) {
      this.#restMs -= stepMs;
      return this.#place;
    }
    const leg = this.#leg ?? this.#setOut();
    const stride = (stepMs / 1_000) * leg.metresPerSecond;
    leg.gone = Math.min(leg.metres, leg.gone + stride);
    const next = ahead(leg.from, leg.bearing, leg.gone);
    const blocked = !this.#mayStand(next);
    if (!blocked) this.#place = next;
    const isOver = blocked || leg.gone === leg.metres;
    if (isOver && !blocked) this.#restMs = leg.restMs;
    this.#leg = isOver ? undefined : leg;
    return this.#place;
  }

  /** Runs there from now on, and stands there for a moment. */
  headFor(goal: Place): void {
    this.#restMs = 0;
    this.#leg = this.#legTo(goal, SPEED_METRES_PER_SECOND_MAX, LED_MS);
  }

  /** The server says that he stands here: he sets out anew from there. */
  putBack(place: Place): void {
    this.#place = place;
    this.#leg = undefined;
    this.#restMs = 0;
  }

  #setOut(): Leg {
    if (this.#market !== undefined && this.#random.chance(1, 4)) return this.#toMarket(this.#market);
    return this.#legTo(this.#near(this.#home, this.#roamMetres), this.#pace(), 0);
  }

  #toMarket(market: Place): Leg {
    return this.#legTo(this.#near(market, MARKET_METRES), this.#pace(), this.#between(...MARKET_MS));
  }

  #legTo(goal: Place, metresPerSecond: number, restMs: number): Leg {
    const from = this.#place;
    return {
      from,
      bearing: bearingTo(from, goal),
      metres: distanceMm(from, goal) / 1_000,
      metresPerSecond,
      restMs,
      gone: 0,
    };
  }

  #near(place: Place, metres: number): Place {
    const far = Math.sqrt(this.#between(0, 1)) * metres;
    return ahead(place, this.#between(0, 2 * Math.PI), far);
  }

  #pace(): number {
    return this.#between(SPEED_METRES_PER_SECOND_MIN, SPEED_METRES_PER_SECOND_MAX);
  }

  #between(min: number, max: number): number {
    return min + (this.#random.uint32() / 2 ** 32) * (max - min);
  }
}
