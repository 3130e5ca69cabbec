// The events that a log has for others, and their way over the links between nodes.
//
// `group-outboxes.ts` and `region-copies.ts` open them for the dispatcher. Several batches may be under way to a log, each
// behind the one before. After a loss, the next batch begins behind the last event that the log is known to have.
import { InvalidInputError } from '../../base/errors.ts';
import type { Events, Published } from '../../runtime/ports.ts';
import {
  deliverAfter,
  deliverEvents,
  type EventBatch,
  pendingEvents,
  type EventAck,
  trimEvents,
} from '../../wire/events/events.ts';
import { ASK_DEADLINE_MS, type Route, type RouteAnswer } from '../calls/route.ts';
import { serviceCommand, serviceQuery, serviceValue } from '../../wire/calls/command.ts';
import { eventStateIn } from '../../world/core/events.ts';
import type { LedLog, LogOutbox, Pace, Recording } from '../core/dispatcher.ts';

const PENDING = { name: 'events.pending', shape: pendingEvents };
const TRIM = { name: 'events.trim', shape: trimEvents };
const DELIVER = { name: 'events.deliver', shape: deliverEvents };
const DELIVER_TO_FULL = { name: 'events.deliverToFull', shape: deliverEvents };
const DELIVER_AFTER = { name: 'events.deliverAfter', shape: deliverAfter };

/** Delivered events stay in their outbox until the log trims them. So many are trimmed without waiting. */
export const UNTRIMMED_EVENTS_MAX = 256;

/** How events travel, and to which logs. */
export interface EventWay {
  readonly pace: Pace;
  /** That are under way to one log at the same time. */
  readonly batchesMax: number;
  /** Logs to which events travel in another way. */
  readonly except?: readonly number[];
  /** `after`: the last event that was sent to this log before. */
  readonly publish: (batch: EventBatch, notify: (published: Published) => void, after: number) => void;
}

/** One batch after the other. */
export function toLogs(events: Events, except: readonly number[] = []): EventWay {
  const pace = { everyMs: 250, readMs: 5, recordMs: 1_000 };
  return { pace, batchesMax: 1, except, publish: (batch, notify) => events.publish(batch, notify) };
}

/** Between shards of the economy. A player waits for most of these events, so they leave as soon as they are committed. */
export function toShards(links: PeerEvents, except: readonly number[] = []): EventWay {
  const pace = { everyMs: 250, readMs: 0, recordMs: 250 };
  return { pace, batchesMax: 16, except, publish: (batch, notify, after) => links.publishAfter(after, batch, notify) };
}

/** The batches that are under way to one log. */
interface SendWindow {
  batches: number;
  /** The last event that was sent. */
  sent: number;
  /** The last event that the log is known to have. */
  taken: number;
  /** A batch was lost: the next one waits until there is an answer, or none, to all others. */
  isBroken: boolean;
}

export class EventOutbox implements LogOutbox<EventBatch, EventAck> {
  readonly log: LedLog;
  readonly pace: Pace;
  readonly #way: EventWay;
  readonly #except: () => readonly number[];
  /** By the number of the log that they are for. */
  #windows = new Map<number, SendWindow>();
  #untrimmed = 0;

  /** `except` returns the logs to which events travel in another way, if they change while the node runs. */
  constructor(log: LedLog, way: EventWay, except = (): readonly number[] => way.except ?? []) {
    this.log = log;
    this.pace = way.pace;
    this.#way = way;
    this.#except = except;
  }

