// Decides whether a rule's move is news to one connection, because primaries repeat their recent moves.
//
// `services/space/presences.ts` has one for each player.
// 1. A connection takes no move twice, and no repeat undoes a later move.
// 2. A repeat counts only if the player entered before its entry. Otherwise an earlier connection may have taken it.
import type { MoveStamp } from '../../wire/space/moves.ts';

export class TakenMoves {
  /** Each log's last move stands here once. */
  #taken: readonly MoveStamp[] = [];
  #enteredAtMs = -Infinity;

  /** The player has chosen their place. */
  entered(nowMs: number): void {
    this.#enteredAtMs = nowMs;
  }

  /** Returns whether the player must be moved, and then counts the move as taken. */
  take(stamp: MoveStamp | undefined, now: { readonly nowMs: number; readonly wallMs: number }): boolean {
    if (stamp === undefined) return true;
    const { log, index, timeMs, ageMs } = stamp;
    // A restored log may use an index again, but at a later time.
    if (this.#taken.some((each) => each.log === log && each.index >= index && each.timeMs >= timeMs)) return false;
    const others = this.#taken.filter((each) => each.log !== log);
    if (ageMs !== null) {
      // The primary's figure lacks the time in transit, and a wall clock may be wrong. The higher age is the safe one.
      const isBeforeEntry = now.nowMs - Math.max(ageMs, now.wallMs - timeMs) < this.#enteredAtMs;
      if (isBeforeEntry || others.some((each) => each.timeMs > timeMs)) return false;
    }
    this.#taken = [...others, stamp];
    return true;
  }
}
