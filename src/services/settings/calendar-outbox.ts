// Brings the calendar of settings from the hub to all logs of the world.
//
// `group-outboxes.ts` opens one for the economy's hub. No queue can be full, and nothing is written down here: each log
// says which rows it has, and gets the difference. So it doesn't matter how long a log was away, or when it was made.
// Logs are asked again after each change of the topology and now and then, because one may have been restored.
import type { Clock } from '../../runtime/ports.ts';
import type { Troubles } from '../../runtime/troubles.ts';
import { type ServiceCall, serviceRequest, serviceValue } from '../../wire/calls/command.ts';
import {
  KNOWN_CALENDAR,
  LATEST_CHANGE,
  LATEST_STAMPS,
  LEARN_CALENDAR,
  type Lesson,
  OUTDATED_MAX,
  OVERTAKE,
  STAMPED_ROWS,
} from '../../wire/settings/copy-calls.ts';
import { askForValue } from '../calls/ask-service.ts';
import type { Route } from '../calls/route.ts';
import type { LedLog, LogOutbox, Recording, Task } from '../core/dispatcher.ts';

const ASK_AGAIN_MS = 10_000;
/** Elections are over by then. */
const LATE_MS = 5_000;

export interface CalendarOutboxOptions {
  readonly clock: Clock;
  readonly route: Pick<Route, 'ask'>;
  readonly troubles: Pick<Troubles, 'report' | 'end'>;
  /** Returns all logs of the world. Each topology has a list of its own. */
  logs(): readonly { readonly number: number; readonly name: string }[];
  /** Returns whether the world's present code has settings. */
  hasCalendar(): boolean;
}

/** What one log has, as far as this leader knows. */
interface Reader {
  readonly name: string;
  mark: number;
  change: number | null;
  stamps: ReadonlySet<number>;
  askedAtMs: number;
  isUnderWay: boolean;
  behindSinceMs: number | undefined;
}

interface Delivery extends Task {
  readonly reader: Reader;
  /** Without one, it asks the log what it has. */
  readonly lesson?: Lesson;
  /** The log has this later change, so the calendar has gone back. */
  readonly overtakes?: number;
}

export class CalendarOutbox implements LogOutbox<Delivery, true> {
  readonly log: LedLog;
  /** A busy hub reads its calendar 50 times a second at most. */
  readonly pace = { everyMs: 1_000, readMs: 20, recordMs: 0 } as const;
  readonly #o: CalendarOutboxOptions;
  #readers: ReadonlyMap<number, Reader> = new Map();
  /** The list that the readers were made for. */
  #logs: ReturnType<CalendarOutboxOptions['logs']> = [];
  #latest: { readonly change: number; readonly stamps: ReadonlySet<number> } | undefined;

  constructor(log: LedLog, options: CalendarOutboxOptions) {
    this.log = log;
    this.#o = options;
  }

  get isIdle(): boolean {
    return !this.#o.hasCalendar();
  }

  begin(): void {
    this.#follow([]);
  }

