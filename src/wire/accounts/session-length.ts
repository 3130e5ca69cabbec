// How long a player's session lasts.
//
// The topology needs this figure too, and commands read a topology without loading any feature.

/** A session lasts this long from the log-in, by the log's time. Then the player logs in again. */
export const SESSION_OPEN_MS: number = 24 * 60 * 60 * 1000;
/** A client should renew its session this long before the end. */
export const RENEWS_BEFORE_MS: number = SESSION_OPEN_MS / 2;

/** Returns whether half of a session is over. Its client should then log in again, while the accounts are in reach. */
export function isDueForRenewal(expiresAtMs: number, nowMs: number): boolean {
  return expiresAtMs - nowMs <= RENEWS_BEFORE_MS;
}
