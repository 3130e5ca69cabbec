// Events between regions over streams that a studio's other programs read, too: a stream for each origin.
//
// `openEvents` puts them in front of the links between nodes, where the world uses such servers. A node with a copy of a
// region reads what others have for it, and brings it to the region's log over the links, since the log's leader may be
// elsewhere.
// 1. An event counts as taken when the destination's reader has written down that its log has it. So whatever those
//    servers forget, or lose, the origin still has what was not taken.
// 2. The log takes each event once, however often it stands in the stream: its cursor decides, as ever.
// 3. A region that is away keeps back nobody's events but its own.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { inBatches } from '../../base/in-batches.ts';
import { pauseFor } from '../../runtime/in-pieces.ts';
import type { NodeMoment } from '../../runtime/log-markers.ts';
import type { Clock, Events, Published, StreamRecord, Streams } from '../../runtime/ports.ts';
import {
  BATCH_BYTES_MAX,
  type EventBatch,
  EVENTS_PER_BATCH_MAX,
  type EventShape,
  type NumberedEvent,
  openEvent,
} from '../../wire/events/events.ts';
import type { Route } from '../calls/route.ts';
import type { NodeSetting } from '../core/node-role.ts';
import { holdersOf, namedRegions } from '../topology/growth.ts';
import { featuresNow } from '../topology/log-rules.ts';
import { watchEngine } from '../core/watch-engine.ts';
import { PeerEvents } from './event-outbox.ts';
import { regionsOfRealm } from '../topology/realms.ts';

/** A node reports a trouble with this subject while its events can't reach the streams. */
export const KAFKA_TROUBLE = 'streams';
/** Of the documented record; raised when a field changes its meaning or goes. */
const RECORD_VERSION = 1;
/** Then the batch is published again. */
const TAKEN_MS_MAX = 10_000;
const LOOK_MS = 20;
const AGAIN_MS = 250;
/** What a record is about, by the first of these that its event has. */
const SUBJECTS = ['item', 'guild', 'player'] as const;

export interface StreamEventsOptions {
  readonly clock: Clock;
  readonly streams: Streams;
  readonly moment?: Pick<NodeMoment, 'now'> | undefined;
  /** Whether some node may lack a publish that this one has. */
  readonly isFenced?: () => boolean;
  /** The way to any log of the world. */
  readonly links: Events;
  /** The named regions, by number. Events from or to a zone take the links. */
  readonly regions: ReadonlyMap<number, string>;
  /** Of which regions there are copies here: they are read for. */
  readonly here: readonly number[];
  /** What the world's features emit, so that others can read it. */
  readonly shapeOf: (event: string) => EventShape<unknown> | undefined;
}

export class StreamEvents implements Events {
  readonly #o: StreamEventsOptions;
  /** By the region that they read for. */
  readonly #readers = new Map<number, { stop(): Promise<void> }>();
  #isStopped = false;

  constructor(options: StreamEventsOptions) {
    this.#o = options;
  }

