// A log's side of events: what it has emitted, up to where it has taken those of others, and the calls for both.
//
// `group-machine` adds it, as one more feature, to every group and region whose features emit or take
// events; `services/events/event-outbox.ts` asks the calls, and the `Events` port carries batches between logs.
// 1. An event is taken once: its origin's cursor is part of the same state and moves in the same entry.
// 2. Events of one origin are taken in the order of their numbers.
// 3. Nothing is taken while the answers that it may cause would find no room on the way back; the
//    origin then keeps it and sends it again.
// 4. What players filled is no such hindrance: `deliverToFull` gives answers their own room. Senders try
//    `deliver` first.
// 5. An event that can't be taken is skipped, and kept for an operator: `skipped-events.ts`. If a handler
//    rejects it because goods were refused, the log tries it again by itself.
// 6. Several features may take one event, in the log's order. Each fails alone, and only those that failed get it again.
// 7. In a divided log, a handler may be undone. The division then sends the event on, or runs it later (`division.ts`).
import { laterWatcher } from '../../base/later-work.ts';
import { crc32c } from '../../base/crc32c.ts';
import { enterMessage, LOG_SENDERS } from '../../base/running-rule.ts';
import { type Decision, done, InvalidInputError, invariant, rejected } from '../../base/errors.ts';
import {
  addressedEvent,
  deliverAfter,
  deliverEvents,
  type EventBatch,
  eventProgress,
  type EventShape,
  openEvent,
  pendingEvents,
  trimEvents,
  type EventCursor,
  WAITING_NAMED_MAX,
} from '../../wire/events/events.ts';
import { isMirrorEvent } from '../../wire/events/mirrors.ts';
import { integer } from '../../wire/schema.ts';
import { wideFormOf } from '../../wire/events/wide-events.ts';
import {
  dropEvents,
  EXCESS_EVENT_BYTES,
  retryEvents,
  SKIPPED_EVENTS_MAX,
  skippedEvents,
  waitingEvents,
} from '../../wire/events/skipped-events.ts';
import { command, type CommandContext, type Emit, type EventContext, type Feature, query } from './feature.ts';
import { ALWAYS_EVENTS_MAX, ANSWERED_EVENTS_MAX, Outboxes } from './outboxes.ts';
import { isRevised } from './revision.ts';
import { billSent, sendPassedBills, sharesOf } from './share-service.ts';
import type { Bill } from '../tables/recent-senders.ts';
import { isIdle, vouched } from './idle-promise.ts';
import { RejectedEvent, SKIPPED_LAYOUTS, type SkippedEvent, SkippedEvents } from './skipped-events.ts';
import { createTable } from '../tables/of-tables.ts';
import type { Table } from '../tables/table.ts';
import { UndoLog } from '../tables/undo-log.ts';
import { nestedContextOf, type Redeliver } from './nested-context.ts';
import { type BoundTaker, divisionIn } from './event-division.ts';

export const EVENTS = 'events';
/** An acknowledged event may still wait in its log, or travel on. A failover on its way takes less than this. */
const LATELY_MS = 30_000;

export interface EventState {
  readonly undoLog: UndoLog;
  readonly outboxes: Outboxes;
  readonly skipped: SkippedEvents;
  /** The highest number that was taken, by origin. */
  readonly cursors: Table<{ readonly origin: number; readonly upTo: number }, number>;
}

/** Finds the state of a log's events among its running features. */
export function eventStateIn(
  parts: readonly { readonly feature: { readonly name: string }; readonly state: unknown }[],
): EventState | undefined {
  return parts.findLast(({ feature }) => feature.name === EVENTS)?.state as EventState | undefined;
}

const count = integer(0, Number.MAX_SAFE_INTEGER);
const cursorsPlan = {
  name: 'cursors',
  columns: { origin: count, upTo: count },
  key: 'origin',
  isFrozen: false,
} as const;

interface Taking extends CommandContext, EventContext {
  readonly retake: Redeliver;
  /** Emits without the room that answers have. */
  readonly emitPlainly: Emit;
}

