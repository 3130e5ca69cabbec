// Describes the calls about staff that gateways answer themselves: who a caller is, and what they may look at.
//
// `services/outside/staff-questions.ts` answers them. The console and the command line ask them.
import { type ObjectOf, schemaOf, t } from '../columns.ts';
import { isBagNumber } from '../economy/bags.ts';
import type { Schema } from '../schema.ts';
import type { Move } from './audit-log.ts';
import { PLAYERS_MAX, type StaffRole } from './staff-calls.ts';

/** Returns the caller as `StaffPerson`. It refuses a key that a newer one has replaced. */
export const WHO_AM_I = '$me';
/** Allows and records a look at data that no log has, such as an audit log's files. */
export const LOOK = '$look';
/** Takes one of the console's questions, and returns the answer of the gateway's supervisor. */
export const DESK = '$desk';
/** These name rows of the table of roles. */
export const HISTORY = '$history';
export const STAFF_LOG = '$staff-log';

export interface StaffPerson {
  readonly name: string;
  readonly role: StaffRole;
  /** What they may give away in a day without a second person, and have given. The world's key has no limits. */
  readonly limits?: {
    readonly goldADay: number;
    readonly goldToday: number;
    readonly itemsADay: number;
    readonly itemsToday: number;
  };
}

/** What a gateway sends its supervisor for `DESK`, once it has checked the key. */
export interface RelayedQuestion {
  readonly kind: typeof DESK;
  readonly person: StaffPerson;
  readonly keyNumber: number;
  readonly question: unknown;
}

const look = {
  /** A name in the table of roles. Only operators may look under any other name. */
  right: t.text(1, 64),
  /** The log records a look at each of these. */
  players: t.distinct(t.player, PLAYERS_MAX),
};
export type LookRequest = ObjectOf<typeof look>;
export const lookRequest: Schema<LookRequest> = schemaOf(look);

/** Returns whom a look at this history is about: the player, or all who have had the item. */
export function playersOfHistory(
  { of, id }: { readonly of: 'player' | 'item'; readonly id: number },
  lines: readonly { readonly moves: readonly Move[] }[],
): readonly number[] {
  const owners = of === 'player' ? [id] : lines.flatMap(({ moves }) => moves.flatMap(({ from, to }) => [from, to]));
  return [...new Set(owners)].filter((owner) => owner !== 0 && !isBagNumber(owner));
}
