// Lets a rule reach the players' shares of its log.
//
// `authoring/core/rule-shares.ts` calls it after a rule that has taken something. `group-machine.ts` serves it.
import { type Decision, rejected } from '../../base/errors.ts';
import type { GroupRefusal } from '../../wire/calls/command.ts';
import type { EventShape } from '../../wire/events/events.ts';
import { integer, object, text } from '../../wire/schema.ts';
import type { SpentShares, TakenByRule } from '../tables/player-shares.ts';
import { type Bill, CAUSE_BYTES_MAX } from '../tables/recent-senders.ts';
import { type Served, SERVICES } from './engine-services.ts';
import type { Surroundings } from './feature.ts';
import { isRevised } from './revision.ts';

export interface EntryShares {
  /** Returns who had used up a share when the entry began. */
  spent(): SpentShares;
  /** The log charges the player when the entry ends, unless the rule is undone. */
  took(taken: TakenByRule | Bill): void;
}

export interface SharesService {
  readonly shares: () => EntryShares;
}

export const STORAGE_USED_UP: Decision<never, GroupRefusal> = rejected(
  'storage-used-up',
  'this player has stored as much here as one player may. Delete something, or try again tomorrow',
);

/** Smaller growth is billed only now and then, as this much. So a log sends few bills, and their sum is right. */
const BILL_BYTES_MIN = 0x1_00_00;
const billedBytes = integer(1, Number.MAX_SAFE_INTEGER);

/** A log sends it to the log whose event has made it grow. Only that one knows the event's senders. */
export const billSent: EventShape<Bill> = {
  name: 'events.$bill',
  args: object({ cause: text(0, CAUSE_BYTES_MAX), bytes: billedBytes, runBytes: billedBytes }),
};

/** Returns the bill for a rule that has added `runBytes` in the entry at `order`, if it's that entry's turn. */
export function billFor(cause: string, runBytes: number, order: number): Bill | undefined {
  // Multiples of the golden ratio spread evenly, also those of every other entry.
  const draw = Math.imul(order, 0x9e_37_79_b1) >>> 16;
  return draw < runBytes ? { cause, runBytes, bytes: Math.max(runBytes, BILL_BYTES_MIN) } : undefined;
}

/** Returns `undefined` where players have no shares. */
export function sharesOf(here: (Surroundings & Served<SharesService>) | undefined): EntryShares | undefined {
  return isRevised(here as Surroundings | undefined, 'player-shares') ? here?.[SERVICES]?.shares?.() : undefined;
}
