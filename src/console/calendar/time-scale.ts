// Places days and the spans of entries on the calendar's time line. Places are shares of its width, from 0 to 1. Pure.
import type { ListedEntry } from '../../wire/settings/calendar-calls.ts';
import { count, joined } from '../kit/words.ts';

/** More labels would touch each other on a phone. */
const TICKS_MAX = 7;
/** An entry in many time zones gets one bar for all. */
const LANES_MAX = 4;
const NAMED_REALMS_MAX = 3;

export interface Scale {
  readonly fromMs: number;
  readonly toMs: number;
  readonly now: number;
  readonly ticks: readonly { readonly share: number; readonly label: string }[];
}

export interface Bar {
  readonly from: number;
  readonly to: number;
  /** Names its realms. */
  readonly label: string;
}

/** The line begins with today, in the browser's zone. Days differ in length, so it counts them by the calendar. */
export function scaleOf(nowMs: number, days: number): Scale {
  const today = new Date(nowMs);
  const dayAt = (day: number): Date => new Date(today.getFullYear(), today.getMonth(), today.getDate() + day);
  const [fromMs, toMs] = [dayAt(0).getTime(), dayAt(days).getTime()];
  const shareOf = (atMs: number): number => (atMs - fromMs) / (toMs - fromMs);
  const step = days <= TICKS_MAX ? 1 : 7 * Math.ceil(days / 7 / TICKS_MAX);
  const words: Intl.DateTimeFormatOptions =
    step === 1 ? { weekday: 'short', day: 'numeric' } : { day: 'numeric', month: 'short' };
  const ticks = Array.from({ length: Math.round(days / step) }, (_, at) => dayAt(at * step)).map((day) => ({
    share: shareOf(day.getTime()),
    label: day.toLocaleDateString('en-GB', words),
  }));
  return { fromMs, toMs, now: shareOf(nowMs), ticks };
}

/** Returns a bar for each span that touches the line. */
export function barsOf(spans: ListedEntry['spans'], { fromMs, toMs }: Scale): readonly Bar[] {
  const shareOf = (atMs: number): number => Math.min(Math.max((atMs - fromMs) / (toMs - fromMs), 0), 1);
  const bars = spans
    .map((span) => ({ from: shareOf(span.fromMs), to: shareOf(span.untilMs ?? Infinity), realms: span.realms }))
    .filter(({ from, to }) => from < 1 && to > 0);
  const whole = {
    from: Math.min(...bars.map(({ from }) => from)),
    to: Math.max(...bars.map(({ to }) => to)),
    realms: bars.flatMap(({ realms }) => realms),
  };
  return (bars.length > LANES_MAX ? [whole] : bars).map(({ realms, ...bar }) => ({
    ...bar,
    label:
      realms.length > NAMED_REALMS_MAX ? `${realms[0]} and ${count(realms.length - 1, 'other realm')}` : joined(realms),
  }));
}
