// Remembers what viewers were sent of late, and works out where their screens showed a player or a thing.
//
// `interest.ts` has one for players, and `services/space/sights.ts` for things, but only in a world with `rewinds`.
// A screen shows a prediction and not the true way. So this repeats what the client's figures do with the same news.
import { distanceMm, LAT_MAX, normalLon } from '../../base/earth.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { groundSpeed, placeAt, type Spot } from '../../wire/spot.ts';

/** A figure's error shrinks to a third in this time. */
const FADE_MS = 120;
/** One figure keeps at most this many changes. Older ones have faded. */
const CHANGES_MAX = 64;

/** `at` is a time or a round, whichever the owner counts in. */
interface Change {
  readonly spot: Spot;
  readonly at: number;
}

/** One viewer's screen at one moment. */
export interface View {
  readonly atMs: number;
  /** A figure jumps at once if it's farther off than a second of its own speed, or of this one. */
  readonly metresPerSecond: number;
}

export class ShownPast<Id> {
  /** The figure that has changed last comes last. Each list begins with the spot before its changes. */
  readonly #changes = new Map<Id, Change[]>();
  readonly #keptFor: number;

  constructor(keptFor: number) {
    this.#keptFor = keptFor;
  }

  note(id: Id, former: Spot, spot: Spot, at: number): void {
    const changes = this.#changes.get(id) ?? [{ spot: former, at: -Infinity }];
    changes.push({ spot, at });
    while (changes.length > CHANGES_MAX || (changes[1]?.at ?? at) < at - this.#keptFor) changes.shift();
    this.#changes.delete(id);
    this.#changes.set(id, changes);
    for (const [oldest, list] of this.#changes) {
      if ((list.at(-1)?.at ?? at) >= at - this.#keptFor) break;
      this.#changes.delete(oldest);
    }
  }

  forget(id: Id): void {
    this.#changes.delete(id);
  }

  /** Returns `undefined` for a figure without recent changes. `sentAtMs` says when the viewer was sent a change. */
  shownAt(id: Id, { atMs: viewMs, metresPerSecond }: View, sentAtMs: (at: number) => number): Place | undefined {
    const [first, ...later] = this.#changes.get(id) ?? [];
    if (first === undefined) return undefined;
    let [shown, north, east] = [first.spot, 0, 0];
    for (const { spot, at } of later) {
      const atMs = sentAtMs(at);
      if (atMs > viewMs) break;
      const [before, after] = [placeAt(shown, atMs), placeAt(spot, atMs)];
      const isJump = distanceMm(before, after) > Math.max(metresPerSecond, speedOf(shown), speedOf(spot)) * 1_000;
      const left = leftAfter(viewMs - atMs);
      north = isJump ? 0 : north + (before.lat - after.lat) * left;
      east = isJump ? 0 : east + normalLon(before.lon - after.lon) * left;
      shown = spot;
    }
    const { lat, lon } = placeAt(shown, viewMs);
    return { lat: clampedLat(lat + Math.round(north)), lon: normalLon(lon + Math.round(east)) };
  }
}

/** Approximates `exp(-ms / FADE_MS)`, whose last digits would depend on the machine. */
function leftAfter(ms: number): number {
  let left = 1 / (1 + ms / FADE_MS / 256);
  for (let squarings = 0; squarings < 8; squarings++) left *= left;
  return left;
}

function speedOf({ way, lat }: Spot): number {
  return way ? groundSpeed(way, lat) : 0;
}

function clampedLat(lat: number): number {
  return Math.max(-LAT_MAX, Math.min(LAT_MAX, lat));
}
