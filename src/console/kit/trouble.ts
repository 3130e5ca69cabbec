// Says in a sentence why a call or a question didn't work. Pure.
import type { StaffAnswer } from '../../wire/staff/outside-call.ts';
import { capitalized, labelOf } from './words.ts';

/** Its message is a sentence for staff. Reads and forms throw it, and the page shows it. */
export class Trouble extends Error {}

export const SILENT = "The world doesn't answer. Try again in a moment.";

/** Gateways end some refusals with a command, and the console's people have no terminal. */
const TERMINAL_ADVICE = /[.:;] [^.:;`]*`bluemarble .*$/s;

const REFUSALS: Readonly<Record<string, string>> = {
  'wrong-key': 'Your access has ended. Sign in again.',
  'own-player': 'This is one of your own players, so a colleague must do it.',
  'same-person': 'You took part in this yourself, so a colleague must decide.',
  'not-waiting': 'Somebody has already decided this.',
  'already-decided': 'Somebody has already decided this appeal.',
  'already-closed': 'Somebody has already closed this report.',
  'author-removed': "Its author's access has ended, so the request is dropped.",
  'author-paused': "A restore has paused its author's key. Ask an operator.",
  declined: 'A second person has declined it.',
  'key-reused': 'This form has already sent something else. Check the staff log before you send it again.',
  'too-fast': 'You have made too many changes in a short time. Wait a minute.',
  'too-long': 'Only a lead decides about bans of more than 30 days.',
  'faulty-call': "The game's code failed, and nothing changed. Tell an engineer.",
  'nothing-given': 'Name some gold or an item.',
  'not-open': "This player hasn't entered the game yet, so they can't hold goods.",
  'bag-full': "The player's bag is full.",
  'not-enough-gold': "The player doesn't have that much free gold.",
  'not-enough-items': "The player doesn't have that many.",
  'not-yours': "The player doesn't have that item.",
  'item-locked': 'The item is locked in an offer, an auction or a letter.',
};

/** Explains a refusal. An unknown reason, such as a studio's own, is written out with its detail. */
export function refusalText({ reason, detail = '' }: { readonly reason: string; readonly detail?: string }): string {
  if (Object.hasOwn(REFUSALS, reason)) return REFUSALS[reason] ?? '';
  const said = detail
    .replace(TERMINAL_ADVICE, '')
    .replace(/^args[.:] ?/, '')
    .replace(/\.$/, '');
  if (said === '') return `${labelOf(reason)}.`;
  return reason === 'bad-arguments' || reason === 'not-asked'
    ? `${capitalized(said)}.`
    : `${labelOf(reason)}: ${said}.`;
}

/** Returns the value of a query's answer. Throws `Trouble` if it has none. */
export function valueIn<Value>(answer: StaffAnswer<Value>): Value {
  if (answer.kind === 'done') return answer.value;
  throw new Trouble(answer.kind === 'rejected' ? refusalText(answer) : SILENT);
}
