// Events between regions, when all is over: nothing waits, nothing is lost, doubled or mixed up.
//
// `run.ts` calls it. The world's channel is the witness: each region has of each other one what was said
// there, in that order, and all regions show the same.
import { namedRegions } from '../../services/topology/growth.ts';
import type { RegionPlan } from '../../services/topology/topology.ts';
import { decodeReply, encodeQuery, serviceQuery, serviceValue } from '../../wire/calls/command.ts';
import { type EventAck, eventProgress, pendingEvents } from '../../wire/events/events.ts';
import { type ChatMessage, chatHistory } from '../../wire/calls/regional-calls.ts';
import { decodeWith, encodeWith } from '../../wire/schema.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Verdicts } from '../checks/violation.ts';

const PENDING = { name: 'events.pending', shape: pendingEvents };
const PROGRESS = { name: 'events.progress', shape: eventProgress };
const SAID: Uint8Array = encodeQuery({
  player: 0,
  call: 'chat.history',
  args: encodeWith(chatHistory.args, { channel: 'world' }),
});

/** No region has an event that its destination has not taken. */
export function areOutboxesEmpty(cluster: Cluster): boolean {
  return primariesOf(cluster).every((primary) => hasNoEventsBeyond(primary, []));
}

/** Works like `areOutboxesEmpty`, but passes over events that another region has taken and their sender hasn't trimmed. */
export function areEventsTaken(primaries: readonly Primary[]): boolean {
  const cursors = primaries.flatMap(({ number: to, read }) => {
    const taken = serviceValue(PROGRESS, read(serviceQuery(PROGRESS, null)))?.taken ?? [];
    return taken.map(({ origin, upTo }) => ({ origin, ack: { to, upTo } }));
  });
  const acksFor = ({ number }: Primary): EventAck[] =>
    cursors.flatMap(({ origin, ack }) => (origin === number ? ack : []));
  return primaries.every((primary) => hasNoEventsBeyond(primary, acksFor(primary)));
}

function hasNoEventsBeyond({ read }: Primary, taken: readonly EventAck[]): boolean {
  const reply = read(serviceQuery(PENDING, { committed: Number.MAX_SAFE_INTEGER, busy: [], taken }));
  return hasNoOutbox(reply) || serviceValue(PENDING, reply)?.length === 0;
}

/** A log has an outbox only if one of its features sends or handles events. */
function hasNoOutbox(bytes: Uint8Array): boolean {
  const reply = decodeReply(bytes);
  return reply.kind === 'rejected' && reply.reason === 'unknown-call';
}

/** What was said to the whole world is the same everywhere, once all of it has arrived. */
export function compareChat(cluster: Cluster, verdicts: Verdicts): void {
  const reported = reportedIn(cluster);
  const [first] = reported;
  for (const { name, messages } of reported) {
    if (first === undefined || textOf(messages) === textOf(first.messages)) continue;
    const counts = `${messages.length} messages, and ${first.name} ${first.messages.length}`;
    verdicts.broken('EVENT', `${name} has ${counts}; they are not the same`);
  }
}

/** Nothing of it is anywhere twice, or out of order, at any time. */
export function orderChat(cluster: Cluster, verdicts: Verdicts): void {
  for (const { name, messages } of reportedIn(cluster)) {
    const numbers = new Map<string, number>();
    for (const { region, number } of messages) {
      const before = numbers.get(region) ?? 0;
      if (number <= before) {
        verdicts.broken('EVENT', `${name} shows ${region}'s message ${number} after ${before}`);
      }
      numbers.set(region, number);
    }
  }
}

interface RegionChat {
  readonly name: string;
  readonly messages: readonly ChatMessage[];
}

function reportedIn(cluster: Cluster): readonly RegionChat[] {
  return primariesOf(cluster, namedRegions(cluster.world.topology)).map(({ name, read }) => ({
    name,
    messages: historyOf(read(SAID)),
  }));
}

/** Who has a region at the moment, to be read. */
export interface Primary {
  readonly name: string;
  readonly number: number;
  readonly read: (request: Uint8Array) => Uint8Array;
}

export function primariesOf(
  cluster: Cluster,
  logs: readonly RegionPlan[] = cluster.world.topology.regions,
): readonly Primary[] {
  return logs.flatMap(({ name, number }) => {
    const host = cluster.regions.get(cluster.primaryOf(number) ?? 0);
    const set = host?.sets.get(number);
    return set === undefined ? [] : [{ name, number, read: (request) => set.read(request) }];
  });
}

function historyOf(bytes: Uint8Array): readonly ChatMessage[] {
  const reply = decodeReply(bytes);
  return reply.kind === 'done' ? decodeWith(chatHistory.value, reply.value) : [];
}

function textOf(messages: readonly ChatMessage[]): string {
  return messages.map(({ region, number }) => `${region} ${number}`).join(', ');
}