  /** Reads for the regions that have a copy here. Call it again when they change. */
  start(): void {
    if (this.#isStopped) return;
    const { here, regions, streams } = this.#o;
    for (const [to, reader] of this.#readers) if (!here.includes(to) && this.#readers.delete(to)) void reader.stop();
    for (const to of here.filter((region) => !this.#readers.has(region))) {
      const origins = [...regions].filter(([number]) => number !== to);
      const numbers = new Map(origins.map(([number, name]) => [name, number]));
      const reader = streams.follow(this.#nameOf(to), [...numbers.keys()], (name, bodies) =>
        this.#bring({ origin: numbers.get(name) ?? 0, to }, bodies),
      );
      this.#readers.set(to, reader);
    }
  }

  stop(): void {
    this.#isStopped = true;
    for (const reader of this.#readers.values()) void reader.stop();
  }

  publish(batch: EventBatch, notify: (published: Published) => void): void {
    const { links, moment, regions } = this.#o;
    if (!regions.has(batch.origin) || !regions.has(batch.to)) return links.publish(batch, notify);
    if ((moment?.now ?? 0) === 0 && this.#o.isFenced?.() !== true) return void this.#append(batch).then(notify);
    // Streams carry no moments. So the links deliver first, and a backup never has an event without its cause.
    // They also pass no fence, so a node that has missed a publish could skip an event that only the new code reads.
    links.publish(batch, (published) => {
      const events = published.kind === 'taken' ? batch.events.filter(({ number }) => number <= published.upTo) : [];
      if (events.length === 0) notify(published);
      else void this.#append({ ...batch, events }).then(notify);
    });
  }

  async #append(batch: EventBatch): Promise<Published> {
    const { clock, streams } = this.#o;
    const [origin, to] = [this.#nameOf(batch.origin), this.#nameOf(batch.to)];
    const untilMs = clock.monotonicMs() + TAKEN_MS_MAX;
    const records = batch.events.map((event) => this.#recordOf(event, batch));
    const appended = await streams.append(origin, records);
    while (appended.kind === 'done' && !this.#isStopped && clock.monotonicMs() < untilMs) {
      const taken = await streams.taken(to, origin);
      if (taken.kind === 'done' && taken.value >= appended.value) {
        return { kind: 'taken', upTo: batch.events.at(-1)?.number ?? 0 };
      }
      await pauseFor(this.#o.clock, LOOK_MS);
    }
    return { kind: 'unknown' };
  }

  #recordOf({ number, body }: NumberedEvent, { origin, to }: EventBatch): StreamRecord {
    const { name, args: reader } = openEvent(body);
    const args = readArgs(this.#o.shapeOf(name), reader);
    const known = Object(args) as Readonly<Record<string, unknown>>;
    const subject = SUBJECTS.find((each) => Number(known[each]) > 0);
    const value = { v: RECORD_VERSION, origin: this.#nameOf(origin), to: this.#nameOf(to), number, event: name, args };
    return {
      key: subject === undefined ? name : `${subject}/${String(known[subject])}`,
      value,
      body: new ByteWriter(body.length + 16).varint(to).varint(number).bytes(body).finish(),
    };
  }

  /** Resolves when the log has all that is for it. */
  async #bring(way: Pick<EventBatch, 'origin' | 'to'>, bodies: readonly Uint8Array[]): Promise<void> {
    for (const events of batchesOf(bodies, way.to)) {
      while (!this.#isStopped && !(await this.#deliver({ ...way, events }))) await pauseFor(this.#o.clock, AGAIN_MS);
    }
    // What was not brought must not count as read.
    if (this.#isStopped) await new Promise(() => {});
  }

  #deliver(batch: EventBatch): Promise<boolean> {
    const last = batch.events.at(-1)?.number ?? 0;
    return new Promise((resolve) => {
      this.#o.links.publish(batch, (published) => resolve(published.kind === 'taken' && published.upTo >= last));
    });
  }

  #nameOf(region: number): string {
    return this.#o.regions.get(region) ?? '';
  }
}

/** `undefined` where none of this world's features knows the event, or knows it otherwise. */
function readArgs(shape: EventShape<unknown> | undefined, reader: ByteReader): unknown {
  try {
    return shape?.args.decode(reader);
  } catch (cause) {
    if (cause instanceof InvalidInputError) return undefined;
    throw cause;
  }
}

/** Those for one region, each once and in order, in batches that a log takes at once. */
function batchesOf(bodies: readonly Uint8Array[], to: number): readonly (readonly NumberedEvent[])[] {
  let last = 0;
  const events = bodies.flatMap((body) => {
    const event = readEvent(body, to);
    if (event === undefined || event.number <= last) return [];
    last = event.number;
    return [event];
  });
  const bytesOf = ({ body }: NumberedEvent): number => body.length;
  return inBatches(events, { countMax: EVENTS_PER_BATCH_MAX, bytesMax: BATCH_BYTES_MAX / 2, bytesOf });
}

/** `undefined` for another region's, and for what none of our nodes has written. */
function readEvent(bytes: Uint8Array, to: number): NumberedEvent | undefined {
  try {
    const reader = new ByteReader(bytes);
    if (reader.varint() !== to) return undefined;
    const event = { number: reader.varint(), body: reader.bytes() };
    reader.end();
    return event;
  } catch (cause) {
    if (cause instanceof InvalidInputError) return undefined;
    throw cause;
  }
}

/** How the events of a node's logs travel. */
export interface OpenedEvents {
  readonly events: Events;
  start(): void;
  /** The node may hold other regions now. */
  adopt(): void;
  stop(): void;
}

export function openEvents(setting: NodeSetting, route: Pick<Route, 'ask'>): OpenedEvents {
  const { ports, node, topology } = setting;
  const links = new PeerEvents(route);
  const { clock, streams } = ports;
  if (streams === undefined) return { events: links, start() {}, adopt() {}, stop() {} };
  // Nodes learn of a realm at different times, so its events take the links.
  const streamed = (now: typeof topology) => namedRegions({ regions: regionsOfRealm(now) });
  const events = new StreamEvents({
    clock,
    streams,
    moment: setting.moment,
    isFenced: () => setting.studio?.live?.publish?.isFenced === true,
    links,
    regions: new Map(streamed(topology).map(({ number, name }) => [number, name])),
    get here() {
      return streamed(setting.topology).flatMap((plan) => (holdersOf(plan).includes(node) ? [plan.number] : []));
    },
    shapeOf: (name) =>
      featuresNow(setting)
        .flatMap(({ events = [] }) => events)
        .find(({ event }) => event.name === name)?.event,
  });
  const trouble = (): string | undefined =>
    streams.trouble &&
    `can't send events to Kafka: ${streams.trouble}. Events between regions wait, and other programs may miss some`;
  const watch = watchEngine({ clock, troubles: setting.troubles, about: KAFKA_TROUBLE, trouble });
  return {
    events,
    start() {
      events.start();
      watch.start();
    },
    adopt: () => events.start(),
    stop() {
      watch.stop();
      events.stop();
    },
  };
}
