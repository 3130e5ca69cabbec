// Tells the player why a call has failed, or why they aren't playing.
import { CallError, type Outcome } from 'bluemarble/client';

/** While you develop, `--reset` causes this. */
const LOST_GUEST = 'The world no longer knows your guest. Log in, or press Play to start again.';
const SENTENCES: Record<string, string> = {
  'bad-email': "That isn't an e-mail address.",
  'email-taken': 'This address has an account. Log in instead.',
  'not-enough-gold': "You don't have enough gold. Shoot some drones.",
  'player-muted': 'A moderator has muted you.',
  'signed-out': LOST_GUEST,
  'too-fast': 'That was too fast. Wait a moment.',
  'too-many-mails': 'We have sent too many mails. Use your last code, or try again later.',
  'unknown-device': LOST_GUEST,
  'wrong-code': 'The code is mistyped, used or expired.',
  'wrong-credentials': 'The address or the password is wrong.',
};

/** Returns an empty text if the call has worked. */
export function whyNot(outcome: Outcome<unknown>): string {
  if (outcome.kind === 'done') return '';
  if (outcome.kind !== 'rejected') return "The world doesn't answer. Try again in a moment.";
  return SENTENCES[outcome.reason] ?? outcome.detail ?? `The world has refused: ${outcome.reason}.`;
}

/** Takes the `state` and `error` of the session. Returns an empty text if nothing is wrong. */
export function whyOut(state: string, error: Error | undefined): string {
  if (error) return SENTENCES[error instanceof CallError ? error.reason : ''] ?? error.message;
  if (state === 'replaced') return 'You are playing in another window.';
  return state === 'logged-out' ? 'The world has logged you out.' : '';
}
