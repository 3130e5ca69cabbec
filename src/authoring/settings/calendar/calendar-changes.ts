// The rules that change the calendar: they plan an entry, end one, retire those that are over, and set a time zone.
//
// `calendar-features.ts` makes them the commands and the timer of `$calendar`.
import type { Rejection } from '../../../wire/calls/offer.ts';
import {
  OPEN_BYTES_MAX,
  OPEN_ENTRIES_MAX,
  PAST_ENTRIES_MAX,
  type Plan,
  type Planned,
  type ZoneOffsets,
} from '../../../wire/settings/calendar-calls.ts';
import { type Timing, ZONES_MAX } from '../../../wire/settings/copy-calls.ts';
import { reject } from '../../core/reject.ts';
import { HEAD } from '../copy-tables.ts';
import { appliedSpanOf, byRank, isFor, OTHER_REALMS, spanOf } from '../timeline.ts';
import { endedSentences, entryName, plannedSentences } from './calendar-sentences.ts';
import {
  bytesOf,
  type Calendar,
  type CalendarCode,
  nextStamp,
  type OpenEntry,
  type PastEntry,
  type ReadCalendar,
  realmClocks,
} from './calendar-tables.ts';
import { overlapOf, realmsRefusal, timesOf, valuesRefusal } from './entry-checks.ts';

type Told = Pick<Planned, 'sentences'>;
type Refused<Reason> = Reason extends string ? Rejection<Reason> : never;

export function planEntry(
  calendar: Calendar,
  plan: Plan,
  code: CalendarCode,
): Planned | Refused<'no-such-setting' | 'bad-value' | 'no-such-realm' | 'bad-time' | 'overlap' | 'calendar-full'> {
  const { open, head, now } = calendar;
  const { title, realms, by } = plan;
  const refusal = valuesRefusal(plan.values, code.settings) ?? (realms && realmsRefusal(calendar, realms, code));
  if (refusal) return refusal;
  const times = timesOf(calendar, plan);
  if (typeof times === 'string') return reject('bad-time', times);
  const values = JSON.stringify(plan.values);
  const bytes = bytesOf(values);
  const isLocal = plan.isLocal && (times.from ?? times.until) !== null;
  const timing = { ...times, realms, isLocal, plannedAtMs: now, hasBegun: times.from === null };
  const row = { ...timing, title, values, by, names: Object.keys(plan.values), reviewAtMs: null };
  const draft = { ...row, entry: Number.MAX_SAFE_INTEGER, stamp: 0 };
  const known = open.by('name', row.names[0] ?? '').find((other) => isRepeat(draft, other));
  if (known !== undefined)
    return { entry: known.entry, sentences: [`The calendar has ${entryName(known)} for that already.`] };
  if (open.count >= OPEN_ENTRIES_MAX || (head.get(HEAD)?.bytes ?? 0) + bytes > OPEN_BYTES_MAX)
    return reject('calendar-full', 'The calendar is full. End some entries, and put lasting values into the code.');
  const overlap = overlapOf(calendar, draft, code);
  if (overlap !== undefined)
    return reject('overlap', `Two events can't overlap, and ${overlap}. End that one, or choose other times.`);
  const sentences = plannedSentences(calendar, draft, code);
  const entry = open.insert({ ...row, stamp: nextStamp(calendar, { bytes }) });
  review(calendar, entry);
  return { entry: entry.entry, sentences };
}

/** A command that runs twice must leave one entry. A second usual value simply replaces the first. */
function isRepeat(draft: OpenEntry, other: OpenEntry): boolean {
  if (draft.from !== other.from || draft.until !== other.until || (draft.until === null && other.hasBegun))
    return false;
  return (
    draft.values === other.values && draft.isLocal === other.isLocal && draft.realms?.join() === other.realms?.join()
  );
}

export function endEntry(
  calendar: Calendar,
  { entry: number, by }: { readonly entry: number; readonly by: string },
  code: CalendarCode,
): Told | Refused<'no-such-entry' | 'already-over'> {
  const entry = calendar.open.get(number);
  if (entry === undefined) {
    const past = calendar.past.get(number);
    return past === undefined
      ? reject('no-such-entry', `The calendar has no entry ${number}.`)
      : reject('already-over', `The calendar's ${entryName(past)} no longer counts, so nothing changes.`);
  }
  const isRunning = hasStarted(calendar, entry);
  close(calendar, entry, { state: isRunning ? 'ended' : 'cancelled', endedBy: by });
  return { sentences: endedSentences(calendar, entry, code, isRunning) };
}

/** Returns whether the entry has begun in some realm. */
export function hasStarted(calendar: ReadCalendar, entry: Timing): boolean {
  return realmClocks(calendar, entry).some((clock) => appliedSpanOf(entry, clock).fromMs <= calendar.now);
}

