// Lets a rule reach the players' shares of its log.
//
// `authoring/core/rule-shares.ts` calls it after a rule that has taken something. `feature-machine.ts` serves it.
import { type Decision, rejected } from '../../base/errors.ts';
import type { GroupRefusal } from '../../wire/calls/command.ts';
import type { EventShape } from '../../wire/events/events.ts';
import { integer, object, text } from '../../wire/schema.ts';
import type { Charge, SpentShares } from '../tables/player-shares.ts';
import { type Bill, CAUSE_BYTES_MAX, HOPS_MAX, RUN_BYTES_MAX } from '../tables/recent-senders.ts';
import { type Served, SERVICES } from './engine-services.ts';
import type { EntryContext, Surroundings } from './feature.ts';
import { isRevised } from './revision.ts';

export interface EntryShares {
  /** Returns who had used up a share when the entry began. */
  spent(): SpentShares;
  /** The log charges the player when the entry ends, unless the rule is undone. */
  took(taken: Charge): void;
}

export interface SharesService {
  readonly shares: () => EntryShares;
}

export const STORAGE_USED_UP: Decision<never, GroupRefusal> = rejected(
  'storage-used-up',
  'this player has stored as much here as one player may. Delete something, or try again tomorrow',
);

export const STORAGE_FULL: Decision<never, GroupRefusal> = rejected(
  'storage-used-up',
  "the world's memory is full, so nobody can store more. Delete something, or try again later",
);

/** Smaller growth is billed only now and then, as this much. So a log sends few bills, and their sum is right. */
const BILL_BYTES_MIN = 0x1_00_00;
const billedBytes = integer(1, RUN_BYTES_MAX);

/** A log sends it to the log whose event has made it grow. Only that one knows the event's senders. */
export const billSent: EventShape<Bill> = {
  name: 'events.$bill',
  args: object({
    cause: text(0, CAUSE_BYTES_MAX),
    bytes: billedBytes,
    runBytes: billedBytes,
    hops: integer(0, HOPS_MAX),
  }),
};

/** Returns the bill for a rule that has added these bytes in the entry at `order`, if it's that entry's turn. */
export function billFor(cause: string, added: number, order: number): Bill | undefined {
  const runBytes = Math.min(added, RUN_BYTES_MAX);
  // Multiples of the golden ratio spread evenly, also those of every other entry.
  const draw = Math.imul(order, 0x9e_37_79_b1) >>> 16;
  return draw < runBytes ? { cause, runBytes, bytes: Math.max(runBytes, BILL_BYTES_MIN), hops: 0 } : undefined;
}

/** Sends the bills that earlier entries have passed on to other logs. */
export function sendPassedBills({ here, emit }: EntryContext): void {
  const shares = sharesOf(here);
  const sent = shares?.spent().passed ?? [];
  for (const { log, bill } of sent) emit(billSent, bill, { to: log, keep: 'latest' });
  if (sent.length > 0) shares?.took({ sent });
}

/** Returns `undefined` where players have no shares. */
export function sharesOf(here: (Surroundings & Served<SharesService>) | undefined): EntryShares | undefined {
  return isRevised(here as Surroundings | undefined, 'player-shares') ? here?.[SERVICES]?.shares?.() : undefined;
}
