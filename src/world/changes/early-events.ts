// Finds events that reach a log before the rules that can take them.
//
// `rules-goal.ts` asks before the leader appends a delivery. A log skips an event that its rules can't read, and the sender
// then forgets it. So the leader answers `unavailable`, and the event stays in the sender's outbox until the rules change.
// The delivery never enters the log, so no replay needs to know which rules were wanted.
import { InvalidInputError } from '../../base/errors.ts';
import type { CommandEnvelope } from '../../wire/calls/command.ts';
import { deliverAfter, deliverEvents, type EventBatch, type EventShape, openEvent } from '../../wire/events/events.ts';
import type { Schema } from '../../wire/schema.ts';
import { EVENTS, readEvent } from '../core/events.ts';
import type { FeatureRegistry, FeatureVersions } from '../core/feature-versions.ts';
import { argsOf, readable } from '../core/replies.ts';
import { routedIn } from '../../wire/economy/homes.ts';
import type { Feature } from '../core/feature.ts';

type Delivery = Omit<EventBatch, 'to'>;
type Asked = Pick<CommandEnvelope, 'call' | 'args'>;

const DELIVERIES = new Map<string, Schema<Delivery>>([
  [`${EVENTS}.deliver`, deliverEvents.args],
  [`${EVENTS}.deliverToFull`, deliverEvents.args],
  [`${EVENTS}.deliverAfter`, deliverAfter.args],
]);

type Registry = Pick<FeatureRegistry, 'find'>;

/** Says how well rules read an event. More is better. */
const [UNREAD, MISREAD, READ] = [0, 1, 2];

/** Whether the call delivers an event that the wanted rules can read, and the rules in force can't, or would misread. */
export function deliversEarly(
  asked: Asked,
  [wanted, inForce]: readonly [FeatureVersions, FeatureVersions],
  registry: Registry,
): boolean {
  const batch = deliveryIn(asked);
  if (batch === undefined) return false;
  const [readNow, readLater] = [readerBy(inForce, registry), readerBy(wanted, registry)];
  return batch.events.some(({ body }) => {
    const now = readNow(body);
    return now !== READ && readLater(body) > now;
  });
}

/** Returns the events that a command delivers, or `undefined` for any other command. */
export function deliveryIn({ call, args }: Asked): Delivery | undefined {
  const schema = DELIVERIES.get(call);
  const batch = schema && argsOf(schema, args);
  return batch instanceof InvalidInputError ? undefined : batch;
}

function readerBy(rules: FeatureVersions, registry: Registry): (body: Uint8Array) => number {
  const features = rules.flatMap((rule) => (rule.isAsleep ? [] : (registry.find(rule) ?? [])));
  const read = readerOf(features);
  return (body) => {
    const routed = readable(body, routedIn);
    if (routed === undefined) return read(body);
    return readerOf(features.filter(({ name, formerly }) => [name, formerly].includes(routed.taker)))(routed.body);
  };
}

function readerOf(features: readonly Feature[]): (body: Uint8Array) => number {
  const shapes = new Map(features.flatMap(({ events = [] }) => events.map(({ event }) => [event.name, event])));
  return (body) => {
    const read = readEvent(body, (name) => shapes.get(name));
    const shape = read.kind === 'read' ? shapes.get(read.name) : undefined;
    if (read.kind !== 'read' || shape === undefined || shape.isUnderstood?.(read.args) === false) return UNREAD;
    return missesRename(shape, body) ? MISREAD : READ;
  };
}

/** Rules that don't know a column's new name ignore its value, and fill their own column with its default. */
function missesRename({ personal, fallbacks }: EventShape<unknown>, body: Uint8Array): boolean {
  if (fallbacks === undefined) return false;
  const { args } = openEvent(body);
  const sent = Object.keys(personal?.byName?.(args.rawView(args.remaining))?.values ?? {});
  const names = Object.entries(fallbacks).map(([name, { was = name }]) => [name, was]);
  return (
    sent.some((name) => !names.flat().includes(name)) && names.some((both) => !both.some((name) => sent.includes(name)))
  );
}