/** Retires an event that is over. Lets any other entry that has begun replace earlier ones. Otherwise it waits for that. */
export function review(calendar: Calendar, entry: OpenEntry): void {
  const { open, now } = calendar;
  const spans = realmClocks(calendar, entry).map((clock) => appliedSpanOf(entry, clock));
  const reviewAtMs = Math.max(...spans.map(({ fromMs, untilMs }) => (entry.until === null ? fromMs : untilMs)));
  if (reviewAtMs > now) return void open.update(entry.entry, { reviewAtMs });
  if (entry.until !== null || spans.length === 0) return close(calendar, entry, { state: 'over', endedBy: null });
  // A copy whose clock is behind must not lose the earlier value before it applies this one.
  open.update(entry.entry, { hasBegun: true, reviewAtMs: null, stamp: nextStamp(calendar) });
  const replaced = new Map<number, Set<string>>();
  for (const name of entry.names) {
    const usual = open.by('name', name).filter(({ until, hasBegun }) => until === null && hasBegun);
    for (const { entry: number } of usual.filter((each) => isReplaced(calendar, each, usual)))
      replaced.set(number, (replaced.get(number) ?? new Set<string>()).add(name));
  }
  for (const [number, gone] of replaced) {
    const former = open.get(number) as OpenEntry;
    const names = former.names.filter((name) => !gone.has(name));
    if (names.length === 0) close(calendar, former, { state: 'over', endedBy: null });
    else open.update(number, { names, stamp: nextStamp(calendar) });
  }
}

/** Only another entry for all realms replaces one that later realms would get. */
function isReplaced(calendar: ReadCalendar, entry: Timing, usual: readonly Timing[]): boolean {
  const others = entry.realms === null ? usual.filter(({ realms }) => realms === null) : usual;
  return realmClocks(calendar, entry).every((clock) =>
    others.some((other) => isFor(other, clock.realm) && byRank(clock)(other, entry) > 0),
  );
}

function close(calendar: Calendar, entry: OpenEntry, end: Pick<PastEntry, 'state' | 'endedBy'>): void {
  const { open, past, now } = calendar;
  const { stamp: _stamp, names: _names, reviewAtMs: _reviewAtMs, ...planned } = entry;
  open.delete(entry.entry);
  nextStamp(calendar, { bytes: -bytesOf(entry.values) });
  past.put({ ...planned, ...end, endedAtMs: now });
  for (const oldest of past.count > PAST_ENTRIES_MAX ? past.oldest(1) : []) past.delete(oldest.entry);
}

interface ZoneAsked {
  readonly realm: string | null;
  readonly timeZone: string;
  readonly isComing: boolean;
  readonly offsets: ZoneOffsets;
}

export function setTimeZone(
  calendar: Calendar,
  { realm: named, timeZone, isComing, offsets }: ZoneAsked,
  code: CalendarCode,
): Told | Refused<'no-such-realm' | 'bad-zone' | 'overlap'> {
  const { zones, open } = calendar;
  const realm = named ?? OTHER_REALMS;
  if (named !== null && !code.hasRealms)
    return reject(
      'no-such-realm',
      'This world has no realms. Set its only zone with `bluemarble world calendar time-zone`.',
    );
  const unknown = named === null || isComing ? undefined : realmsRefusal(calendar, [named], code);
  if (unknown !== undefined) return unknown;
  if (offsets.length === 0 || offsets.some(({ fromMs }, at) => fromMs <= (offsets[at - 1]?.fromMs ?? -1)))
    return reject('bad-zone', "The call lacks the zone's offsets. Make it at a gateway, which fills them in.");
  if (zones.get(realm) === undefined && zones.count >= ZONES_MAX)
    return reject('bad-zone', `The calendar keeps the zones of ${ZONES_MAX - 1} realms at most.`);
  const local = open.all().filter(({ isLocal }) => isLocal);
  const spansOf = (entry: OpenEntry): string =>
    JSON.stringify(realmClocks(calendar, entry).map((clock) => spanOf(entry, clock)));
  const before = local.map(spansOf);
  zones.put({ realm, timeZone, offsets, stamp: nextStamp(calendar) });
  // Two local entries keep their order in any zone.
  const hasUtcEvents = open.all().some(({ isLocal, until }) => !isLocal && until !== null);
  for (const entry of hasUtcEvents ? local : []) {
    const overlap = overlapOf(calendar, entry, code);
    if (overlap !== undefined)
      return reject('overlap', `In that zone, ${entryName(entry)} overlaps: ${overlap}. End one of them first.`);
  }
  const moved = local.filter((entry, at) => spansOf(entry) !== before[at]);
  for (const { entry: number } of moved) {
    const entry = open.get(number);
    if (entry !== undefined) review(calendar, entry);
  }
  const whose = !code.hasRealms ? 'The world' : (named ?? 'Each realm without a zone of its own');
  const shifts = moved.length === 1 ? '1 entry in local time moves' : `${moved.length} entries in local time move`;
  return {
    sentences: [`${whose} goes by the time in ${timeZone}.`, ...(moved.length > 0 ? [`${shifts} with it.`] : [])],
  };
}
