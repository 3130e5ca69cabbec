// Says how many long answers a log or the CRDT store remembers for repeats, and what remains of the others.
//
// `protocols/sessions.ts` applies it. A client confirms an answer with its next command, so each ended session leaves one.
import { decodeReply } from '../../wire/calls/command.ts';
import { MEMORY, type Shortage } from '../tables/player-shares.ts';
import { refusal } from './replies.ts';

/** Sessions are slowed down at 64 MiB. So one account needs about a minute to push out another's answer. */
export const LONG_ANSWERS_BYTES_MAX = 96_000_000;
const SHORT_OF_MEMORY_BYTES_MAX = 8_000_000;

/** `ruleBytes` is the memory of one rule, which fits the heap. */
export function longAnswerBytesMax(ruleBytes: number, shortage: Shortage): number {
  return Math.min(ruleBytes, shortage === MEMORY.enough ? LONG_ANSWERS_BYTES_MAX : SHORT_OF_MEMORY_BYTES_MAX);
}

export function orderOfReply(reply: Uint8Array): number {
  return decodeReply(reply).order;
}

export function withoutValue(reply: Uint8Array): Uint8Array {
  return refusal('already-answered', orderOfReply(reply));
}
