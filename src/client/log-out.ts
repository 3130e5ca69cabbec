// Logs a player out for good: `me.session.logOut()`.
//
// The device forgets its key before the world is asked. So the next person at this computer gets nothing, even if the
// world never answers.
import type { Own } from './account.ts';
import { type Outcome, rejected } from '../base/errors.ts';

/** The options of `logOut`. */
export interface LogOutOptions {
  /** Logs a guest out, who then loses their account. Ask the player first. */
  readonly abandonGuest?: boolean;
}

/**
 * The reasons for which `logOut` is rejected.
 *
 * - `last-proof`: the player is a guest, and would lose their account. Nothing has changed.
 * - `not-upgraded`: a gateway of 0.4.0 can't end the token yet, because the world is being upgraded.
 * - `not-logged-in`: the session had ended already, or another window has taken it over.
 * - `not-the-account`: `resume` has opened this session of a later character, and it can only play.
 */
export type LogOutRefusal = 'last-proof' | 'not-upgraded' | 'not-logged-in' | 'not-the-account';

/** `player` is the account's number. A client that is logged out doesn't know it any more. */
export async function logOut(
  { client, keys }: Own,
  player: number,
  { abandonGuest }: LogOutOptions,
): Promise<Outcome<unknown>> {
  const device = keys.idFor(player);
  const known = keys.players().find((each) => each.device === device);
  const isGuest = client.player === 0 ? known?.isGuest === true : client.isGuest;
  if (isGuest && abandonGuest !== true) return rejected('last-proof');
  if (known !== undefined) keys.forget(known);
  keys.forgetAtAnyAddress(player);
  const outcome = await client.askAccount('account.logOut', { device: device ?? null });
  client.close();
  return outcome;
}
