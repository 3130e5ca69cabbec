// How long players wait for answers, as the gateway sees it: counts of calls by how long they took.
//
// The gateway keeps one. Its counts only grow, so that whoever looks twice knows of the time between; `host/status/view.ts` and
// scrapers do. A link's calls are not all measured: the next one is that which begins when the last is answered.
import type { AnswerCounts } from '../../wire/status/status.ts';

/** Upper edges in milliseconds, two for each doubling; what takes longer has a count of its own, the last. */
export const EDGES_MS: readonly number[] = Array.from({ length: 14 }, (_, doubling) => [
  2 ** doubling,
  1.5 * 2 ** doubling,
]).flat();

export class AnswerTimes {
  readonly #counts = new Array<number>(EDGES_MS.length + 1).fill(0);
  #sumMs = 0;

  took(milliseconds: number): void {
    let at = 0;
    while (at < EDGES_MS.length && milliseconds > (EDGES_MS[at] ?? 0)) at += 1;
    this.#counts[at] = (this.#counts[at] ?? 0) + 1;
    this.#sumMs += milliseconds;
  }

  status(): AnswerCounts {
    return { counts: [...this.#counts], sumMs: Math.round(this.#sumMs) };
  }
}

/** So many milliseconds `share` (0 to 1) of the calls did not exceed, give or take a fifth; 0 where there are none. */
export function quantileMs(counts: readonly number[], share: number): number {
  const wanted = share * counts.reduce((sum, count) => sum + count, 0);
  let before = 0;
  for (const [at, count] of counts.entries()) {
    if (count > 0 && before + count >= wanted) {
      const [low, high] = [EDGES_MS[at - 1] ?? 0, EDGES_MS[at] ?? EDGES_MS.at(-1) ?? 0];
      return low + (high - low) * ((wanted - before) / count);
    }
    before += count;
  }
  return 0;
}
