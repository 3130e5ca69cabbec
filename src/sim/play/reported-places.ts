// Remembers when a simulated walker left each place that they reported, so a check can tell how stale a sighting is.
//
// `walker.ts` has one. A region publishes no move within its tolerance. So a walker who stands nearly still is at all
// places of that rest, and leaves them together.
import { distanceMm } from '../../base/earth.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { REGION_STRAY_MM } from '../../wire/space/motion.ts';

export class ReportedPlaces {
  /** The value is infinite for the places where the walker still is. */
  readonly #leftUs = new Map<string, number>();
  #current: Place[] = [];

  goTo(place: Place, nowUs: number): void {
    const near = this.#current.filter((each) => areAlike(each, place));
    this.leave(nowUs);
    this.#current = [...near, place];
    for (const each of this.#current) this.#leftUs.set(textOf(each), Infinity);
  }

  leave(nowUs: number): void {
    for (const each of this.#current) this.#leftUs.set(textOf(each), nowUs);
    this.#current = [];
  }

  /** The walker may be seen there until that time, although they may never arrive. */
  expect(place: Place, untilUs: number): void {
    this.#leftUs.set(textOf(place), untilUs);
  }

  /** Returns `undefined` if the walker never was there. */
  leftUs(place: Place): number | undefined {
    return this.#leftUs.get(textOf(place));
  }
}

/** Other players can't tell these places apart. */
export function areAlike(one: Place, other: Place): boolean {
  return distanceMm(one, other) <= 2 * REGION_STRAY_MM;
}

export function textOf({ lat, lon }: Place): string {
  return `${lat},${lon}`;
}
