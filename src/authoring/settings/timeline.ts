// Says when an entry of the calendar applies in a realm, and which entry wins.
//
// The calendar and every log compute with it. It reads only stored offsets, and never the machine's data of time zones.
// 1. An entry with an end is an event. Events for one value never overlap.
// 2. An entry without an end sets the usual value, until a later one does. An event lies on top of it.
import type { ZoneOffsets } from '../../wire/settings/calendar-calls.ts';
import type { Timing } from '../../wire/settings/copy-calls.ts';

const MINUTE_MS = 60_000;
/** Stands for the realms without a zone of their own, and for those that come later. */
export const OTHER_REALMS = '';

export interface RealmClock {
  readonly realm: string;
  /** It's empty for UTC. */
  readonly offsets: ZoneOffsets;
}

export interface Span {
  readonly fromMs: number;
  /** It's `Infinity` for an entry without an end. */
  readonly untilMs: number;
}

/**
 * Returns the first moment at which a zone's clocks show this time or a later one. So a time that the clocks skip means
 * the moment of the jump, and a time that they repeat means the first one.
 */
export function momentOf(localMs: number, offsets: ZoneOffsets): number {
  for (const [place, { fromMs, minutes }] of offsets.entries()) {
    const atMs = localMs - minutes * MINUTE_MS;
    if (atMs < (offsets[place + 1]?.fromMs ?? Infinity)) return place === 0 ? atMs : Math.max(fromMs, atMs);
  }
  return localMs;
}

export function isFor({ realms }: Pick<Timing, 'realms'>, realm: string): boolean {
  return realms === null || realms.includes(realm);
}

/** An entry never begins before it was planned. So its span is empty in a realm where it was over by then. */
export function spanOf({ from, until, isLocal, plannedAtMs }: Timing, { offsets }: RealmClock): Span {
  const atMs = (time: number): number => (isLocal ? momentOf(time, offsets) : time);
  return {
    fromMs: from === null ? plannedAtMs : Math.max(plannedAtMs, atMs(from)),
    untilMs: until === null ? Infinity : atMs(until),
  };
}

/** Returns the span in which a log applies the entry. */
export function appliedSpanOf(entry: Timing, clock: RealmClock): Span {
  const span = spanOf(entry, clock);
  return entry.hasBegun ? { ...span, fromMs: -Infinity } : span;
}

export function applies(entry: Timing, clock: RealmClock, nowMs: number): boolean {
  if (!isFor(entry, clock.realm)) return false;
  const { fromMs, untilMs } = appliedSpanOf(entry, clock);
  return fromMs <= nowMs && nowMs < untilMs;
}

/** Sorts entries so that each wins over those before it. */
export function byRank(clock: RealmClock): (one: Timing, other: Timing) => number {
  return (one, other) =>
    Number(one.until !== null) - Number(other.until !== null) ||
    spanOf(one, clock).fromMs - spanOf(other, clock).fromMs ||
    one.entry - other.entry;
}

/** Returns the entry that decides at this time, among those for one value. */
export function winnerAmong<Entry extends Timing>(
  entries: readonly Entry[],
  clock: RealmClock,
  nowMs: number,
): Entry | undefined {
  return entries
    .filter((entry) => applies(entry, clock, nowMs))
    .sort(byRank(clock))
    .at(-1);
}

/** Returns the entry's next start or end on any of these clocks, or `null` if none comes. */
export function nextTurnMs(entry: Timing, clocks: readonly RealmClock[], nowMs: number): number | null {
  const turns = clocks.map((clock) => appliedSpanOf(entry, clock)).flatMap(({ fromMs, untilMs }) => [fromMs, untilMs]);
  const nextMs = Math.min(...turns.filter((atMs) => atMs > nowMs));
  return nextMs === Infinity ? null : nextMs;
}
