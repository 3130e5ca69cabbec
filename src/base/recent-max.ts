// The highest value of the last ten seconds, in one bucket per second.
//
// For operators: a peak stays visible long enough to be seen and then makes room.
const BUCKETS = 10;
const BUCKET_MS = 1_000;

export class RecentMax {
  readonly #highest: number[] = new Array<number>(BUCKETS).fill(0);
  readonly #second: number[] = new Array<number>(BUCKETS).fill(-BUCKETS);

  record(nowMs: number, value: number): void {
    const second = Math.floor(nowMs / BUCKET_MS);
    const bucket = second % BUCKETS;
    const sameSecond = this.#second[bucket] === second;
    this.#highest[bucket] = sameSecond ? Math.max(this.#highest[bucket] ?? 0, value) : value;
    this.#second[bucket] = second;
  }

  /** 0 when nothing was recorded in that time. */
  read(nowMs: number): number {
    const oldest = Math.floor(nowMs / BUCKET_MS) - BUCKETS + 1;
    const recent = this.#highest.filter((_, bucket) => (this.#second[bucket] ?? 0) >= oldest);
    return Math.max(0, ...recent);
  }
}