/**
 * A state with skipped events begins with this number, plus the place of its layout in `SKIPPED_LAYOUTS`. Any other state
 * begins with its number of outboxes, which is far lower.
 */
const WITH_SKIPPED: number = 2 ** 30;
const RETRIED_PER_ENTRY_MAX = 64;

/** `entry-work` wraps each taker, and returns these if it threw. `stock-threw`: no studio's code could have run. */
export type TakerFailure = 'threw' | 'stock-threw' | RejectedEvent;

type Addressed = ReturnType<typeof addressedEvent.args.decode>;

interface Takers {
  readonly byName: ReadonlyMap<string, readonly BoundTaker[]>;
  /** Whether a feature makes the log keep skipped events before revision 3. Ask `keepsSkipped`. */
  readonly isKeeping: boolean;
}

export interface EventsFeature extends Feature<EventState> {
  /** Gives an event to the one feature that still needs it. If that fails, the event is kept as skipped. */
  takeAgain(state: EventState, event: Addressed & { readonly origin: number }, context: CommandContext): void;
}

/** Of the log with this number, whose features take these events. */
export function eventsFeature(number: number, bound: readonly BoundTaker[], isKeeping = false): EventsFeature {
  const byName = Map.groupBy(bound, ({ taker }) => taker.event.name);
  for (const { event } of bound.map(({ taker }) => taker))
    invariant(event.isShared === true || byName.get(event.name)?.length === 1, 'an event has one taker in a log');
  const takers = { byName, isKeeping };
  return vouched<EventsFeature>({
    name: EVENTS,
    promise: 'regional',
    version: 1,
    needs: [],
    commands: { ...deliveryCommands(takers), ...skippedCommands(takers) },
    queries: {
      pending: query('service', pendingEvents, ({ outboxes }: EventState, wanted) =>
        done(outboxes.batches(wanted).map((batch) => ({ origin: number, ...batch }))),
      ),
      progress: query('service', eventProgress, ({ outboxes, cursors }: EventState, _none, { here, nowMs }) =>
        done({
          sent: outboxes.sentSince(nowMs - LATELY_MS),
          taken: [...cursors],
          waiting: (here && divisionIn({ here }))?.waitingEvents().take(WAITING_NAMED_MAX).toArray() ?? [],
        }),
      ),
      skipped: query('service', skippedEvents, ({ skipped }: EventState) => done(skipped.counts())),
      waiting: query('service', waitingEvents, ({ skipped }: EventState) => done(skipped.waiting)),
    },
    takeAgain: (state, event, context) =>
      takeAddressed(takers, state, event, takingOf({ takers, state, context }, event.origin)),
    create: emptyState,
    // oxlint-disable-next-line eslint/max-params -- logs hand the context to those that name it
    advance: (state, _nowMs, _tell, _here, context) =>
      context && retryWaiting(takers, state, context as CommandContext),
    due: ({ skipped }) => skipped.dueMs,
    [isIdle]: () => true,
    undoLog: ({ undoLog }) => undoLog,
    save({ outboxes, cursors, skipped }, writer) {
      const { layout } = skipped;
      if (layout !== undefined) skipped.save(writer.varint(WITH_SKIPPED + SKIPPED_LAYOUTS.indexOf(layout)));
      outboxes.save(writer);
      cursors.save(writer);
    },
    *load(reader) {
      const state = emptyState();
      const first = reader.varint();
      const layout = SKIPPED_LAYOUTS[first - WITH_SKIPPED];
      if (layout !== undefined) state.skipped.load(reader, layout);
      state.outboxes.load(reader, layout === undefined ? first : reader.varint());
      yield* state.cursors.load(reader);
      state.undoLog.commit();
      return state;
    },
  });
}

function retryWaiting(takers: Takers, state: EventState, context: CommandContext): void {
  const { outboxes, skipped } = state;
  // The handler's answer must find room, and so must the event if the handler throws.
  const canRun = ({ origin }: SkippedEvent): boolean =>
    outboxes.hasRoom(origin, ALWAYS_EVENTS_MAX) && skipped.size < SKIPPED_EVENTS_MAX / 2;
  for (let room = RETRIED_PER_ENTRY_MAX, due; room > 0 && (due = skipped.takeDue(context.nowMs, canRun)); room--) {
    const { taker = '', body, origin } = due;
    const taking: Taking & Retry = { ...takingOf({ takers, state, context }, origin), isRetry: true };
    takeAddressed(takers, state, { taker, body }, taking);
  }
}