  next(): readonly Delivery[] {
    const change = this.isIdle ? undefined : this.#read(LATEST_CHANGE, {})?.change;
    if (change === undefined) {
      if (this.#readers.size > 0) this.#follow([]);
      return [];
    }
    if (this.#logs !== this.#o.logs()) this.#follow(this.#o.logs());
    const nowMs = this.#o.clock.monotonicMs();
    const deliveries: Delivery[] = [];
    for (const [to, reader] of this.#readers) {
      this.#judge(reader, change, nowMs);
      if (reader.isUnderWay) continue;
      if (nowMs - reader.askedAtMs >= ASK_AGAIN_MS) deliveries.push({ to, reader });
      else if ((reader.change ?? 0) > change)
        deliveries.push({ to: this.log.number, reader, overtakes: reader.change ?? 0 });
      else if (reader.change !== change) deliveries.push({ to, reader, lesson: this.#lessonFor(reader, change) });
    }
    return deliveries;
  }

  send({ to, reader, lesson, overtakes }: Delivery, answered: (isAnswered: true | undefined) => void): void {
    reader.isUnderWay = true;
    const take =
      <Value>(note: (value: Value) => void) =>
      (value: Value | undefined): void => {
        if (value === undefined) return answered(undefined);
        note(value);
        reader.isUnderWay = false;
        answered(true);
      };
    if (overtakes !== undefined) {
      // A leader that has been replaced must not ask in a loop.
      const askAgain = (): void => void (reader.askedAtMs = -Infinity);
      askForValue(this.#o.route, OVERTAKE, { mode: 'command', to, args: { change: overtakes } }, take(askAgain));
    } else if (lesson !== undefined) {
      const note = ({ mark }: { readonly mark: number }): void => noteLesson(reader, lesson, mark);
      askForValue(this.#o.route, LEARN_CALENDAR, { mode: 'command', to, args: lesson }, take(note));
    } else {
      reader.askedAtMs = this.#o.clock.monotonicMs();
      const note = take<ReturnType<typeof KNOWN_CALENDAR.shape.value.decode>>(({ mark, change, stamps }) => {
        Object.assign(reader, { mark, change }, stamps && { stamps: new Set(stamps) });
      });
      askForValue(this.#o.route, KNOWN_CALENDAR, { mode: 'query', to, args: { mark: reader.mark } }, note);
    }
  }

  failed({ reader }: Delivery): void {
    reader.isUnderWay = false;
    reader.askedAtMs = -Infinity;
  }

  /** The logs have written it down themselves. */
  record(): readonly Recording<true>[] {
    return [];
  }

  /** A new log gets a reader, a closed one is forgotten, and all are asked again. */
  #follow(logs: ReturnType<CalendarOutboxOptions['logs']>): void {
    const before = this.#readers;
    this.#logs = logs;
    this.#latest = undefined;
    this.#readers = new Map(logs.map(({ number, name }) => [number, before.get(number) ?? newReader(name)]));
    for (const reader of this.#readers.values()) reader.askedAtMs = -Infinity;
    for (const [number, { name }] of before) if (!this.#readers.has(number)) this.#o.troubles.end(aboutOf(name));
  }

  #lessonFor({ mark, stamps: known }: Reader, change: number): Lesson {
    if (this.#latest?.change !== change)
      this.#latest = { change, stamps: new Set(this.#read(LATEST_STAMPS, {})?.stamps) };
    const { stamps } = this.#latest;
    const missing = [...stamps.difference(known)];
    const { entries = [], zones = [] } = this.#read(STAMPED_ROWS, { stamps: missing }) ?? {};
    const isLast = entries.length + zones.length === missing.length;
    const outdated = [...known.difference(stamps)];
    // Rules keep the old rows until all new ones are there. Only a copy that never catches up loses some earlier.
    const dropped = isLast || outdated.length > OUTDATED_MAX ? outdated : [];
    return { mark, entries, zones, dropped, change: isLast ? change : null };
  }

  #judge(reader: Reader, change: number, nowMs: number): void {
    const { name } = reader;
    if ((reader.change ?? 0) === change) {
      if (reader.behindSinceMs !== undefined) this.#o.troubles.end(aboutOf(name));
      reader.behindSinceMs = undefined;
      return;
    }
    reader.behindSinceMs ??= nowMs;
    if (nowMs - reader.behindSinceMs < LATE_MS) return;
    this.#o.troubles.report(
      aboutOf(name),
      `${name} hasn't got the calendar's latest change, because it doesn't answer. It goes by the entries that it has`,
    );
  }

  #read<Args, Value>(call: ServiceCall<Args, Value>, args: Args): Value | undefined {
    return serviceValue(call, this.log.read(serviceRequest('query', call, args)));
  }
}

function newReader(name: string): Reader {
  const unasked = { askedAtMs: -Infinity, isUnderWay: false, behindSinceMs: undefined };
  return { name, mark: 0, change: null, stamps: new Set(), ...unasked };
}

function noteLesson(reader: Reader, { entries, zones, dropped, change }: Lesson, mark: number): void {
  const learnt = new Set([...entries, ...zones].map(({ stamp }) => stamp));
  reader.stamps = reader.stamps.difference(new Set(dropped)).union(learnt);
  reader.change = change ?? reader.change;
  reader.mark = mark;
}

function aboutOf(log: string): string {
  return `settings of ${log}`;
}
