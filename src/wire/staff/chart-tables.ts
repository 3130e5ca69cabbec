// Turns charts into tables of plain values, and words their advice. It's pure.
//
// The terminal, the console's tables and its downloads all show these, so they never differ.
import { grouped } from '../../base/grouped.ts';
import { DAY_MS } from '../accounts/attendance-calls.ts';
import { decimalsOf } from '../economy/currencies.ts';
import type {
  CallsChart,
  CohortDay,
  EconomyChart,
  PlayersChart,
  RuleFlow,
  Sales,
  Suspicion,
  TroubledRule,
} from './charts.ts';
import { causeWords } from './move-causes.ts';

/** `null` is unknown. */
export type ChartCell = string | number | null;

export interface ChartColumn {
  readonly title: string;
  /** Only a column of numbers has it. */
  readonly decimals?: number;
}

export interface ChartTable {
  readonly title: string;
  readonly columns: readonly ChartColumn[];
  readonly rows: readonly (readonly ChartCell[])[];
}

const texts = (...titles: readonly string[]): ChartColumn[] => titles.map((title) => ({ title }));
const numbers = (decimals: number, ...titles: readonly string[]): ChartColumn[] =>
  titles.map((title) => ({ title, decimals }));

/** `2027-01-09` */
export function dayText(day: number): string {
  return momentText(day * DAY_MS).slice(0, 10);
}

export function cellText(cell: ChartCell, { decimals }: Pick<ChartColumn, 'decimals'>): string {
  if (typeof cell !== 'number' || decimals === undefined) return String(cell ?? '-');
  const [whole, fraction] = Math.abs(cell).toFixed(decimals).split('.');
  return `${cell < 0 ? '-' : ''}${grouped(Number(whole))}${fraction === undefined ? '' : `.${fraction}`}`;
}

export function ruleText(rule: string): string {
  const words = causeWords(rule);
  return rule === ''
    ? '(other events)'
    : rule === 'time'
      ? '(other timers)'
      : words === undefined
        ? rule
        : `${rule} (${words})`;
}

export function goldByDay({ days }: EconomyChart): ChartTable {
  return {
    title: 'Gold by day',
    columns: [...texts('Day'), ...numbers(0, 'Made', 'Destroyed', 'Supply'), ...texts('Gap')],
    rows: days.map((each) => [dayText(each.day), each.made, each.destroyed, each.supply, each.hasGap ? 'yes' : '']),
  };
}

export function goldByRule({ rules }: EconomyChart): ChartTable {
  return {
    title: 'Gold by rule',
    columns: [...texts('Rule'), ...numbers(0, 'Made', 'Destroyed', 'Net')],
    rows: rules.map(({ rule, made, destroyed }) => [ruleText(rule), made, destroyed, made - destroyed]),
  };
}

export function goldByRuleAndDay(rules: readonly RuleFlow[]): ChartTable {
  return {
    title: 'Gold by rule and day',
    columns: [...texts('Day', 'Rule'), ...numbers(0, 'Made', 'Destroyed')],
    rows: rules.flatMap(({ rule, days }) =>
      days.map(({ day, made, destroyed }) => [dayText(day), ruleText(rule), made, destroyed]),
    ),
  };
}

export function topEarners({ earners, names, toDay }: EconomyChart): ChartTable {
  return {
    title: `Top earners on ${dayText(earners?.day ?? toDay)}`,
    columns: [...texts('Player', 'Name'), ...numbers(0, 'Gold')],
    rows: (earners?.players ?? []).map(({ player, gold }) => [player, names[player] ?? '', gold]),
  };
}

export function suspicionText(rule: string, { day, made, usual }: Suspicion): string {
  return `${ruleText(rule)} made ${grouped(made)} gold on ${dayText(day)}. It usually makes ${grouped(usual)} a day.`;
}

/** No chart knows this amount. Without it, a plan would take all that the rule paid. */
const RIGHTFUL = 'GOLD';
export const UNDO_HINT: string = `Replace ${RIGHTFUL} with what each call should have paid.`;

/** Returns `undefined` for gold that names no single rule. The command only makes a plan. */
export function undoCommandOf(rule: string, { day }: Suspicion, today: number): string | undefined {
  if (!/^[\w-]+\.[\w.-]+$/.test(rule)) return undefined;
  const to = day < today ? ` --to ${dayText(day + 1)}` : '';
  return `npx bluemarble world undo ${rule} --from ${dayText(day)}${to} --rightful ${RIGHTFUL}`;
}

/** Returns the percentage of a day's new players who came back. */
export function retentionOf(cohort: CohortDay, later: 'day1' | 'day7' | 'day30'): number | null {
  const [back, fresh] = [cohort[later], cohort.newPlayers];
  return back === null || fresh === null || fresh === 0 ? null : Math.round((1_000 * back) / fresh) / 10;
}

