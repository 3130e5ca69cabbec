// Keeps each player's last `move` in a log's state, on the Earth and on maps.
//
// A primary writes places into an entry before earlier entries apply, so those places may predate a move.
// `entry-moves.ts` corrects them, and `services/space/move-arrivals.ts` says when that can stop.
// 1. A move is pending until an `ARRIVED` entry names it. The primary found all places behind that entry after the arrival.
// 2. A log without recent moves saves no bytes for them.
import { noteLimit } from '../../base/reached-limits.ts';
import { type Arrived, KEPT_MOVES_MAX, type KeptMove, type LastMove } from '../../wire/space/moves.ts';

export class LastMoves {
  /** Call `expire` from this time on. */
  expiresAtMs: number = Infinity;
  /** It stays `true` after the last move has expired, because a repeated step may still read one. */
  wasUsed = false;
  /** The oldest move comes first. */
  readonly #kept = new Map<number, KeptMove>();
  readonly #pending = new Map<number, LastMove>();
  readonly all: ReadonlyMap<number, KeptMove> = this.#kept;
  readonly pending: ReadonlyMap<number, LastMove> = this.#pending;

  keep(kept: KeptMove): void {
    const { move, isPending } = kept;
    this.#delete(move.player);
    this.#kept.set(move.player, kept);
    if (isPending) this.#pending.set(move.player, move);
    if (this.#kept.size > KEPT_MOVES_MAX) {
      const [oldest = 0] = this.#kept.keys();
      if (this.#pending.has(oldest)) noteLimit('pending-moves');
      this.#delete(oldest);
    }
    this.wasUsed = true;
    // Another move may be the oldest now.
    this.expiresAtMs = 0;
  }

  arrived({ players, applied }: Arrived): void {
    for (const player of players) {
      const move = this.#pending.get(player);
      if (move === undefined || move.index > applied) continue;
      this.#pending.delete(player);
      this.#kept.set(player, { move, isPending: false });
    }
  }

  expire(nowMs: number): void {
    for (const { move } of this.#kept.values()) {
      this.expiresAtMs = move.untilMs;
      if (nowMs < move.untilMs) return;
      this.#delete(move.player);
    }
    this.expiresAtMs = Infinity;
  }

  /** The log has got another state. */
  replace(moves: readonly KeptMove[]): void {
    this.#kept.clear();
    this.#pending.clear();
    for (const kept of moves) this.keep(kept);
  }

  #delete(player: number): void {
    this.#kept.delete(player);
    this.#pending.delete(player);
  }
}
