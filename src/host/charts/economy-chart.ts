// Turns the daily sums of all logs into the economy's chart. It's pure.
//
// `chart-reader.ts` calls it. Invariant: without gaps, today's supply is the `goldMinted` of `holdings.audit`.
import type { EconomyChart, GoldDay, RuleFlow, Suspicion } from '../../wire/staff/charts.ts';
import { type Earner, type LogSums, type RuleGold, TREASURY_CALLS } from '../../wire/staff/daily-sums.ts';

/** A day is compared with so many days before it, so the sums must begin that much earlier than the chart. */
export const USUAL_DAYS = 7;
/** A younger economy has no usual day. */
const USUAL_DAYS_MIN = 3;
/** A suspicious rule makes this many times its usual gold, and a surplus of this share of the world's usual day. */
const SUSPICIOUS_TIMES = 5;
const SUSPICIOUS_SHARE = 0.25;
export const EARNERS_SHOWN = 20;

export interface EconomyOptions {
  readonly fromDay: number;
  readonly toDay: number;
  /** The stock guilds keep their gold in the world. A studio's own calls of those names don't. */
  readonly hasTreasuries: boolean;
  /** All gold that the ledger has now. After a gap, the supply is counted back from it. */
  readonly ledgerGold?: number | undefined;
}

type Flow = { made: number; destroyed: number };

export function economyOf(logs: readonly LogSums[], options: EconomyOptions): Pick<EconomyChart, 'days' | 'rules'> {
  const { fromDay, toDay, hasTreasuries } = options;
  const counts = ({ call }: RuleGold): boolean => !hasTreasuries || !TREASURY_CALLS.includes(call);
  const rows = logs.flatMap(({ days }) => days).filter(counts);
  const byDay = new Map(
    Array.from(
      Map.groupBy(rows, ({ day }) => day),
      ([day, each]) => [day, flowsOf(each)],
    ),
  );
  const earlier = [...logs.flatMap(({ before }) => before).filter(counts), ...rows.filter(({ day }) => day < fromDay)];
  const gaps = logs.flatMap((log) => log.gaps);
  let supply = earlier.reduce((sum, { made, destroyed, sent }) => sum + made - destroyed - sent, 0);
  const days = daysFrom(fromDay, toDay).map((day) => {
    const { made, destroyed } = totalOf(byDay.get(day)?.values() ?? []);
    supply += made - destroyed;
    return { day, made, destroyed, supply, hasGap: gaps.some((gap) => gap.fromDay <= day && day <= gap.toDay) };
  });
  return {
    days: gaps.length === 0 ? days : withSupplyAroundGaps(days, gaps, options.ledgerGold),
    rules: rulesOf(byDay, options),
  };
}

export function daysFrom(fromDay: number, toDay: number): readonly number[] {
  return Array.from({ length: toDay - fromDay + 1 }, (_, later) => fromDay + later);
}

export function earnersOf(logs: readonly LogSums[]): readonly Earner[] {
  const earners = logs.flatMap((log) => log.earners);
  return Array.from(
    Map.groupBy(earners, ({ player }) => player),
    ([player, each]) => ({ player, gold: each.reduce((sum, { gold }) => sum + gold, 0) }),
  )
    .toSorted((one, other) => other.gold - one.gold || one.player - other.player)
    .slice(0, EARNERS_SHOWN);
}

/**
 * Adds up one day by rule. In the older protocol between shards, an arrival looks like new gold. So each departure
 * cancels an arrival: of its own rule if there is one, and otherwise of the gold that names no rule.
 */
function flowsOf(rows: readonly RuleGold[]): ReadonlyMap<string, Flow> {
  const flows = new Map<string, Flow>();
  const add = (call: string, made: number, destroyed: number): void => {
    const known = flows.get(call) ?? { made: 0, destroyed: 0 };
    flows.set(call, { made: known.made + made, destroyed: known.destroyed + destroyed });
  };
  for (const { call, made, destroyed, sent } of rows) add(call, made - sent, destroyed);
  for (const [call, flow] of flows) {
    if (flow.made >= 0 || call === '') continue;
    add('', flow.made, 0);
    flow.made = 0;
  }
  return new Map([...flows].filter(([, { made, destroyed }]) => made !== 0 || destroyed !== 0));
}

function totalOf(flows: Iterable<Flow>): Flow {
  const total = { made: 0, destroyed: 0 };
  for (const { made, destroyed } of flows)
    [total.made, total.destroyed] = [total.made + made, total.destroyed + destroyed];
  return total;
}

/** The sums know the supply before the first gap, and the ledger knows it after the last one. */
function withSupplyAroundGaps(
  days: readonly (GoldDay & { readonly supply: number })[],
  gaps: LogSums['gaps'],
  ledgerGold: number | undefined,
): readonly GoldDay[] {
  const first = gaps.reduce((day, { fromDay }) => Math.min(day, fromDay), Infinity);
  const last = gaps.reduce((day, { toDay }) => Math.max(day, toDay), 0);
  const missing = ledgerGold === undefined ? undefined : ledgerGold - (days.at(-1)?.supply ?? 0);
  return days.map((each) => {
    if (each.day < first) return each;
    return { ...each, supply: each.day < last || missing === undefined ? null : each.supply + missing };
  });
}

function rulesOf(byDay: ReadonlyMap<number, ReadonlyMap<string, Flow>>, span: EconomyOptions): readonly RuleFlow[] {
  const shown = daysFrom(span.fromDay, span.toDay);
  const madeInAll = new Map(Array.from(byDay, ([day, flows]) => [day, totalOf(flows.values()).made]));
  const names = new Set(shown.flatMap((day) => [...(byDay.get(day)?.keys() ?? [])]));
  return Array.from(names, (rule): RuleFlow => {
    const days = shown.flatMap((day) => {
      const flow = byDay.get(day)?.get(rule);
      return flow === undefined ? [] : [{ day, ...flow }];
    });
    const madeOn = (day: number): number => byDay.get(day)?.get(rule)?.made ?? 0;
    const suspicion = days
      .toReversed()
      .values()
      .map(({ day }) => suspicionOn(day, madeOn, madeInAll))
      .find((found) => found !== undefined);
    return { rule, ...totalOf(days), days, suspicion };
  }).toSorted((one, other) => other.made + other.destroyed - one.made - one.destroyed);
}

function suspicionOn(
  day: number,
  madeOn: (day: number) => number,
  madeInAll: ReadonlyMap<number, number>,
): Suspicion | undefined {
  const before = daysFrom(day - USUAL_DAYS, day - 1).filter((each) => madeInAll.has(each));
  if (before.length < USUAL_DAYS_MIN) return undefined;
  const [made, usual] = [madeOn(day), medianOf(before.map(madeOn))];
  if (made <= SUSPICIOUS_TIMES * usual) return undefined;
  const usualInAll = medianOf(before.map((each) => madeInAll.get(each) ?? 0));
  return made - usual >= SUSPICIOUS_SHARE * usualInAll ? { day, made, usual } : undefined;
}

function medianOf(values: readonly number[]): number {
  return values.toSorted((one, other) => one - other)[Math.floor(values.length / 2)] ?? 0;
}