  /** Most entries emit no event, and then cost no timer and no query. */
  get isIdle(): boolean {
    const parts = this.log.parts?.();
    return parts !== undefined && eventStateIn(parts)?.outboxes.hasUnsent(this.#sentTo) !== true;
  }

  get isCrowded(): boolean {
    return this.#untrimmed >= UNTRIMMED_EVENTS_MAX;
  }

  readonly #sentTo = (to: number): number => this.#windows.get(to)?.sent ?? 0;

  begin(): void {
    this.#windows = new Map();
  }

  next(committed: number): readonly EventBatch[] {
    const { batchesMax } = this.#way;
    const windows = [...this.#windows];
    const full = windows.filter(([, { batches, isBroken }]) => isBroken || batches >= batchesMax).map(([to]) => to);
    const taken = windows.map(([to, { sent }]) => ({ to, upTo: sent }));
    const wanted = { committed, busy: [...this.#except(), ...full], taken };
    // A log whose features have no events refuses.
    return serviceValue(PENDING, this.log.read(serviceQuery(PENDING, wanted))) ?? [];
  }

  send(batch: EventBatch, answered: (taken: EventAck | undefined) => void): void {
    const { to, events } = batch;
    const window = this.#windows.get(to) ?? { batches: 0, sent: 0, taken: 0, isBroken: false };
    const [first, last] = [events[0]?.number ?? 0, events.at(-1)?.number ?? 0];
    const after = window.sent;
    this.#windows.set(to, window);
    window.batches += 1;
    window.sent = last;
    this.#way.publish(
      batch,
      (published) => {
        if (published.kind === 'taken') window.taken = published.upTo;
        window.isBroken ||= published.kind === 'unknown' || published.upTo < last;
        // A log takes no event while its own outbox has no room for answers: it is asked again.
        if (published.kind === 'unknown' || published.upTo < first) return answered(undefined);
        ended(window);
        this.#untrimmed += events.length;
        answered({ to, upTo: published.upTo });
      },
      after,
    );
  }

  failed({ to }: EventBatch): void {
    const window = this.#windows.get(to);
    if (window !== undefined) ended(window);
  }

  /** The log forgets what others have. */
  record(answers: readonly EventAck[]): readonly Recording<EventAck>[] {
    this.#untrimmed = 0;
    const last = new Map<number, EventAck>();
    for (const taken of answers) if (taken.upTo >= (last.get(taken.to)?.upTo ?? 0)) last.set(taken.to, taken);
    return Array.from(last.values(), (taken) => ({ command: serviceCommand(TRIM, taken), answers: [taken] }));
  }
}

/** One batch less is under way. */
function ended(window: SendWindow): void {
  window.batches -= 1;
  if (window.batches > 0 || !window.isBroken) return;
  window.sent = window.taken;
  window.isBroken = false;
}

type Told = (published: Published) => void;

/**
 * Carries events over the links between nodes. A batch is a command of the log that it is for, and takes the same way as
 * players' commands. A log that took nothing, because its own outbox is full, is asked to use the room for answers.
 */
export class PeerEvents implements Events {
  readonly #route: Pick<Route, 'ask'>;

  constructor(route: Pick<Route, 'ask'>) {
    this.#route = route;
  }

  publish({ to, ...batch }: EventBatch, notify: Told): void {
    const first = batch.events[0]?.number ?? 0;
    this.#deliver(to, serviceCommand(DELIVER, batch), (published) => {
      const isFull = published.kind === 'taken' && published.upTo < first;
      if (isFull) this.#deliver(to, serviceCommand(DELIVER_TO_FULL, batch), notify);
      else notify(published);
    });
  }

  /** For a shard of the economy, which takes nothing of it where any event up to `after` is missing. */
  publishAfter(after: number, { to, ...batch }: EventBatch, notify: Told): void {
    this.#deliver(to, serviceCommand(DELIVER_AFTER, { ...batch, after }), notify);
  }

  #deliver(group: number, body: Uint8Array, notify: Told): void {
    const answer = (said: RouteAnswer): void => notify(publishedBy(said));
    this.#route.ask({ group, mode: 'command', body, deadlineMs: ASK_DEADLINE_MS, answer });
  }
}

function publishedBy(answer: RouteAnswer): Published {
  if (answer.kind !== 'answered') return { kind: 'unknown' };
  try {
    const taken = serviceValue(DELIVER, answer.reply);
    return taken === undefined ? { kind: 'unknown' } : { kind: 'taken', ...taken };
  } catch (cause) {
    // Whoever answers so is of another version; the next attempt may meet one of ours.
    if (!(cause instanceof InvalidInputError)) throw cause;
    return { kind: 'unknown' };
  }
}
