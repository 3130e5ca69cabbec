// The events that a log has emitted and other logs have not acknowledged yet, in order, by destination.
//
// `events.ts` keeps one per log, as part of its replicated state.
// 1. Numbers rise within a destination and are never used twice, not even by a state that was put back
//    to an older checkpoint: they grow out of the log's time, which has gone on meanwhile. A time that a wrong
//    clock has put ahead hasn't. So each rewind also skips the numbers of more time than it can have lost.
// 2. Bounded per destination: events that must always arrive are refused beyond their limit, others push
//    out the oldest of their kind, as an old chat message would be pushed out of a history.
// 3. Answers have room beyond that limit. Two logs whose players have filled both ways then still take
//    from each other: an event that is taken makes room at its origin for the one that answers it, so no
//    more than a limit and a reserve can wait on both ways together, and one of them has room.
// 4. The undo log takes back what an entry has emitted and forgotten, numbers included.
import { crc32c } from '../../base/crc32c.ts';
import { laterWatcher } from '../../base/later-work.ts';
import { type ByteReader, type ByteWriter, readList } from '../../base/bytes.ts';
import { CorruptionError, invariant } from '../../base/errors.ts';
import { Queue } from '../../base/queue.ts';
import { noteLimit } from '../../base/reached-limits.ts';
import {
  BATCH_BYTES_MAX,
  EVENT_BYTES_MAX,
  type EventAck,
  EVENTS_PER_BATCH_MAX,
  type NumberedEvent,
  type EventsRequest,
} from '../../wire/events/events.ts';
import type { Keep } from './feature.ts';
import { notePlace } from '../tables/rule-use.ts';
import type { UndoLog } from '../tables/undo-log.ts';
import { UndoableMap } from '../tables/undoable-map.ts';
import { serialAfter, serialMs } from './serials.ts';

/** Some minutes of busy crafting, while the economy is away. */
export const ALWAYS_EVENTS_MAX = 4_096;
/** Beyond it a log takes nothing of this destination's any more. Must be above the limit of the others. */
export const ANSWERED_EVENTS_MAX: number = 2 * ALWAYS_EVENTS_MAX;
/** As many as the histories of a region's channels can show, and room for a burst. */
export const LATEST_EVENTS_MAX = 512;
/** What a batch spends on each event besides its body. */
const NUMBER_BYTES = 16;
/** No log has this number. The `lastNumber` of its box holds the skipped time, so an unrewound state is saved without it. */
const SKIPPED = 1_000_000;
/** A number that is further ahead comes from an ill-formed entry. Skipping past it would leave no safe integers. */
const AHEAD_MS_MAX: number = 100 * 365 * 86_400_000;

interface Pending extends NumberedEvent {
  readonly keep: Keep;
  /** The place in the log of the entry that emitted it. */
  readonly order: number;
}

interface Emitted {
  readonly keep: Keep;
  /** To an event of the destination's, which is being taken where the way back is full. */
  readonly isAnswer?: boolean;
  readonly order: number;
  readonly nowMs: number;
}

/** Both kinds in queues of their own, so that either is shortened without looking at the other. */
interface Outbox extends Readonly<Record<Keep, Queue<Pending>>> {
  /** Of every event ever emitted for this destination, as far as this state knows. */
  readonly lastNumber: number;
}

const EMPTY: Outbox = { lastNumber: 0, always: Queue.of(), latest: Queue.of() };

export class Outboxes {
  /** By destination, in the order in which they were first needed. */
  readonly #boxes: UndoableMap<Outbox>;

  constructor(undoLog: UndoLog) {
    this.#boxes = new UndoableMap(undoLog);
  }

  /** False when as many wait as may. An answer always finds room: `hasRoom` was asked before. */
  emit(to: number, body: Uint8Array, of: Emitted): boolean {
    invariant(body.length <= EVENT_BYTES_MAX, `an event is at most ${EVENT_BYTES_MAX} bytes`);
    const { keep, isAnswer = false, order, nowMs } = of;
    if (keep === 'always' && !isAnswer && !this.hasRoom(to, ALWAYS_EVENTS_MAX)) return false;
    const box = this.#boxes.get(to) ?? EMPTY;
    if (keep === 'always' && !isAnswer) notePlace(box.always.size, ALWAYS_EVENTS_MAX);
    laterWatcher?.caused(crc32c(body));
    const isCrowded = keep === 'latest' && box.latest.size >= LATEST_EVENTS_MAX;
    if (isCrowded) noteLimit('latest-events');
    const waiting = isCrowded ? box.latest.without(1) : box[keep];
    const lastNumber = this.nextNumber(to, nowMs);
    const event: Pending = { number: lastNumber, body, keep, order };
    this.#boxes.set(to, { ...box, lastNumber, [keep]: waiting.with(event) });
    return true;
  }

