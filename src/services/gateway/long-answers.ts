// Limits the answers that a gateway sends to a player.
//
// `player-session.ts` asks for each answer, and `live-refusals.ts` for each watched result. A longer frame would end
// the connection, and again when the client repeats its call.
import { rejected } from '../../base/errors.ts';
import type { GroupRefusal } from '../../wire/calls/command.ts';

/** A gateway cuts off a connection with 1 MiB unread. This leaves room for the frames that wait before the answer. */
export const ANSWER_BYTES_MAX = 1_000_000;
/** One UTF-16 code unit takes at most this many bytes in UTF-8. */
const UNIT_BYTES_MAX = 3;
const ADVICE = `an answer may have ${ANSWER_BYTES_MAX} bytes as JSON: return one page at a time`;

export const TOO_LONG = { reason: 'answer-too-long', detail: ADVICE } as const;

/** These replace a long answer. A command has run by then, so it gets the word for a forgotten answer. */
export const IN_PLACE_OF_LONG = {
  query: rejected(TOO_LONG.reason, ADVICE),
  command: rejected('already-answered' satisfies GroupRefusal, `the command has run, but ${ADVICE}`),
} as const;

export function isTooLong(json: string): boolean {
  return json.length * UNIT_BYTES_MAX > ANSWER_BYTES_MAX && new TextEncoder().encode(json).length > ANSWER_BYTES_MAX;
}
