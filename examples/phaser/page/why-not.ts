// Tells the player why a call has failed.
import type { Outcome } from 'bluemarble/client';

const SENTENCES: Record<string, string> = {
  'bad-email': "That isn't an e-mail address.",
  'email-taken': 'This address has an account. Log in instead.',
  'not-enough-gold': "You don't have enough gold. Shoot some drones.",
  'too-many-mails': 'We have sent too many mails. Use your last code, or try again later.',
  'wrong-code': 'The code is mistyped, used or expired.',
  'wrong-credentials': 'The address or the password is wrong.',
};

/** Returns an empty text if the call has worked. */
export function whyNot(outcome: Outcome<unknown>): string {
  if (outcome.kind === 'done') return '';
  if (outcome.kind !== 'rejected') return "The world doesn't answer. Try again in a moment.";
  return SENTENCES[outcome.reason] ?? outcome.detail ?? `The world has refused: ${outcome.reason}.`;
}
