// Remembers which log of a region had each player last.
//
// `zone-edges.ts` has one, and fills it on the primary of the region's own log. All logs name their players regularly.
// So a player who leaps into another zone is no newcomer there, and rules don't see them at once.
import type { StayMark } from '../../../wire/space/space.ts';
import { REMEMBERED_MS } from '../region.ts';
import { UNNAMED_MS_MAX } from './residents.ts';

export class Roll {
  readonly #named = new Map<number, { log: number; epoch: number; atMs: number }>();

  /** During a hand-over two logs name a player, and the higher epoch wins. */
  named(log: number, stays: readonly StayMark[], nowMs: number): void {
    for (const { player, epoch } of stays) {
      const known = this.#named.get(player);
      if (known === undefined) this.#named.set(player, { log, epoch, atMs: nowMs });
      // A later connection may have a lower epoch, if its gateway's clock is behind.
      else if (epoch >= known.epoch || nowMs - known.atMs >= UNNAMED_MS_MAX)
        Object.assign(known, { log, epoch, atMs: nowMs });
    }
  }

  lastLogOf(player: number): number | undefined {
    return this.#named.get(player)?.log;
  }

  /** Call it every few seconds. */
  expire(nowMs: number): void {
    for (const [player, { atMs }] of this.#named) if (nowMs - atMs >= REMEMBERED_MS) this.#named.delete(player);
  }
}