  nextNumber(to: number, nowMs: number): number {
    return serialAfter(this.lastNumber(to), nowMs + this.skippedMs);
  }

  /** Numbers are ahead of the log's time by this much. */
  get skippedMs(): number {
    return this.lastNumber(SKIPPED);
  }

  /** It never lowers `skippedMs`. Events from before seem older afterwards. */
  skipTo(skippedMs: number): void {
    if (skippedMs > this.skippedMs) this.#boxes.set(SKIPPED, { ...EMPTY, lastNumber: skippedMs });
  }

  /** A log that has taken a number which this state never gave would drop all events below it. */
  skipPast({ to, upTo }: EventAck, nowMs: number): void {
    const aheadMs = serialMs(upTo) + 1 - nowMs;
    if (upTo > this.lastNumber(to) && aheadMs <= AHEAD_MS_MAX) this.skipTo(aheadMs);
  }

  /** Whether fewer events that must arrive wait than this. */
  hasRoom(to: number, max: number): boolean {
    const box = this.#boxes.get(to);
    return box === undefined || box.always.size < max;
  }

  /** Returns the number of the last event that was ever emitted for this log. */
  lastNumber(to: number): number {
    return (this.#boxes.get(to) ?? EMPTY).lastNumber;
  }

  /** Returns when the last event for this log was emitted, or 0. */
  lastMs(to: number): number {
    return this.#timeOf(this.lastNumber(to));
  }

  #timeOf(number: number): number {
    return Math.max(0, serialMs(number) - this.skippedMs);
  }

  /** Lists the logs that lack events, or have got some since this time. `upTo` is 0 if a log has acknowledged all. */
  sentSince(sinceMs: number): { to: number; upTo: number }[] {
    return [...this.#boxes]
      .map(([to, { always, latest, lastNumber }]) => ({ to, upTo: always.size + latest.size > 0 ? lastNumber : 0 }))
      .filter(({ to, upTo }) => upTo > 0 || (to !== SKIPPED && this.lastMs(to) >= sinceMs));
  }

  /** Returns whether an event that must arrive has waited for this log since this time. It has taken all up to `upTo`. */
  waitsSince(to: number, sinceMs: number, upTo: number = 0): boolean {
    const { always } = this.#boxes.get(to) ?? EMPTY;
    const at = countUpTo(always, upTo);
    return at < always.size && this.#timeOf((always.at(at) as Pending).number) <= sinceMs;
  }

  /** Lists the events that must arrive, and that this log still lacks if it has taken all up to `upTo`. */
  after(to: number, upTo: number): readonly Uint8Array[] {
    const { always } = this.#boxes.get(to) ?? EMPTY;
    const all = Array.from({ length: always.size }, (_, at) => always.at(at) as Pending);
    return all.filter(({ number }) => number > upTo).map(({ body }) => body);
  }

  /** Counts those of the events that must arrive which wait for this log and match. */
  count(to: number, matches: (body: Uint8Array) => boolean): number {
    const { always } = this.#boxes.get(to) ?? EMPTY;
    let count = 0;
    for (let at = 0; at < always.size; at++) count += Number(matches((always.at(at) as Pending).body));
    return count;
  }

  /** Replaces the matching events by those of a later state of this log. They keep their numbers, so none arrives twice. */
  takeOver(later: Outboxes, matches: (body: Uint8Array) => boolean): void {
    for (const [to, theirs] of later.#boxes) {
      const box = this.#boxes.get(to) ?? EMPTY;
      const taken = [...inOrder(theirs)].filter(({ body }) => matches(body));
      const events = [...taken, ...[...inOrder(box)].filter(({ body }) => !matches(body))];
      const lastNumber = Math.max(box.lastNumber, theirs.lastNumber);
      this.#boxes.set(
        to,
        boxOf(
          lastNumber,
          events.toSorted((a, b) => a.number - b.number),
        ),
      );
    }
  }