interface Retry {
  readonly isRetry?: boolean;
}

/** Returns whether the handler's event has waited before. */
export function isRetry(context: EventContext & Retry): boolean {
  return context.isRetry === true;
}

/** Keeps an event that a handler has rejected. It reports only now, because a divided log may first undo the handler. */
export function keepRejected(
  { skipped }: Pick<EventState, 'skipped'>,
  event: SkippedEvent,
  rejected: RejectedEvent,
  context: EventContext & Retry,
): void {
  const { here, nowMs } = context;
  if (skipped.keepRejected(event, rejected, nowMs) && !isRetry(context)) {
    const bill = { cause: event.event, bytes: EXCESS_EVENT_BYTES, runBytes: EXCESS_EVENT_BYTES, hops: 0 };
    if (event.origin === here.number) sharesOf(here)?.took(bill);
    else context.emit(billSent, bill, { to: event.origin, keep: 'latest' });
  }
  if (rejected.why !== undefined) nestedContextOf(context).failed(event.event, new InvalidInputError(rejected.why));
}

function deliveryCommands(takers: Takers): Feature<EventState>['commands'] {
  return {
    deliver: command('service', deliverEvents, (state: EventState, batch, context) => {
      const taking = takingOf({ takers, state, context }, batch.origin, context.emit);
      return takeAll({ takers, state, taking }, batch, ALWAYS_EVENTS_MAX);
    }),
    deliverToFull: command('service', deliverEvents, (state: EventState, batch, context) => {
      const taking = takingOf({ takers, state, context }, batch.origin);
      return takeAll({ takers, state, taking }, batch, ANSWERED_EVENTS_MAX);
    }),
    deliverAfter: command('service', deliverAfter, (state: EventState, batch, context) => {
      const { origin, after } = batch;
      if (cursorOf(state, origin) < after) return done({ upTo: cursorOf(state, origin) });
      const taking = takingOf({ takers, state, context }, origin);
      return takeAll({ takers, state, taking }, batch, ANSWERED_EVENTS_MAX);
    }),
    trim: command('service', trimEvents, (state: EventState, taken, { here, nowMs }) => {
      if (isRevised(here, 'unused-keys')) state.outboxes.skipPast(taken, nowMs);
      state.outboxes.trim(taken.to, taken.upTo);
      return done(null);
    }),
  };
}

function keepsSkipped({ isKeeping }: Takers, { here }: CommandContext): boolean {
  return isKeeping || isRevised(here, 'all-events-kept');
}

function skippedCommands(takers: Takers): Feature<EventState>['commands'] {
  const isUnknown = ({ skipped }: EventState, context: CommandContext): boolean =>
    !keepsSkipped(takers, context) && skipped.size === 0;
  return {
    retry: command('operator', retryEvents, (state: EventState, { after }, context) => {
      if (isUnknown(state, context)) return rejected('unknown-call');
      const takeAgain = ({ event, origin, body, taker }: SkippedEvent): readonly string[] | undefined => {
        const waiting = waitingAmong(takers.byName.get(event) ?? [], taker);
        if (waiting.length === 0 || !state.outboxes.hasRoom(origin, ANSWERED_EVENTS_MAX)) return undefined;
        const taking = takingOf({ takers, state, context }, origin);
        const failed = waiting.filter((bound) => take(bound, body, taking) !== undefined);
        return failed.length === waiting.length ? undefined : failed.map(({ feature }) => feature.name);
      };
      return done(state.skipped.retry(after, takeAgain));
    }),
    drop: command('operator', dropEvents, (state: EventState, { event }, context) => {
      if (isUnknown(state, context)) return rejected('unknown-call');
      const told = isRevised(context.here, 'rows-taken-back') ? (takers.byName.get(event) ?? []) : [];
      const tell = ({ origin, body }: SkippedEvent): void => {
        for (const bound of told) tellDropped(bound, body, takingOf({ takers, state, context }, origin));
      };
      return done({ dropped: state.skipped.drop(event, tell) });
    }),
  };
}

