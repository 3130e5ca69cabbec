// Brings the list of sanctions from the log that decides them to all logs of the world.
//
// `group-outboxes.ts` opens one for each group, and only that of `moderation` has something to send. No queue can be full, and nothing is
// written down here: each log says itself how far it knows the list, and gets what it lacks, however long it was away.
// 1. A page follows when the log has taken the one before. One that comes twice changes nothing.
// 2. Logs are asked again now and then, since one may have been put back to an older checkpoint.
import type { Clock } from '../../runtime/ports.ts';
import type { Troubles } from '../../runtime/troubles.ts';
import { serviceRequest, serviceValue } from '../../wire/calls/command.ts';
import {
  addTombstones,
  decidedSanctions,
  learnSanctions,
  type Sanction,
  SANCTIONS_AT_ONCE,
  sanctionsKnown,
} from '../../wire/staff/sanction-calls.ts';
import { renewPasses, stalePasses } from '../../wire/staff/door-calls.ts';
import { askForValue } from '../calls/ask-service.ts';
import type { Route } from '../calls/route.ts';
import type { LedLog, LogOutbox, Recording, Task } from '../core/dispatcher.ts';
import { TombstoneSearch } from './tombstone-search.ts';

const ASK_AGAIN_MS = 10_000;
/** Elections are over by then. */
const LATE_MS = 5_000;
/** It's below the outbox's pace, so that no regular look is skipped. */
const PASSES_EVERY_MS = 500;

export interface SanctionsOutboxOptions {
  readonly clock: Clock;
  readonly route: Pick<Route, 'ask'>;
  readonly troubles: Pick<Troubles, 'report' | 'end'>;
  /** All logs of the world. The outbox reads it again at each look, and notices another list. */
  readonly logs: readonly { readonly number: number; readonly name: string }[];
}

/** What one log knows. */
interface Reader {
  readonly name: string;
  /** The last change that it has; `undefined` before it has said so in this term. */
  known: number | undefined;
  askedAtMs: number;
  isUnderWay: boolean;
  /** Since when it lacks something. */
  behindSinceMs: number | undefined;
}

interface Delivery extends Task {
  readonly reader: Reader;
  /** `undefined` asks the log what it has. */
  readonly list: readonly Sanction[] | undefined;
}

export class SanctionsOutbox implements LogOutbox<Delivery, number> {
  readonly log: LedLog;
  readonly pace = { everyMs: 1_000, readMs: 0, recordMs: 0 } as const;
  /** Most logs never decide a sanction. As of the last regular look. */
  isIdle = false;
  readonly #o: SanctionsOutboxOptions;
  #readers: ReadonlyMap<number, Reader> = new Map();
  /** The list that the readers were made for. */
  #logs: SanctionsOutboxOptions['logs'] = [];
  #search = new TombstoneSearch();
  #passesReadAtMs = -Infinity;

  constructor(log: LedLog, options: SanctionsOutboxOptions) {
    this.log = log;
    this.#o = options;
  }

