// Tells a split by players when to choose its tiles.
//
// `tile-mover.ts` has one. The players of a node that has died are missing until they have reconnected. A choice in that
// time would move too few tiles, or none.
import { RETURN_MS_MAX } from '../changes/zone-edits.ts';

/** Clients retry at least this often, so no further player is on the way after it. */
const CALM_MS = 2_500;

interface Wait {
  readonly nonce: number | undefined;
  readonly sinceMs: number;
  mostPlayers: number;
  grewAtMs: number;
}

export interface SplitLook {
  readonly zone: number;
  /** Tells this split from an earlier one into the same zone. */
  readonly nonce: number | undefined;
  /** It's `undefined` while a new primary can't count its players yet. The wait then begins again. */
  readonly players: number | undefined;
  readonly hasTiles: boolean;
}

export class ReturningPlayers {
  readonly #waits = new Map<number, Wait>();

  /** Whether the choice of this look is final. A split that finds tiles at its first look doesn't wait. */
  areBack({ zone, nonce, players, hasTiles }: SplitLook, nowMs: number): boolean {
    const wait = this.#waits.get(zone);
    if (wait === undefined || wait.nonce !== nonce || players === undefined) {
      if (!hasTiles) this.#waits.set(zone, { nonce, sinceMs: nowMs, mostPlayers: players ?? 0, grewAtMs: nowMs });
      return hasTiles;
    }
    if (players > wait.mostPlayers) [wait.mostPlayers, wait.grewAtMs] = [players, nowMs];
    return nowMs - wait.sinceMs >= RETURN_MS_MAX || (hasTiles && nowMs - wait.grewAtMs >= CALM_MS);
  }
}
