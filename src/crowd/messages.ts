// What the crowd's process and the one that started it say to each other.
//
// The crowd sends `stats` every second, of which some may be lost, `gathered` once everybody has joined or given up,
// and `result` as its last words. `host/up` sends `finish` when the world is about to stop.
import type { CrowdStats } from '../wire/status/world-view.ts';
import type { Comparison } from './ledger.ts';

export type { CrowdStats } from '../wire/status/world-view.ts';

export interface CrowdResult {
  readonly stats: CrowdStats;
  /** Players whom the world did not let in, although there was time. */
  readonly absent: number;
  /** Players 1 to this number have accounts now. */
  readonly known: number;
  /** `undefined` where the world went away before anybody could count. */
  readonly comparison: Comparison | undefined;
}

export type FromCrowd =
  | { readonly kind: 'stats'; readonly stats: CrowdStats }
  | { readonly kind: 'gathered' }
  | { readonly kind: 'result'; readonly result: CrowdResult };

export interface ToCrowd {
  readonly kind: 'finish';
}