function tellDropped(bound: BoundTaker, body: Uint8Array, context: Taking): void {
  const { taker } = bound;
  const read = taker.dropped && readEvent(body, () => wideFormOf(taker.event));
  if (read?.kind === 'read') taker.dropped?.(bound.state(), read.args, context);
}

/** Returns the takers that still need a skipped event. `taker` names the only one, if the others have had it. */
function waitingAmong(all: readonly BoundTaker[], taker: string | undefined): readonly BoundTaker[] {
  if (taker === undefined) return all;
  const named = all.filter(({ feature }) => feature.name === taker);
  return named.length > 0 ? named : all.filter(({ feature }) => feature.formerly === taker);
}

function takingOf(
  entry: { readonly takers: Takers; readonly state: EventState; readonly context: CommandContext },
  origin: number,
  emit: Emit = answering(origin, entry.context),
): Taking {
  const retake: Redeliver = (event, from) => {
    const addressed = readEvent(event, (name) => (name === addressedEvent.name ? addressedEvent : undefined));
    if (addressed.kind !== 'read') return takeOrKeep(entry.takers, entry.state, event, takingOf(entry, from));
    takeAddressed(entry.takers, entry.state, addressed.args as Addressed, takingOf(entry, from));
  };
  return { ...entry.context, origin, emit, emitPlainly: entry.context.emit, retake };
}

function emptyState(): EventState {
  const undoLog = new UndoLog();
  const [outboxes, skipped] = [new Outboxes(undoLog), new SkippedEvents(undoLog)];
  return { undoLog, outboxes, skipped, cursors: createTable(cursorsPlan, undoLog) };
}

/** Takes what is new, in order, while fewer than `max` events wait for the origin. */
function takeAll(
  { takers, state, taking }: { readonly takers: Takers; readonly state: EventState; readonly taking: Taking },
  { origin, events }: Omit<EventBatch, 'to'>,
  max: number,
): Decision<EventCursor, never> {
  const division = divisionIn(taking);
  sendPassedBills(taking);
  for (const { number, body } of events) {
    if (number <= cursorOf(state, origin)) continue;
    const hasRoom = state.outboxes.hasRoom(origin, max);
    if (!(division?.accepts(origin, body, hasRoom) ?? hasRoom)) break;
    state.cursors.put({ origin, upTo: number });
    takeOrKeep(takers, state, body, taking);
  }
  return done({ upTo: cursorOf(state, origin) });
}

/** What goes back to the origin has room of its own; what goes elsewhere has that of everybody. */
function answering(origin: number, context: CommandContext): Emit {
  return (event, args, how) => {
    if (how.to !== origin || how.keep !== 'always') return context.emit(event, args, how);
    nestedContextOf(context).emitSurely(event, args, origin);
    return true;
  };
}

/**
 * Lets only the first event back to the origin use the room of answers. If each event could get two such answers, two logs
 * could fill that room both ways, and neither would take from the other again.
 */
function withOneAnswer(context: Taking): Taking {
  let isAnswered = false;
  const emit: Emit = (event, args, how) => {
    if (event.isShared !== true || how.to !== context.origin) return context.emit(event, args, how);
    const emitting = isAnswered ? context.emitPlainly : context.emit;
    isAnswered = true;
    return emitting(event, args, how);
  };
  return { ...context, emit };
}

