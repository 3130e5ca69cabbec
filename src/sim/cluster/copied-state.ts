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
import { entriesMaxOf } from '../../services/topology/homes.ts';
import type { Topology } from '../../services/topology/topology.ts';

/** More entries than any log has. It's half of those that `numberOf` can number. */
export const BEHIND: number = 2 ** 39;

/** A copy goes on in the middle of its log's own numbers, so new letters and lots get unused ones. */
export function behindIn(topology: Topology, log: number): number {
  const entries = entriesMaxOf(topology, log);
  return entries === undefined ? BEHIND : Math.floor(entries / 2);
}

/** By the number of the log. Those that are missing begin empty. */
export type CopiedStates = ReadonlyMap<number, Uint8Array>;

/** `copied`: absent in a world that isn't a copy of any. */
export function goingOn(
  machine: StateMachine,
  number: number,
  copied: CopiedStates | undefined,
  topology: Topology,
): StateMachine {
  if (copied === undefined) return machine;
  const state = copied.get(number);
  if (state !== undefined) machine.restore(state);
  const behind = behindIn(topology, number);
  return watchedMachine(machine, {
    apply: (entry) => asHere(machine.apply({ ...entry, index: entry.index + behind }), behind),
    query: (request, index, timeMs) =>
      replyHere(machine.query(queryThere(request, behind), index + behind, timeMs), behind),
  });
}

/** An event leaves once its entry is committed, so the features must get that index in their own numbering too. */
function queryThere(request: Uint8Array, behind: number): Uint8Array {
  const query = readable(request, decodeQuery);
  if (query?.call !== `${EVENTS}.pending`) return request;
  const wanted = decodeWith(pendingEvents.args, query.args);
  return encodeQuery({
    ...query,
    args: encodeWith(pendingEvents.args, { ...wanted, committed: wanted.committed + behind }),
  });
}

function asHere(applied: Applied, behind: number): Applied {
  const late = applied.late?.map((each) => ({ ...each, reply: replyHere(each.reply, behind) }));
  return { ...applied, reply: replyHere(applied.reply, behind), ...(late && { late }) };
}

function replyHere(bytes: Uint8Array, behind: number): Uint8Array {
  if (bytes.length === 0) return bytes;
  const reply = decodeReply(bytes);
  return encodeReply({ ...reply, order: reply.order - behind });
}