export function playersByDay({ days }: PlayersChart): ChartTable {
  return {
    title: 'Players by day',
    columns: [...texts('Day'), ...numbers(0, 'Players', 'New'), ...numbers(1, 'Day 1 %', 'Day 7 %', 'Day 30 %')],
    rows: days.map((each) => {
      const retention = (['day1', 'day7', 'day30'] as const).map((later) => retentionOf(each, later));
      return [dayText(each.day), each.players, each.newPlayers, ...retention];
    }),
  };
}

/** Lists each currency with its sales, the one with most orders first. Nothing adds two currencies. */
export function byCurrency(sales: readonly Sales[]): readonly (readonly [string, readonly Sales[]])[] {
  const currencies = [...new Set(sales.map(({ currency }) => currency))];
  return currencies
    .map((currency) => [currency, sales.filter((each) => each.currency === currency)] as const)
    .toSorted(([, one], [, other]) => totalOf(other).orders - totalOf(one).orders);
}

/** `sales` must have one currency. Amounts become whole units, such as dollars. */
export function totalOf(sales: readonly Sales[]): Record<'orders' | 'paid' | 'refunds' | 'refunded' | 'net', number> {
  const unit = 10 ** decimalsOf(sales[0]?.currency ?? '');
  const sum = (column: 'orders' | 'paid' | 'refunds' | 'refunded'): number =>
    sales.reduce((all, each) => all + each[column], 0);
  const [paid, refunded] = [sum('paid'), sum('refunded')];
  const counts = { orders: sum('orders'), refunds: sum('refunds') };
  return { ...counts, paid: paid / unit, refunded: refunded / unit, net: (paid - refunded) / unit };
}

const SALE_TITLES = { day: 'Day', store: 'Store', product: 'Product' } as const;

/** `sales` must have this one currency. */
export function revenueBy(
  keys: readonly (keyof typeof SALE_TITLES)[],
  currency: string,
  sales: readonly Sales[],
): ChartTable {
  const groups = new Map<string, { readonly head: readonly string[]; readonly rows: Sales[] }>();
  for (const sale of sales) {
    const head = keys.map((key) => (key === 'day' ? dayText(sale.day) : sale[key]));
    const group = groups.get(JSON.stringify(head)) ?? { head, rows: [] };
    groups.set(JSON.stringify(head), group);
    group.rows.push(sale);
  }
  const totals = Array.from(groups.values(), ({ head, rows }) => ({ head, ...totalOf(rows) }));
  const amounts = currency === '' ? [] : ['Paid', 'Refunded', 'Net'].map((title) => `${title} ${currency}`);
  return {
    title: `${currency === '' ? 'Orders without a price' : `Revenue in ${currency}`} by ${keys.join(' and ')}`,
    columns: [
      ...texts(...keys.map((key) => SALE_TITLES[key])),
      ...numbers(0, 'Orders', 'Refunds'),
      ...numbers(decimalsOf(currency), ...amounts),
    ],
    rows: (keys[0] === 'day' ? totals : totals.toSorted((one, other) => other.net - one.net)).map((each) => {
      const { head, orders, refunds, paid, refunded, net } = each;
      return [...head, orders, refunds, ...(currency === '' ? [] : [paid, refunded, net])];
    }),
  };
}

export function troubleByRule({ rules }: CallsChart): ChartTable {
  return {
    title: 'Errors and slow calls',
    columns: [...texts('Rule', 'Kind'), ...numbers(0, 'Times', 'Players', 'Longest ms'), ...texts('Last (UTC)')],
    rows: rules.map(({ rule, kind, count, players, longestMs = null, lastAtMs }) => {
      return [rule, kind, count, players, longestMs, momentText(lastAtMs)];
    }),
  };
}

export function incidentsOf({ rule, kind, latest }: TroubledRule, { names }: CallsChart): ChartTable {
  const isSlow = kind === 'slow';
  return {
    title: `${isSlow ? 'Slow calls' : 'Errors'} of ${rule}`,
    columns: [...texts('Time (UTC)', 'Player', 'Name'), ...(isSlow ? numbers(0, 'Took ms') : []), ...texts('Replay')],
    rows: latest.map(({ atMs, player, replay, tookMs = null }) => {
      const command = replay === undefined ? null : replayCommandOf(replay);
      return [
        momentText(atMs),
        player === 0 ? null : player,
        names[player] ?? '',
        ...(isSlow ? [tookMs] : []),
        command,
      ];
    }),
  };
}

export function replayCommandOf(name: string): string {
  return `npx bluemarble replay ${name}`;
}

function momentText(atMs: number): string {
  // oxlint-disable-next-line eslint/no-restricted-globals -- it reads no clock and no time zone
  return new Date(atMs).toISOString().slice(0, 19).replace('T', ' ');
}
