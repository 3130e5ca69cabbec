// Passes a probe round all logs that may have a region's order, its request or their outcome.
//
// `authoring/pending/lost-outcomes.ts` sends it after a loss. Source: `docs/internals/goods.md`.
// 1. A probe leaves a log only after the work that it has found there. So each lap takes an outcome one step further.
// 2. A probe has more laps than an outcome has steps. So an outcome that hasn't come after the last lap is lost.
// 3. No log keeps anything for a probe, and any log may drop it. Its region then sends another.
import { SHARDS } from '../../wire/economy/journeys.ts';
import { GOODS, ORDERS } from '../../wire/economy/orders.ts';
import { encodeEvent, type EventShape } from '../../wire/events/events.ts';
import { REPLIES, REQUESTS } from '../../wire/events/requests.ts';
import { type Infer, integer, list, nullable, object, oneOf } from '../../wire/schema.ts';
import { LOGS_MAX } from '../../wire/topology/topology-calls.ts';
import { type EventState, eventStateIn } from '../core/events.ts';
import { type EntryContext, type EventContext, type EventTaker, taker } from '../core/feature.ts';
import { runningFeaturesOf } from '../core/log-features.ts';
import { isRevised } from '../core/revision.ts';
import { RejectedEvent } from '../core/skipped-events.ts';
import { homeHooksOf } from '../division/home-hooks.ts';

/** A waiting probe looks this often whether it may go on. */
const LOOK_MS = 500;
/** A probe that has waited this long in one log ends. Otherwise probes would pile up in an outage. */
const WAIT_MS_MAX = 60_000;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const TAKERS = [ORDERS, REPLIES, GOODS, REQUESTS, SHARDS] as const;
const stop = object({ log: count, feature: oneOf(TAKERS) });
/** Names a log, and its feature that takes the probe. */
export type Stop = Infer<typeof stop>;

const args = object({
  /** The probe concerns the rules that have run by this time. */
  upToMs: count,
  stops: list(stop, LOGS_MAX),
  /** This many laps follow the current one. */
  lapsLeft: count,
  /** The probe waits for the work up to this ID, and for the events that its log has sent by `sentMs`. */
  wait: nullable(object({ id: count, sentMs: count, untilMs: count })),
});
export type Probe = Infer<typeof args>;

const probeOf = (feature: string): EventShape<Probe> => ({ name: `${feature}.probed`, args });
export const PROBE_EVENTS: readonly string[] = TAKERS.map((feature) => probeOf(feature).name);

/** Says what a feature adds to a probe's visit. */
export interface ProbeHost<State> {
  /** Lists the IDs of waiting work that may lead to an outcome. Later work must get higher IDs, or always 0. */
  held?(state: State, probe: Probe, context: EventContext): readonly number[];
  /** The probe's wait has ended. Returns the logs that it must visit too, or `undefined` to end it. */
  visit?(state: State, probe: Probe, context: EventContext): readonly Stop[] | undefined;
}

/** The probe's first stop must be this log. */
export function sendProbe(probe: Omit<Probe, 'wait'>, context: EntryContext): void {
  send({ ...probe, wait: null }, probe.stops[0] as Stop, context);
}

function send(probe: Probe, { log, feature }: Stop, { emit }: EntryContext): void {
  emit(probeOf(feature), probe, { to: log, keep: 'latest' });
}

export function probeTaker<State>(feature: Stop['feature'], host: ProbeHost<State> = {}): EventTaker<State> {
  const event = probeOf(feature);
  return taker(event, (state: State, probe, context): RejectedEvent | undefined => {
    const { here, nowMs, origin } = context;
    const { outboxes, skipped } = eventStateIn(runningFeaturesOf(context)) as EventState;
    // The previous release doesn't know the event.
    if (!isRevised(here, 'rows-taken-back'))
      return void skipped.keep({ event: event.name, origin, body: encodeEvent(event, probe) });
    if (probe.stops.every(({ log }) => log !== here.number)) return undefined;
    if (skipped.counts().some((each) => mayBringOutcome(each.event, probe))) return undefined;
    const held = [...jobsOf(probe, context), ...(host.held?.(state, probe, context) ?? [])];
    const wait = probe.wait ?? {
      id: held.reduce((one, other) => Math.max(one, other), 0),
      sentMs: Math.max(...probe.stops.map(({ log }) => outboxes.lastMs(log))),
      untilMs: nowMs + WAIT_MS_MAX,
    };
    if (held.some((id) => id <= wait.id) || probe.stops.some(({ log }) => outboxes.waitsSince(log, wait.sentMs))) {
      if (probe.wait === null) return void send({ ...probe, wait }, { log: here.number, feature }, context);
      return nowMs < wait.untilMs ? RejectedEvent.until(nowMs + LOOK_MS, 0) : undefined;
    }
    const further = host.visit === undefined ? [] : host.visit(state, probe, context);
    return further && void passOn(probe, further, context);
  });
}

/** A region takes its replies as events of `shards`. */
function mayBringOutcome(event: string, { stops }: Probe): boolean {
  const features = stops.flatMap(({ feature }) => (feature === REPLIES ? [feature, SHARDS] : feature));
  return !PROBE_EVENTS.includes(event) && features.some((feature) => event.startsWith(`${feature}.`));
}

/** The shard that has got the work keeps its job until the answer is back, whichever shard decides it. */
function jobsOf({ stops }: Probe, context: EventContext): readonly number[] {
  const origins = new Set(stops.flatMap(({ log, feature }) => (feature === ORDERS || feature === REPLIES ? log : [])));
  return homeHooksOf(context)?.jobsFrom(origins, stops[0]?.feature === ORDERS ? GOODS : REQUESTS) ?? [];
}

function passOn({ upToMs, stops: known, lapsLeft }: Probe, further: readonly Stop[], context: EventContext): void {
  const stops = [...known];
  for (const each of further) if (stops.every(({ log }) => log !== each.log)) stops.push(each);
  const next = stops[stops.findIndex(({ log }) => log === context.here.number) + 1];
  if (next !== undefined) send({ upToMs, stops, lapsLeft, wait: null }, next, context);
  else if (lapsLeft > 0) sendProbe({ upToMs, stops, lapsLeft: lapsLeft - 1 }, context);
}
