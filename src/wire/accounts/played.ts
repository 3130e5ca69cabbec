// Defines the query that asks a log, or the store, which of some guests have played there.
//
// `player remove-guests` asks it. It shows no row, so gateways record no look at the guests.
import { shape } from '../calls/call-shape.ts';
import { column, schemaOf, t } from '../columns.ts';
import { checkedPlace, type PersonalPlace } from '../personal.ts';

export const FIND_PLAYED = '$played';

/** One call names no more guests. All log-ins wait for the entry that removes them. */
export const GUESTS_AT_ONCE = 500;

/** They aren't `t.player`, or each call would wait for a second person. The rules decide who goes. */
export const guestNumbers = t.list(t.int(1), GUESTS_AT_ONCE);

export interface PlayedPage {
  readonly played: readonly number[];
  /** `null` at the end. The next page must ask about the same guests. */
  readonly next: PersonalPlace | null;
}

export const findPlayed = shape(
  schemaOf({ guests: guestNumbers, from: column(checkedPlace) }),
  schemaOf({ played: guestNumbers, next: column(checkedPlace) }),
  [],
);
