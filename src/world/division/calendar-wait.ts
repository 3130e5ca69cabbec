// Holds a log back until it has had the calendar of settings once.
//
// `log-division.ts` has one. A new realm, zone or shard would otherwise begin with the defaults, in the middle of an
// event. The hub sends the calendar as soon as the log answers (`services/settings/calendar-outbox.ts`).
// A log that is older than the world's settings doesn't wait (`changes/first-calendar.ts`).
import { decodeCommand, decodeQuery } from '../../wire/calls/command.ts';
import { CALENDAR_COPY, type CalendarCopy } from '../../wire/settings/copy-calls.ts';
import { readable } from '../core/replies.ts';
import type { RunningFeature } from '../core/running-features.ts';
import { isOwnFeature } from '../core/stock-mark.ts';

export class CalendarWait {
  /** The due work of these features waits too. */
  readonly stopped: ReadonlySet<string>;
  readonly #copy: RunningFeature;

  /** Returns `undefined` unless a feature of the log reads settings, and the calendar hasn't come yet. */
  static of(parts: readonly RunningFeature[]): CalendarWait | undefined {
    const copy = parts.find(({ feature }) => feature.name === CALENDAR_COPY);
    if (copy === undefined || !parts.some(({ feature }) => feature.needs.includes(CALENDAR_COPY))) return undefined;
    const wait = new CalendarWait(copy, parts);
    return wait.isOver ? undefined : wait;
  }

  private constructor(copy: RunningFeature, parts: readonly RunningFeature[]) {
    this.#copy = copy;
    const own = parts.filter((part) => part !== copy && isOwnFeature(part.feature));
    this.stopped = new Set(own.map(({ feature }) => feature.name));
  }

  get isOver(): boolean {
    return (this.#copy.state as CalendarCopy).isKnown();
  }

  holdsBack(request: Uint8Array, kind: 'command' | 'query'): boolean {
    const asked = readable<{ readonly call: string }>(request, kind === 'query' ? decodeQuery : decodeCommand);
    return asked?.call.startsWith(`${CALENDAR_COPY}.`) !== true;
  }
}
