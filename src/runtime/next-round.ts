// Holds commands for a moment while a busy leader waits for a commit, so that they share the next round.
//
// `raft-group.ts` has one. A round costs each member a wake-up and a sync, which is as much as about fifteen commands.
// A held command isn't in the log yet: it's as if it had arrived later.
// Invariant: each command is proposed once, in the order of arrival.
import type { Clock } from './ports.ts';

/** A slow or distant quorum delays a command by at most this time. */
export const HELD_MS_MAX = 10;
/** So many commands fill a round, and leave at once. */
export const HELD_MAX = 256;
/** With fewer uncommitted entries, the log is quiet and holds nothing. */
const BUSY_ENTRIES = 4;

export class NextRound {
  readonly #clock: Clock;
  readonly #guarded: (work: () => void) => void;
  #held: (() => void)[] = [];
  #isBusy = false;
  #cancel: (() => void) | undefined;

  constructor(clock: Clock, guarded: (work: () => void) => void) {
    this.#clock = clock;
    this.#guarded = guarded;
  }

  /** Calls `propose` now, or when the next round begins. */
  join(propose: () => void): void {
    if (!this.#isBusy) return propose();
    if (this.#held.push(propose) >= HELD_MAX) return this.#begin();
    this.#cancel ??= this.#clock.wakeAt(this.#clock.monotonicMs() + HELD_MS_MAX, () =>
      this.#guarded(() => this.#begin()),
    );
  }

  /** Call it in each turn with the number of uncommitted entries, or with 0 if this member doesn't lead. */
  awaits(entries: number): void {
    if (entries >= BUSY_ENTRIES) this.#isBusy = true;
    else if (this.#isBusy) this.#begin();
  }

  #begin(): void {
    const held = this.#held;
    this.#held = [];
    this.#isBusy = false;
    this.#cancel?.();
    this.#cancel = undefined;
    for (const propose of held) propose();
  }
}
