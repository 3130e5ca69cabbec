// Remembers who has caused a log's latest timers and events.
//
// `later-time.ts` has one for each log that its node leads. A note costs no allocation, and only a bill searches.

/** A newer note replaces the oldest one. */
export const CAUSES_MAX = 8_192;
/** A note pays for so many runs. So the player who starts a timer of the world doesn't pay for it for good. */
export const PAID_RUNS_MAX = 16;

/** Names a player, or with `player` 0 the timer or event whose rule has caused the work. */
export interface Cause {
  readonly player: number;
  readonly log: number;
  readonly work: number;
}

export class RecentCauses {
  readonly #works = new Uint32Array(CAUSES_MAX);
  /** Has the log of the causing work plus one, or 0 for a player. */
  readonly #logs = new Uint32Array(CAUSES_MAX);
  /** Has the causing work, or the player. */
  readonly #causes = new Float64Array(CAUSES_MAX);
  readonly #runsLeft = new Uint8Array(CAUSES_MAX);
  #next = 0;

  note(work: number, player: number, outer?: Omit<Cause, 'player'>): void {
    const at = this.#next;
    this.#next = (at + 1) % CAUSES_MAX;
    this.#works[at] = work;
    this.#logs[at] = outer === undefined ? 0 : outer.log + 1;
    this.#causes[at] = outer === undefined ? player : outer.work;
    this.#runsLeft[at] = PAID_RUNS_MAX;
  }

  /** Returns who pays for one run. Equal events have one name, so their notes take turns, the newest first. */
  take(work: number): Cause | undefined {
    let [best, bestRank] = [-1, 0];
    for (let at = this.#works.indexOf(work); at >= 0; at = this.#works.indexOf(work, at + 1)) {
      const rank = (this.#runsLeft[at] ?? 0) * CAUSES_MAX - ((this.#next - 1 - at + CAUSES_MAX) % CAUSES_MAX);
      if (rank > bestRank) [best, bestRank] = [at, rank];
    }
    if (best < 0) return undefined;
    this.#runsLeft[best] = (this.#runsLeft[best] ?? 0) - 1;
    const [log, cause] = [this.#logs[best] ?? 0, this.#causes[best] ?? 0];
    return log === 0 ? { player: cause, log: 0, work: 0 } : { player: 0, log: log - 1, work: cause };
  }
}
