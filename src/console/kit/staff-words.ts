// Says what a recorded staff call did, for histories, approvals and the staff log. Pure.
import { parseJson } from '../../base/typed-amounts.ts';
import type { StaffLogLine } from '../../wire/console/call-questions.ts';
import { DECLINED } from '../../wire/staff/staff-calls.ts';
import { callSentence, callTitle, type NameOf } from './call-words.ts';
import { labelOf } from './words.ts';

/** The log cuts long arguments off. The sentence then names only the call and its player. */
export function deedOf(
  { call, args, player, atMs }: Pick<StaffLogLine, 'call' | 'args' | 'player' | 'atMs'>,
  nameOf: NameOf,
): string {
  const parsed = parseJson(args);
  if (parsed !== undefined) return callSentence({ call, args: parsed }, nameOf, atMs);
  return `${callTitle(call)}${player === 0 ? '' : ` for ${nameOf(player)}`}${args === '' ? '' : ' (too long to show)'}`;
}

/** Returns an empty text for a call that is done. */
export function stateOf({ state, reason }: Pick<StaffLogLine, 'state' | 'reason'>): string {
  if (state === 'refused')
    return reason.startsWith(DECLINED) ? reason.replace(':', '') : `refused: ${labelOf(reason).toLowerCase()}`;
  return state === 'waiting' ? 'waits for a second person' : state === 'asked' ? 'not answered yet' : '';
}

/** `mara`, or `mara and lena` */
export function authorsOf({ by, confirmedBy }: Pick<StaffLogLine, 'by' | 'confirmedBy'>): string {
  return confirmedBy === '' ? by : `${by} and ${confirmedBy}`;
}
