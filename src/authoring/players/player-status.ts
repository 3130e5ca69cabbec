// `playerStatus` as a part of a feature: it says whether a player is banned, deleted or erased.
//
// It reads the sanctions, of which every log has a copy. So it needs no other log, in a shard or a zone either.
import { InvalidInputError } from '../../base/errors.ts';
import { SANCTIONS } from '../../wire/staff/sanction-calls.ts';
import { exclusionAmong, type PlayerStatus, statusBy } from '../../world/core/player-status.ts';
import type { SanctionList } from '../../world/core/sanctions.ts';
import type { Capability } from '../core/capability.ts';
import type { SomePart } from '../core/some-part.ts';

/** The methods by which a rule looks up a player's status. */
export interface PlayerStatuses {
  /** Returns the status of any player, online or not. Pass the rule's `now`, because bans expire. */
  of(player: number, now: number): PlayerStatus;
}

/** The part that says whether a player is `active`, `banned`, `deleted` or `erased`. `.changed` can follow it. */
export const playerStatus: Capability<PlayerStatuses, 'linearizable' | 'regional'> = {
  kind: 'capability',
  of: SANCTIONS,
  guarantee: 'linearizable',
  readsTables: true,
  open: statusesIn,
  look: statusesIn,
};

/** Throws `InvalidInputError` if a feature without a log has `playerStatus`. */
export function checkStatus(part: SomePart, _name: string, guarantee: string): void {
  if (part !== playerStatus || guarantee === 'linearizable' || guarantee === 'regional') return;
  throw new InvalidInputError(`a ${guarantee} feature can't read playerStatus: make it linearizable or regional`);
}

function statusesIn(state: unknown): PlayerStatuses {
  return {
    of(player, now) {
      if (!Number.isSafeInteger(now))
        throw new InvalidInputError(
          "a player's status depends on the time, because bans expire: write of(player, now)",
        );
      return statusBy(exclusionAmong((state as SanctionList).of(player), now));
    },
  };
}