function takeOrKeep(takers: Takers, { skipped }: EventState, body: Uint8Array, context: Taking): void {
  const event = nameOf(body);
  // No rules can ever read an event without a name.
  if (event === undefined) return;
  const shares = event === billSent.name ? sharesOf(context.here) : undefined;
  if (shares !== undefined) {
    const bill = readEvent(body, () => billSent);
    return bill.kind === 'read' ? shares.took(bill.args as Bill) : undefined;
  }
  const { origin } = context;
  const all = takers.byName.get(event) ?? [];
  // A removed mirror needs none of its events, and no erasure could read the rows in them.
  if (
    all.length === 0 &&
    keepsSkipped(takers, context) &&
    !isMirrorEvent(event) &&
    divisionIn(context)?.comesAgain(event) !== true
  )
    skipped.keep({ event, origin, body });
  const taking = all[0]?.taker.event.isShared === true ? withOneAnswer(context) : context;
  for (const bound of all) {
    const failure = take(bound, body, taking);
    if (failure === undefined || (failure !== 'stock-threw' && !keepsSkipped(takers, context))) continue;
    if (typeof failure === 'object')
      keepRejected({ skipped }, { event, origin, body, taker: bound.feature.name }, failure, context);
    else skipped.keep({ event, origin, body, taker: all.length > 1 ? bound.feature.name : undefined });
  }
}

/** The other takers have had the event, or wait for goods of their own. */
function takeAddressed({ byName }: Takers, { skipped }: EventState, { taker, body }: Addressed, context: Taking): void {
  const event = nameOf(body) ?? '';
  const [bound] = waitingAmong(byName.get(event) ?? [], taker);
  const failure = bound === undefined ? 'unread' : take(bound, body, withOneAnswer(context));
  const kept = { event, origin: context.origin, body, taker };
  if (typeof failure === 'object') keepRejected({ skipped }, kept, failure, context);
  else if (failure !== undefined) skipped.keep(kept);
}

/**
 * Returns `undefined` if the event was taken. Reports one that its taker can't read. An event that the log's next rules can
 * read doesn't get here before they apply: see `early-events.ts`. Each taker reads values of its own, which it may change.
 */
function take(bound: BoundTaker, body: Uint8Array, context: Taking): TakerFailure | 'unread' | undefined {
  const division = divisionIn(context);
  return division === undefined ? takeHere(bound, body, context) : division.take(bound, body, context, takeHere);
}

function takeHere(bound: BoundTaker, body: Uint8Array, context: Taking): TakerFailure | 'unread' | undefined {
  const { event } = bound.taker;
  const read = readEvent(body, () => wideFormOf(event));
  if (read.kind === 'read') {
    // An event that waits in a divided log, or goes on to another, has no number any more. So its bytes name it.
    const sum = crc32c(body);
    enterMessage(LOG_SENDERS + context.origin, sum);
    laterWatcher?.begin(context.origin, sum, 0);
    try {
      const outcome: unknown = bound.taker.take(bound.state(), read.args, context);
      return outcome === 'threw' || outcome === 'stock-threw' || outcome instanceof RejectedEvent ? outcome : undefined;
    } finally {
      laterWatcher?.end();
    }
  }
  if (read.kind === 'unreadable') {
    const why = `an event that other rules sent was skipped: ${read.why}. Give each new column of an event a default`;
    nestedContextOf(context).failed(read.name, new InvalidInputError(why));
  }
  return 'unread';
}

/** `unknown`: no feature takes the event. `unreadable`: its taker expects other values. */
export type ReadEvent =
  | { readonly kind: 'read'; readonly name: string; readonly args: unknown }
  | { readonly kind: 'unreadable'; readonly name: string; readonly why: string }
  | { readonly kind: 'unknown' };

/** Reads an event in the shape that its taker expects. */
export function readEvent(body: Uint8Array, shapeOf: (name: string) => EventShape<unknown> | undefined): ReadEvent {
  let name: string | undefined;
  try {
    const opened = openEvent(body);
    const shape = shapeOf(opened.name);
    if (shape === undefined) return { kind: 'unknown' };
    ({ name } = opened);
    const args = shape.args.decode(opened.args);
    opened.args.end();
    return { kind: 'read', name, args };
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return name === undefined ? { kind: 'unknown' } : { kind: 'unreadable', name, why: cause.message };
  }
}

function nameOf(body: Uint8Array): string | undefined {
  let event: string | undefined;
  readEvent(body, (name) => void (event = name));
  return event;
}

function cursorOf({ cursors }: EventState, origin: number): number {
  return cursors.get(origin)?.upTo ?? 0;
}
