// Notices for players, held until a majority of a region's copies has the entry that caused them.
//
// `replica-set.ts` has one. A notice is sent at most once. It's dropped if another copy becomes primary first, or if too
// many wait.
import { noteLimit } from '../base/reached-limits.ts';
import type { Notice } from '../protocols/state-machine.ts';

/** Entries with notices that wait; of more the oldest are forgotten. */
const HELD_MAX = 10_000;

export class HeldNotices {
  #held: { readonly sequence: number; readonly notices: readonly Notice[] }[] = [];

  get isFull(): boolean {
    return this.#held.length >= HELD_MAX;
  }

  /** In the order of the log. False if another one was forgotten for it. */
  hold(sequence: number, notices: readonly Notice[]): boolean {
    if (notices.length === 0) return true;
    this.#held.push({ sequence, notices });
    if (this.#held.length <= HELD_MAX) return true;
    noteLimit('waiting-pushes');
    this.#held.shift();
    return false;
  }

  /** Lets go of everything up to the committed sequence. */
  notify(committed: number, notify: (notices: readonly Notice[]) => void): void {
    let reported = 0;
    for (const { sequence, notices } of this.#held) {
      if (sequence > committed) break;
      notify(notices);
      reported += 1;
    }
    if (reported > 0) this.#held.splice(0, reported);
  }

  forget(): void {
    this.#held = [];
  }
}