  begin(): void {
    for (const { name } of this.#readers.values()) this.#o.troubles.end(aboutOf(name));
    this.#readers = new Map();
    this.#search = new TombstoneSearch();
    this.#followLogs();
  }

  /** A new log gets a reader, and a closed one is forgotten. */
  #followLogs(): void {
    const { logs, troubles } = this.#o;
    const before = this.#readers;
    this.#logs = logs;
    this.#readers = new Map(logs.map(({ number, name }) => [number, before.get(number) ?? newReader(name)]));
    for (const [number, { name }] of before) if (!this.#readers.has(number)) troubles.end(aboutOf(name));
  }

  next(): readonly Delivery[] {
    if (this.#logs !== this.#o.logs) this.#followLogs();
    const pages = new Map<number, readonly Sanction[] | undefined>();
    const after = (change: number): readonly Sanction[] | undefined => {
      if (!pages.has(change)) pages.set(change, this.#changesAfter(change));
      return pages.get(change);
    };
    const all = after(0);
    this.isIdle = all === undefined;
    // Changes travel in order, so further tombstones would delay the next ban.
    const isFarBehind = ({ known }: Reader): boolean => after(known ?? 0)?.length === SANCTIONS_AT_ONCE;
    const mustWait = this.isIdle || this.#readers.values().some(isFarBehind);
    const players = mustWait ? undefined : this.#search.next(this.log, this.#o.clock.monotonicMs());
    if (players !== undefined)
      askForValue(this.#o.route, addTombstones, { mode: 'command', to: this.log.number, args: { players } }, () => {});
    if (all === undefined || all.length === 0) {
      for (const reader of this.#readers.values()) this.#judge(reader, true, 0);
      return [];
    }
    this.#renewPasses();
    return [...this.#readers].flatMap(([to, reader]) => this.#deliveryFor(to, reader, after) ?? []);
  }

  send({ to, reader, list }: Delivery, answered: (known: number | undefined) => void): void {
    reader.isUnderWay = true;
    const notify = (said: { readonly upTo: number } | undefined): void => {
      if (said !== undefined) {
        reader.known = said.upTo;
        reader.isUnderWay = false;
      }
      answered(said?.upTo);
    };
    if (list === undefined) {
      reader.askedAtMs = this.#o.clock.monotonicMs();
      askForValue(this.#o.route, sanctionsKnown, { mode: 'query', to, args: {} }, notify);
    } else askForValue(this.#o.route, learnSanctions, { mode: 'command', to, args: { list } }, notify);
  }

  failed({ reader }: Delivery): void {
    reader.isUnderWay = false;
    reader.askedAtMs = -Infinity;
  }

  /** The logs have written it down themselves. */
  record(): readonly Recording<number>[] {
    return [];
  }

  /** During maintenance, staff keys come and go. No entry of theirs changes the list, so the leader looks. */
  #renewPasses(): void {
    const nowMs = this.#o.clock.monotonicMs();
    if (nowMs - this.#passesReadAtMs < PASSES_EVERY_MS) return;
    this.#passesReadAtMs = nowMs;
    const found = serviceValue(stalePasses, this.log.read(serviceRequest('query', stalePasses, {})));
    if (found?.isStale === true)
      askForValue(this.#o.route, renewPasses, { mode: 'command', to: this.log.number, args: {} }, () => {});
  }

  #deliveryFor(
    to: number,
    reader: Reader,
    after: (change: number) => readonly Sanction[] | undefined,
  ): Delivery | undefined {
    const nowMs = this.#o.clock.monotonicMs();
    const list = reader.known === undefined ? undefined : after(reader.known);
    this.#judge(reader, list?.length === 0, nowMs);
    if (reader.isUnderWay) return undefined;
    // A log that was silent may have gone back. After a later page, it would never get the changes that it has lost.
    const wasSilent = reader.askedAtMs === -Infinity;
    if (list !== undefined && list.length > 0 && !wasSilent) return { to, reader, list };
    return nowMs - reader.askedAtMs < ASK_AGAIN_MS ? undefined : { to, reader, list: undefined };
  }

  #judge(reader: Reader, isLevel: boolean, nowMs: number): void {
    const { name } = reader;
    if (isLevel) {
      if (reader.behindSinceMs !== undefined) this.#o.troubles.end(aboutOf(name));
      reader.behindSinceMs = undefined;
      return;
    }
    reader.behindSinceMs ??= nowMs;
    if (nowMs - reader.behindSinceMs < LATE_MS) return;
    this.#o.troubles.report(
      aboutOf(name),
      `${name} hasn't got the latest bans and closed calls, because it doesn't answer. They apply there as soon as it does`,
    );
  }

  #changesAfter(after: number): readonly Sanction[] | undefined {
    return serviceValue(decidedSanctions, this.log.read(serviceRequest('query', decidedSanctions, { after })))?.list;
  }
}

function newReader(name: string): Reader {
  return { name, known: undefined, askedAtMs: -Infinity, isUnderWay: false, behindSinceMs: undefined };
}

function aboutOf(log: string): string {
  return `sanctions of ${log}`;
}
