// Tells a busy peer from a failed one: a peer that is late again and again earns more time.
//
// Raft members, witnesses and links each keep one, and add its allowance to their timeouts. A full machine makes
// processes late every few seconds, and its rare long pauses are many times its usual ones.
// Invariants: a single pause earns nothing, however long. The allowance is 0 again after `STRAIN_MEMORY_MS` of calm.

export const STRAIN_MEMORY_MS = 20_000;
/** Timers and garbage collections make an idle process this late too. */
const HARMLESS_MS = 40;
/** Delays that end within this time of each other count as one pause. */
const PAUSE_MS = 1_000;
/** On a full machine, we measured a longest pause of up to eight times the second longest one before it. */
const FACTOR = 16;

interface Pause {
  readonly atMs: number;
  ms: number;
}

export class Strain {
  /** Has the longest delay of each recent second, oldest first. */
  readonly #pauses: Pause[] = [];
  #allowanceMs = 0;

  /** The peer spoke at `nowMs`, which was `lateMs` later than it should have. */
  note(lateMs: number, nowMs: number): void {
    const pauses = this.#pauses;
    const isOutdated = nowMs - (pauses[0]?.atMs ?? nowMs) >= STRAIN_MEMORY_MS;
    if (lateMs <= HARMLESS_MS && !isOutdated) return;
    while (nowMs - (pauses[0]?.atMs ?? nowMs) >= STRAIN_MEMORY_MS) pauses.shift();
    const last = pauses.at(-1);
    if (last !== undefined && nowMs - last.atMs < PAUSE_MS) last.ms = Math.max(last.ms, lateMs);
    else if (lateMs > HARMLESS_MS) pauses.push({ atMs: nowMs, ms: lateMs });
    const secondLongestMs = pauses.map(({ ms }) => ms).sort((a, b) => b - a)[1] ?? HARMLESS_MS;
    this.#allowanceMs = FACTOR * (secondLongestMs - HARMLESS_MS);
  }

  /** How much longer than usual the peer may stay silent. The caller sets an upper limit. */
  get allowanceMs(): number {
    return this.#allowanceMs;
  }
}
