// Says how far a player on a map may go at once: the rule of speed, for a speed that rules can change.
//
// `walker.ts` charges each step to it, and `map-presence.ts` does so at the top speed.
// Invariant: over any stretch of time, the charged distance is at most `TOLERANCE` times the speed times that stretch
// plus `BURST_MS`.

/** A player may catch up this much walking at once, after a stall of their connection. */
export const BURST_MS = 3_000;
/** Clients round each frame's step to whole units, and their clocks drift. */
export const TOLERANCE = 1.05;
/** A lower speed applies this late, so that the client has heard of it. */
export const SLOWER_AFTER_MS = 500;

/** Speeds are in metres per second, which are also millimetres per millisecond. */
export class Pace {
  #speed: number;
  #slower: { readonly speed: number; readonly fromMs: number } | undefined;
  #allowedMm: number;
  #atMs: number;

  constructor(speed: number, nowMs: number) {
    this.#speed = speed;
    this.#allowedMm = speed * TOLERANCE * BURST_MS;
    this.#atMs = nowMs;
  }

  /** The speed that applied at the last call. */
  get speed(): number {
    return this.#speed;
  }

  /** A higher speed applies at once. A lower one that still waits applies now, so that changes can't postpone it. */
  change(speed: number, nowMs: number): void {
    this.allowedMm(nowMs);
    this.#speed = Math.max(speed, this.#slower?.speed ?? this.#speed);
    this.#slower = speed < this.#speed ? { speed, fromMs: nowMs + SLOWER_AFTER_MS } : undefined;
  }

  allowedMm(nowMs: number): number {
    const slower = this.#slower;
    if (slower !== undefined && nowMs >= slower.fromMs) {
      this.#fill(slower.fromMs);
      this.#speed = slower.speed;
      this.#slower = undefined;
    }
    this.#fill(nowMs);
    return this.#allowedMm;
  }

  /** Call it only with a distance that `allowedMm` has just allowed. */
  charge(mm: number): void {
    this.#allowedMm -= mm;
  }

  #fill(nowMs: number): void {
    const speed = this.#speed * TOLERANCE;
    this.#allowedMm = Math.min(speed * BURST_MS, this.#allowedMm + speed * Math.max(0, nowMs - this.#atMs));
    this.#atMs = Math.max(this.#atMs, nowMs);
  }
}
