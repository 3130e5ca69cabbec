// Describes the events between logs, and the three calls that carry them.
//
// `world/core/events` keeps the unacknowledged events, and a cursor for each sender. The `Events` port carries the batches.
// Only nodes may make these calls.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { shape } from '../calls/call-shape.ts';
import { COMMAND_BYTES_MAX } from '../calls/command.ts';
import { encodeExactly, type Infer, integer, list, nothing, object, octets, type Schema, text } from '../schema.ts';
import { LOG_NUMBER_MAX } from '../topology/topology-calls.ts';
import type { PersonalMarks } from '../personal-marks.ts';

/** One event with its name: chat messages are the longest. */
export const EVENT_BYTES_MAX = 2_048;
export const EVENTS_PER_BATCH_MAX = 256;
/** Leaves room for what else stands in the command. */
export const BATCH_BYTES_MAX: number = COMMAND_BYTES_MAX - 4_096;
export const EVENT_NAME_MAX = 64;

/** The name and the schema of an event. The sender and the handler both use it. */
export interface EventShape<Args> {
  /** The event's name as `feature.event`, where `feature` is the feature that handles it. */
  readonly name: string;
  /** The schema of the event's value. */
  readonly args: Schema<Args>;
  /** Marks the fields that name players or hold their texts. Exports and erasures need this for skipped events. */
  readonly personal?: PersonalEvent;
  /** Returns `false` if the handler can only refuse this value. The event then waits for published rules that can use it. */
  isUnderstood?(args: Args): boolean;
  /** Whether several features of one log may handle the event. `event()` sets it. */
  readonly isShared?: boolean;
  /** Says how each column reads an event of other rules. `event()` sets it. */
  readonly fallbacks?: Readonly<Record<string, { readonly was: string | undefined; readonly hasDefault: boolean }>>;
}

export interface PersonalEvent {
  readonly marks: PersonalMarks;
  /** If a studio's feature takes the event, erasures go by these marks. They also have each `t.text`. */
  readonly erased?: PersonalMarks;
  /** Names all columns that this code knows. A sender with other code may have sent more. */
  readonly columns?: readonly string[];
  /** Reads values that were sent by name, even if `args` can't. Returns `undefined` for other bytes. */
  byName?(bytes: Uint8Array): { readonly values: EventValues; bytesOf(values: EventValues): Uint8Array } | undefined;
}

type EventValues = Readonly<Record<string, unknown>>;

/** The ID of a command: its session, and its number within that session. */
export interface CommandId {
  readonly session: number;
  readonly number: number;
}

const log = integer(1, LOG_NUMBER_MAX);
const count = integer(0, Number.MAX_SAFE_INTEGER);
/** `number` rises within an origin and destination, with gaps. */
const numbered = object({ number: count, body: octets(EVENT_BYTES_MAX) });
export type NumberedEvent = Infer<typeof numbered>;
const events = list(numbered, EVENTS_PER_BATCH_MAX);
/** What one log has for another, in order, from the first that is not acknowledged on. `origin`: the log that emitted them. */
const batch = object({ origin: log, to: log, events });
export type EventBatch = Infer<typeof batch>;
/** The highest number of that origin, for that destination, that was taken. */
const upTo = object({ upTo: count });
export type EventCursor = Infer<typeof upTo>;
const taken = object({ to: log, upTo: count });
export type EventAck = Infer<typeof taken>;
const wanted = object({
  /** Of the log whose events are asked for: what was emitted after this place may still be undone. */
  committed: count,
  /** Destinations that have a batch under way. */
  busy: list(log, LOG_NUMBER_MAX),
  /** Up to where destinations have taken them, though that is not written down yet. */
  taken: list(taken, LOG_NUMBER_MAX),
});
export type EventsRequest = Infer<typeof wanted>;

/** Takes what was not taken before; a repeat changes nothing and answers the same or more. */
export const deliverEvents = shape(object({ origin: log, events }), upTo, []);
/** The same for batches that follow each other closely: takes none where any up to `after` is missing. */
export const deliverAfter = shape(object({ origin: log, after: count, events }), upTo, []);
/** Forgets what the destination has acknowledged. */
export const trimEvents = shape(taken, nothing, []);
/** The next batch for each destination that has any waiting, the busy ones left out. */
export const pendingEvents = shape(wanted, list(batch, LOG_NUMBER_MAX), []);

/** A log names only so many of the events that wait in it, the oldest first. */
export const WAITING_NAMED_MAX = 256;
const progress = object({
  /** Lists the logs that have lately got events, each with the last one that it hasn't acknowledged, or 0. */
  sent: list(taken, LOG_NUMBER_MAX),
  taken: list(object({ origin: log, upTo: count }), LOG_NUMBER_MAX),
  /** A divided log has taken these events, and runs them when their rows arrive. */
  waiting: list(count, WAITING_NAMED_MAX),
});
export type EventProgress = Infer<typeof progress>;
/** Gateways ask it to learn when a command's events have run. */
export const eventProgress = shape(nothing, progress, []);

/**
 * Extends an event's schema with an optional `command`: the ID of the command that caused the event. It also reads
 * events without one.
 */
export function askedBy<Args extends object>(args: Schema<Args>): Schema<Args & { readonly command?: CommandId }> {
  return {
    ...args,
    encode(writer, value) {
      args.encode(writer, value);
      if (value.command !== undefined) writer.varint(value.command.session).varint(value.command.number);
    },
    decode(reader) {
      const value = args.decode(reader);
      return reader.remaining === 0
        ? value
        : { ...value, command: { session: reader.varint(), number: reader.varint() } };
    },
  };
}

/** Wraps an event that only one of its handlers is to get. `taker` names that handler's feature. */
export const addressedEvent: EventShape<{ readonly taker: string; readonly body: Uint8Array }> = {
  name: 'events.addressed',
  args: object({ taker: text(1, EVENT_NAME_MAX), body: octets(EVENT_BYTES_MAX) }),
};

export function encodeEvent<Args>(event: EventShape<Args>, args: Args): Uint8Array {
  const writer = new ByteWriter(128).text(event.name);
  event.args.encode(writer, args);
  return writer.finish();
}

/** The same for a sender who may be wrong: throws `InvalidInputError` for what could not be carried or read. */
export function encodeExactEvent<Args>(event: EventShape<Args>, args: Args, to: number): Uint8Array {
  encodeExactly(log, to);
  encodeExactly(event.args, args);
  const body = encodeEvent(event, args);
  openEvent(body);
  return body;
}

/** The name, and a reader that stands before the arguments. */
export function openEvent(body: Uint8Array): { readonly name: string; readonly args: ByteReader } {
  const args = new ByteReader(body);
  return { name: args.text(EVENT_NAME_MAX), args };
}
