// Reads the cause of a plan of `world undo` back from its text, and finds the plans that would take the same gains.
//
// Gateways ask before a second person approves a plan (`waiting-guard.ts`), and `bluemarble world undo` asks before it
// saves one. Pure.
import type { Plan } from '../../system/undo.ts';
import type { Cause } from '../../system/taint/taint.ts';

export const ENTRY: RegExp = /^([^\s/]+)\/(\d{1,15})(?:-(\d{1,15}))?$/;
/** They are named one by one: for more there is a time. */
const ENTRIES_MAX = 100_000;
const TIME = /^(\d{4})-(\d\d)-(\d\d) (\d\d):(\d\d):(\d\d)$/;
/** Counted from 1 March of the year 0. */
const DAYS_BEFORE_1970 = 719_468;
const DEDUCTED = /, after (\d+) approved plans?$/;
const DESCRIBED = new RegExp(
  [
    /^(?:(?<call>[^.\s]+(?:\.[^.\s]+?){1,2}),? )?/,
    /(?:new items "(?<item>.*)",? )?/,
    /(?:\d+ entries (?:\((?<entries>\S+)\) )?)?/,
    /(?:until|from (?<from>\S+ \S+) to) (?<to>\S+ [\d:]+)/,
    /(?:, (?<rightful>\d+) (?:gold|of it) is rightful)?(?<once>, the first time is rightful)?/,
  ]
    .map(({ source }) => source)
    .join(''),
);

/** Returns the other plans whose causes share lines of the audit log with this one's. */
export function rivalsOf(draft: Plan, all: readonly Plan[]): readonly Plan[] {
  const cause = causeDescribed(draft.cause);
  return all.filter(
    ({ plan, cause: text }) => plan !== draft.plan && sharedBy(cause, causeDescribed(text)) !== undefined,
  );
}

/** Returns how many approved plans were deducted from a plan when it was saved. */
export function deductedFrom({ cause }: Plan): number {
  return Number(DEDUCTED.exec(cause)?.[1] ?? 0);
}

/** Whether an operator wrote the cause by hand, so that nobody can tell which lines it means. */
export function isHandWritten({ cause }: Plan): boolean {
  return !DESCRIBED.test(cause);
}

/**
 * Reads a cause back from `describeCause`, which is all that a plan keeps of it. The result covers at least the same lines.
 * Times are whole seconds. A text that staff wrote by hand may mean any line.
 */
export function causeDescribed(text: string): Cause {
  const { call, item, entries, from, to, rightful = 0, once } = DESCRIBED.exec(text)?.groups ?? {};
  const [fromMs, toMs] = [from, to].map(timeDescribed);
  const places = entries === undefined ? undefined : entriesIn(entries);
  return {
    fromMs: fromMs ?? 0,
    toMs: toMs === undefined ? Infinity : toMs + 999,
    call,
    item,
    entries: typeof places === 'string' ? undefined : places,
    rightful: Number(rightful),
    isOnceRight: once !== undefined,
  };
}

/** Returns the Unix ms of `2026-01-03 10:00:00` in UTC. Services have no `Date`. */
function timeDescribed(text: string | undefined): number | undefined {
  const found = TIME.exec(text ?? '');
  if (found === null) return undefined;
  const [year = 0, month = 0, day = 0, hours = 0, minutes = 0, seconds = 0] = found.slice(1).map(Number);
  // Years that begin in March have their leap day at the end.
  const years = month <= 2 ? year - 1 : year;
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400);
  const days = 365 * years + leapDays + Math.floor((153 * ((month + 9) % 12) + 2) / 5) + day - 1 - DAYS_BEFORE_1970;
  return (((days * 24 + hours) * 60 + minutes) * 60 + seconds) * 1_000;
}

/** Returns the entries of `economy/5120,economy/5130-5140`, or a sentence that says what is wrong. */
export function entriesIn(text: string): ReadonlySet<string> | string {
  const places = new Set<string>();
  for (const part of text.split(',')) {
    const [, log, first, last = first] = ENTRY.exec(part.trim()) ?? [];
    if (log === undefined || Number(last) < Number(first))
      return `"${part.trim()}" is no entry: write economy/5120 or economy/5130-5140, as the audit log names them.`;
    if (Number(last) - Number(first) + places.size >= ENTRIES_MAX)
      return `These are more than ${ENTRIES_MAX} entries: name the call and its time instead.`;
    for (let place = Number(first); place <= Number(last); place++) places.add(`${log}/${place}`);
  }
  return places;
}

/** Returns the lines that both causes have; `undefined` if there can't be any. */
export function sharedBy(one: Cause, other: Cause): Cause | undefined {
  const shared = narrowed(one, other);
  const differs = (a?: string, b?: string): boolean => a !== undefined && b !== undefined && a !== b;
  if (differs(one.call, other.call) || differs(one.item, other.item)) return undefined;
  return shared.fromMs > shared.toMs || shared.entries?.size === 0 ? undefined : shared;
}

/** No first use counts as rightful here: that would deduct too little, since each cause has its own first use. */
export function narrowed(one: Cause, other: Cause): Cause {
  return {
    fromMs: Math.max(one.fromMs, other.fromMs),
    toMs: Math.min(one.toMs, other.toMs),
    call: one.call ?? other.call,
    item: one.item ?? other.item,
    entries: one.entries && other.entries ? one.entries.intersection(other.entries) : (one.entries ?? other.entries),
    rightful: Math.max(one.rightful, other.rightful),
  };
}