  trim(to: number, upTo: number): void {
    const box = this.#boxes.get(to);
    if (box === undefined) return;
    const { lastNumber, always, latest } = box;
    const rest = (queue: Queue<Pending>): Queue<Pending> => queue.without(countUpTo(queue, upTo));
    this.#boxes.set(to, { lastNumber, always: rest(always), latest: rest(latest) });
  }

  /** Returns whether an event waits behind those that were sent to its log. It may be wrong only by saying yes. */
  hasUnsent(sentTo: (to: number) => number): boolean {
    for (const [to, { always, latest, lastNumber }] of this.#boxes)
      if (always.size + latest.size > 0 && lastNumber > sentTo(to)) return true;
    return false;
  }

  /** The next batch for each destination that has any waiting and is not busy. */
  batches({ committed, busy, taken }: EventsRequest): { to: number; events: readonly NumberedEvent[] }[] {
    const batches = [];
    for (const [to, box] of this.#boxes) {
      if (busy.includes(to)) continue;
      const upTo = taken.find((each) => each.to === to)?.upTo ?? 0;
      const events = firstOf(inOrder(box, upTo), committed);
      if (events.length > 0) batches.push({ to, events });
    }
    return batches;
  }

  save(writer: ByteWriter): void {
    writer.varint(this.#boxes.size);
    for (const [to, box] of this.#boxes) {
      writer
        .varint(to)
        .varint(box.lastNumber)
        .varint(box.always.size + box.latest.size);
      for (const { number, body, keep, order } of inOrder(box)) {
        writer
          .varint(number)
          .varint(order)
          .u8(keep === 'always' ? 1 : 0)
          .bytes(body);
      }
    }
  }

  /** Into empty ones. `boxes` is the first number that `save` wrote. */
  load(reader: ByteReader, boxes: number = reader.varint()): void {
    for (let i = 0; i < boxes; i++) {
      const to = reader.varint();
      if (this.#boxes.get(to) !== undefined) throw new CorruptionError(`the outbox to ${to} is saved twice`);
      this.#boxes.set(to, loadBox(reader));
    }
  }
}

function loadBox(reader: ByteReader): Outbox {
  const lastNumber = reader.varint();
  const events = readList(reader, (): Pending => {
    const [number, order] = [reader.varint(), reader.varint()];
    const keep = reader.u8() === 1 ? 'always' : 'latest';
    return { number, order, keep, body: reader.bytes(EVENT_BYTES_MAX) };
  });
  return boxOf(lastNumber, events);
}

function boxOf(lastNumber: number, events: readonly Pending[]): Outbox {
  const of = (kind: Keep): Queue<Pending> => Queue.of(events.filter(({ keep }) => keep === kind));
  return { lastNumber, always: of('always'), latest: of('latest') };
}

/** How many have no higher number. */
function countUpTo(queue: Queue<Pending>, upTo: number): number {
  let [from, to] = [0, queue.size];
  while (from < to) {
    const middle = (from + to) >> 1;
    if ((queue.at(middle)?.number ?? 0) <= upTo) from = middle + 1;
    else to = middle;
  }
  return from;
}

/** Both kinds as one, by their numbers, from the first above `after` on. */
function* inOrder({ always, latest }: Outbox, after: number = 0): Generator<Pending> {
  let [one, other] = [countUpTo(always, after), countUpTo(latest, after)];
  for (;;) {
    const [mine, theirs] = [always.at(one), latest.at(other)];
    const next = mine === undefined || (theirs !== undefined && theirs.number < mine.number) ? theirs : mine;
    if (next === undefined) return;
    if (next === mine) one += 1;
    else other += 1;
    yield next;
  }
}

function firstOf(pending: Iterable<Pending>, committed: number): readonly NumberedEvent[] {
  const batch: NumberedEvent[] = [];
  let bytes = 0;
  for (const { number, body, order } of pending) {
    bytes += body.length + NUMBER_BYTES;
    if (batch.length >= EVENTS_PER_BATCH_MAX || bytes > BATCH_BYTES_MAX || order > committed) break;
    batch.push({ number, body });
  }
  return batch;
}
