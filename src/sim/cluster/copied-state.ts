// A log of a simulated world that goes on from a copy of a real log's state.
//
// The hosts of nodes wrap the state machines of such a world in it. The simulated log begins at its first entry, as every
// simulated log does, while the features see it go on behind all orders of the real one: sessions, and what rules make of the
// order, stay unique.
import { decodeQuery, decodeReply, encodeQuery, encodeReply } from '../../wire/calls/command.ts';
import { pendingEvents } from '../../wire/events/events.ts';
import { decodeWith, encodeWith } from '../../wire/schema.ts';
import { EVENTS } from '../../world/core/events.ts';
import { readable } from '../../world/core/replies.ts';
import type { Applied, StateMachine } from '../../protocols/state-machine.ts';
import { watchedMachine } from '../../runtime/watched-machine.ts';

/** More entries than any log has. `numberOf` has room for twice as many, so new letters and lots get unused numbers. */
export const BEHIND: number = 2 ** 39;

/** By the number of the log. Those that are missing begin empty. */
export type CopiedStates = ReadonlyMap<number, Uint8Array>;

/** `copied`: absent in a world that isn't a copy of any. */
export function goingOn(machine: StateMachine, number: number, copied: CopiedStates | undefined): StateMachine {
  if (copied === undefined) return machine;
  const state = copied.get(number);
  if (state !== undefined) machine.restore(state);
  return watchedMachine(machine, {
    apply: (entry) => asHere(machine.apply({ ...entry, index: entry.index + BEHIND, unraisedIndex: entry.index })),
    query: (request, index, timeMs) => replyHere(machine.query(queryThere(request), index + BEHIND, timeMs)),
  });
}

/** An event leaves once its entry is committed, so the features must get that index in their own numbering too. */
function queryThere(request: Uint8Array): Uint8Array {
  const query = readable(request, decodeQuery);
  if (query?.call !== `${EVENTS}.pending`) return request;
  const wanted = decodeWith(pendingEvents.args, query.args);
  return encodeQuery({
    ...query,
    args: encodeWith(pendingEvents.args, { ...wanted, committed: wanted.committed + BEHIND }),
  });
}

function asHere(applied: Applied): Applied {
  const late = applied.late?.map((each) => ({ ...each, reply: replyHere(each.reply) }));
  return { ...applied, reply: replyHere(applied.reply), ...(late && { late }) };
}

function replyHere(bytes: Uint8Array): Uint8Array {
  if (bytes.length === 0) return bytes;
  const reply = decodeReply(bytes);
  return encodeReply({ ...reply, order: reply.order - BEHIND });
}
