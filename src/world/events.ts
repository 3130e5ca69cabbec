// A log's side of events: what it has emitted, up to where it has taken those of others, and three calls.
//
// `group-machine` adds it, as one more feature, to every group and region whose features emit or take
// events; `services/events/event-outbox.ts` asks the calls, and the `Events` port carries batches between logs.
// 1. An event is taken once: its origin's cursor is part of the same state and moves in the same entry.
// 2. Events of one origin are taken in the order of their numbers.
// 3. Nothing is taken while the answers that it may cause would find no room on the way back; the
//    origin then keeps it and sends it again.
// 4. What players filled is no such hindrance: `deliverToFull` gives answers their own room. It is a call
//    beside `deliver` because entries of older logs must come to what they came to.
import { type Decision, done, InvalidInputError, invariant } from '../base/errors.ts';
import {
  deliverAfter,
  deliverEvents,
  type EventBatch,
  type EventShape,
  openEvent,
  pendingEvents,
  trimEvents,
  type UpTo,
} from '../wire/events.ts';
import { integer } from '../wire/schema.ts';
import {
  command,
  type CommandContext,
  type Emit,
  type EventContext,
  type EventTaker,
  type Feature,
  query,
} from './feature.ts';
import { ALWAYS_EVENTS_MAX, ANSWERED_EVENTS_MAX, Outboxes } from './outboxes.ts';
import { createTable } from './tables/of-tables.ts';
import type { Table } from './tables/table.ts';
import { UndoLog } from './tables/undo-log.ts';
import { nestedContextOf, type Redeliver } from './nested-context.ts';

export const EVENTS = 'events';

export interface EventState {
  readonly undoLog: UndoLog;
  readonly outboxes: Outboxes;
  /** The highest number that was taken, by origin. */
  readonly cursors: Table<{ readonly origin: number; readonly upTo: number }, number>;
}

const count = integer(0, Number.MAX_SAFE_INTEGER);
const cursorsPlan = {
  name: 'cursors',
  columns: { origin: count, upTo: count },
  key: 'origin',
  isFrozen: false,
} as const;

/** A taker together with how to get at its feature's state of the moment. */
export interface BoundTaker {
  readonly taker: EventTaker;
  state(): unknown;
}

interface Taking extends CommandContext, EventContext {
  readonly retake: Redeliver;
}

/** Of the log with this number, whose features take these events. */
export function eventsFeature(number: number, takers: readonly BoundTaker[]): Feature<EventState> {
  const byName = new Map(takers.map((bound) => [bound.taker.event.name, bound]));
  invariant(byName.size === takers.length, 'an event has one taker in a log');
  const takingOf = (context: CommandContext, origin: number, emit: Emit): Taking => {
    const retake = (event: Uint8Array, from: number): void =>
      take(byName, event, takingOf(context, from, answering(from, context)));
    return { ...context, origin, emit, retake };
  };
  return {
    name: EVENTS,
    promise: 'regional',
    version: 1,
    needs: [],
    commands: {
      deliver: command('service', deliverEvents, (state: EventState, batch, context) => {
        const taking = takingOf(context, batch.origin, context.emit);
        return takeAll(state, batch, ALWAYS_EVENTS_MAX, (body) => take(byName, body, taking));
      }),
      deliverToFull: command('service', deliverEvents, (state: EventState, batch, context) => {
        const taking = takingOf(context, batch.origin, answering(batch.origin, context));
        return takeAll(state, batch, ANSWERED_EVENTS_MAX, (body) => take(byName, body, taking));
      }),
      deliverAfter: command('service', deliverAfter, (state: EventState, batch, context) => {
        const { origin, after } = batch;
        if (cursorOf(state, origin) < after) return done({ upTo: cursorOf(state, origin) });
        const taking = takingOf(context, origin, answering(origin, context));
        return takeAll(state, batch, ANSWERED_EVENTS_MAX, (body) => take(byName, body, taking));
      }),
      trim: command('service', trimEvents, (state: EventState, { to, upTo }) => {
        state.outboxes.trim(to, upTo);
        return done(null);
      }),
    },
    queries: {
      pending: query('service', pendingEvents, ({ outboxes }: EventState, wanted) =>
        done(outboxes.batches(wanted).map((batch) => ({ origin: number, ...batch }))),
      ),
    },
    create: emptyState,
    advance() {},
    undoLog: ({ undoLog }) => undoLog,
    save({ outboxes, cursors }, writer) {
      outboxes.save(writer);
      cursors.save(writer);
    },
    *load(reader) {
      const state = emptyState();
      state.outboxes.load(reader);
      yield* state.cursors.load(reader);
      state.undoLog.commit();
      return state;
    },
  };
}

function emptyState(): EventState {
  const undoLog = new UndoLog();
  return { undoLog, outboxes: new Outboxes(undoLog), cursors: createTable(cursorsPlan, undoLog) };
}

/** Takes what is new, in order, while fewer than `max` events wait for the origin. */
function takeAll(
  state: EventState,
  { origin, events }: Omit<EventBatch, 'to'>,
  max: number,
  takeOne: (body: Uint8Array) => void,
): Decision<UpTo, never> {
  for (const { number, body } of events) {
    if (number <= cursorOf(state, origin)) continue;
    if (!state.outboxes.hasRoom(origin, max)) break;
    state.cursors.put({ origin, upTo: number });
    takeOne(body);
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
 * Skips an event that no feature takes, and reports one that its taker can't read. An event that the log's next rules can read
 * doesn't get here before they apply: see `early-events.ts`.
 */
function take(takers: ReadonlyMap<string, BoundTaker>, body: Uint8Array, context: Taking): void {
  const read = readEvent(body, (name) => takers.get(name)?.taker.event);
  if (read.kind === 'read') {
    const bound = takers.get(read.name);
    bound?.taker.take(bound.state(), read.args, context);
  } else if (read.kind === 'unreadable') {
    const why = `an event that other rules sent was skipped: ${read.why}. Give each new column of an event a default`;
    nestedContextOf(context).failed(read.name, new InvalidInputError(why));
  }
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

function cursorOf({ cursors }: EventState, origin: number): number {
  return cursors.get(origin)?.upTo ?? 0;
}
