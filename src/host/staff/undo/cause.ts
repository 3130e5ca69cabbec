// Parses the cause of an exploit as people type it: `quests.claim --from 10:00 --to 11:30 --rightful 50`.
//
// `cli/undo-command.ts` reads the options. A time without a date means its latest occurrence. Times are in UTC, as in
// the audit log. These functions are pure.
import { entriesIn, ENTRY } from '../../../services/outside/plan-causes.ts';
import type { Cause } from '../../../system/taint/taint.ts';
import { CLOCK, momentOf } from '../../core/past-time.ts';

const DAY_MS = 86_400_000;
/** A plan has 400 characters for its cause. */
const RANGES_CHARS_MAX = 120;

export interface CauseOptions {
  readonly call?: string | undefined;
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  readonly item?: string | undefined;
  /** `economy/5120,economy/5130-5140`. */
  readonly entries?: string | undefined;
  readonly rightful: number;
  readonly once: boolean;
}

/** Returns the cause, or a sentence that says what is wrong with it. */
export function causeOf(
  { call, from, to, item, entries, rightful, once }: CauseOptions,
  nowMs: number,
): Cause | string {
  if (call === undefined && item === undefined && entries === undefined)
    return 'Name the call that went wrong, as FEATURE.CALL, or use --item or --entries.';
  if (call !== undefined && !/^[^.\s]+(?:\.[^.\s]+){1,2}$/.test(call))
    return `"${call}" is no call and no plan: write feature.call, or the number of a plan.`;
  const [fromMs, toMs] = [
    from === undefined ? 0 : momentOf(from, nowMs),
    to === undefined ? nowMs : momentOf(to, nowMs),
  ];
  const strange = fromMs === undefined ? from : to;
  if (fromMs === undefined || toMs === undefined)
    return `"${strange}" is no time: write 10:00, 2026-01-03T10:00 or 2h ago, in UTC.`;
  if (from === undefined && entries === undefined)
    return 'Say with --from when it began. Trades before that time tell what things usually cost.';
  const midnightMs = nowMs - (nowMs % DAY_MS);
  // An end later today was read as yesterday's. The exploit is still going on, so the period ends now.
  const endsLaterToday = CLOCK.test(to ?? '') && toMs < midnightMs && midnightMs <= fromMs && fromMs <= nowMs;
  if (fromMs > toMs && !endsLaterToday)
    return `The time ends before it begins: from ${timeOf(fromMs)} to ${timeOf(toMs)}.`;
  const places = entries === undefined ? undefined : entriesIn(entries);
  if (typeof places === 'string') return places;
  return { fromMs, toMs: endsLaterToday ? nowMs : toMs, call, item, entries: places, rightful, isOnceRight: once };
}

/** Returns the text that describes the cause in a plan. */
export function describeCause(cause: Cause): string {
  const { call, item, entries, fromMs, toMs, rightful, isOnceRight, isOfStack = false } = cause;
  const what = [
    call,
    item === undefined ? undefined : `new items "${item}"`,
    entries === undefined ? undefined : `${entries.size} entries${rangesOf(entries)}`,
  ];
  const when = `${fromMs === 0 ? 'until' : `from ${timeOf(fromMs)} to`} ${timeOf(toMs)}`;
  const right = [
    ...(rightful === 0 ? [] : [`${rightful} ${isOfStack ? 'of it' : 'gold'} is rightful`]),
    ...(isOnceRight === true ? ['the first time is rightful'] : []),
  ];
  return `${what.filter((each) => each !== undefined).join(', ')} ${when}${right.map((each) => `, ${each}`).join('')}`;
}

/** Returns ` (economy/5120,economy/5130-5140)`, or nothing where a plan has no room for that. */
function rangesOf(entries: ReadonlySet<string>): string {
  const ranges: { readonly log: string; readonly first: number; last: number }[] = [];
  for (const entry of entries) {
    const [, log = '', place] = ENTRY.exec(entry) ?? [];
    const range = ranges.at(-1);
    if (range?.log === log && range.last + 1 === Number(place)) range.last += 1;
    else ranges.push({ log, first: Number(place), last: Number(place) });
  }
  const text = ranges.map(({ log, first, last }) => `${log}/${first}${last === first ? '' : `-${last}`}`).join(',');
  return text.length > RANGES_CHARS_MAX ? '' : ` (${text})`;
}

/** `2026-01-03 10:00:00` */
export function timeOf(ms: number): string {
  return new Date(ms).toISOString().slice(0, 19).replace('T', ' ');
}
