// Logs a client in again by a password from its memory, unless somebody has signed its player out.
//
// `accounts.ts` calls it once the password fits. A client without a link hears of no sign-out, so it sends its last token.
// 1. While that token works, the entry that opens the next session checks the former one.
// 2. Afterwards, the log may have forgotten that session. Then any later sign-out of the player counts.
//    The end of all sessions doesn't, because it's only meant for tokens. Remembered devices outlast it too.
import { done, type Outcome, rejected } from '../../base/errors.ts';
import { lastSignOut } from '../../system/proofs.ts';
import type { LoggedIn } from '../../wire/calls/calls.ts';
import { SIGNED_OUT } from '../../wire/clients/player.ts';
import type { AccountLog, Credential, Opener } from './account-log.ts';
import { claimsIn, openedMsOf, type TokenFacts } from './token.ts';

/** A token this close to its end may have expired by the log's clock. */
const MARGIN_MS = 60_000;
const ENDED: Outcome<never> = rejected('session-expired', SIGNED_OUT);

export interface Renewal extends Opener {
  readonly account: Credential;
  readonly token: string;
  readonly nowMs: number;
}

export async function renew(
  log: AccountLog,
  { account, token, nowMs, ...opener }: Renewal,
): Promise<Outcome<LoggedIn>> {
  const claimed = claimsIn(token);
  if (claimed?.player !== account.player || !log.hasProofs) return log.openByPassword(account, opener);
  // The log notes each use of a password (`doubtful-addresses.ts`).
  const proven = await log.openByPassword(account, { ...opener, device: null });
  if (proven.kind !== 'done') return proven;
  const former = log.factsIn(token);
  if (former === undefined || former.expiresAtMs - MARGIN_MS <= nowMs) {
    const isOut = await isSignedOutSince(log, claimed);
    if (isOut.kind !== 'done') return isOut;
    if (isOut.value) return ENDED;
  }
  const opened = await log.openInSession(former ?? proven.value, opener);
  return opened.kind === 'rejected' && opened.reason === 'session-ended' ? ENDED : opened;
}

async function isSignedOutSince(log: AccountLog, session: TokenFacts): Promise<Outcome<boolean>> {
  const last = await log.ask('proofs.lastSignOut', lastSignOut, { player: session.player });
  // During an upgrade, a leader of the previous release lacks the query, and has no such note.
  if (last.kind === 'rejected' && last.reason === 'unknown-call') return done(false);
  return last.kind === 'done' ? done(last.value.atMs > openedMsOf(session)) : last;
}
