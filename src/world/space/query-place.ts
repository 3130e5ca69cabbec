// Lets a query ask for the place of its player, which only the region's primary knows.
//
// A query first runs without the place, so any copy can answer those that don't need it. The others end with
// `PLACE_NEEDED`. The primary then adds the place, and runs them again: `services/space/placed-query.ts`.
import { isEqual } from '../../base/bytes.ts';
import { rejected } from '../../base/errors.ts';
import { encodeReply } from '../../wire/calls/command.ts';

/** A query throws this very object. */
export const PLACE_NEEDED: Error = new Error("the query runs again with its player's place");

/** This reply never leaves its node. */
export const PLACE_NEEDED_REPLY: Uint8Array = encodeReply({ ...rejected('$place-needed'), order: 0 });

export function needsPlace(reply: Uint8Array): boolean {
  return reply.length === PLACE_NEEDED_REPLY.length && isEqual(reply, PLACE_NEEDED_REPLY);
}
