// Offers a client the renewal of its session, long before the session ends.
//
// `player-session.ts` calls it, and keeps the time of the next offer. Only a log-in renews a session, and a realm that
// is cut off logs nobody in. Without an offer, a session could end during a cut.
import { RENEWS_BEFORE_MS } from '../../wire/accounts/session-length.ts';
import type { LoggedIn } from '../../wire/calls/calls.ts';
import { formatPush, RENEW_PUSH } from '../../wire/clients/player.ts';
import { isShortened } from '../log-ins/token.ts';
import type { Sanctions } from './sanctions.ts';

/** Each offer costs the log of accounts a query, and some clients never take it. */
const OFFER_EVERY_MS = 600_000;
/** A character's session ends with its account's, so the account must renew first. */
const CHARACTER_RENEWS_BEFORE_MS: number = RENEWS_BEFORE_MS - 3 * OFFER_EVERY_MS;

/** Returns the earliest time of a session's first offer, by the wall clock. */
export function firstOfferAtMs({ token, expiresAtMs }: LoggedIn): number {
  return expiresAtMs - (isShortened(token) ? CHARACTER_RENEWS_BEFORE_MS : RENEWS_BEFORE_MS);
}

/** Sends the push `renew` if the accounts answer. Returns the earliest time of the next offer. */
export function offerRenewal(
  client: { offer(frame: string): unknown },
  sanctions: Pick<Sanctions, 'ifAccountsAnswer'>,
  nowMs: number,
): number {
  // In a cut, a client would give up its link for a log-in that fails.
  sanctions.ifAccountsAnswer(() => client.offer(formatPush(RENEW_PUSH, 'null')));
  return nowMs + OFFER_EVERY_MS;
}
