// Lets a rule reach the players' shares of its log.
//
// `authoring/core/rule-shares.ts` calls it after a rule that has taken something. `group-machine.ts` serves it.
import { type Decision, rejected } from '../../base/errors.ts';
import type { GroupRefusal } from '../../wire/calls/command.ts';
import type { SpentShares, TakenByRule } from '../tables/player-shares.ts';
import { type Served, SERVICES } from './engine-services.ts';
import type { Surroundings } from './feature.ts';
import { isRevised } from './revision.ts';

export interface EntryShares {
  /** Returns who had used up a share when the entry began. */
  spent(): SpentShares;
  /** The log charges the player when the entry ends, unless the rule is undone. */
  took(taken: TakenByRule): void;
}

export interface SharesService {
  readonly shares: () => EntryShares;
}

export const STORAGE_USED_UP: Decision<never, GroupRefusal> = rejected(
  'storage-used-up',
  'this player has stored as much here as one player may. Delete something, or try again tomorrow',
);

/** Returns `undefined` where players have no shares. */
export function sharesOf(here: (Surroundings & Served<SharesService>) | undefined): EntryShares | undefined {
  return isRevised(here as Surroundings | undefined, 'player-shares') ? here?.[SERVICES]?.shares?.() : undefined;
}
