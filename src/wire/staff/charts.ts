// Describes the charts that staff read: the economy, players, revenue, and calls that threw or were slow.
//
// `host/charts` makes them, and both the console and `bluemarble world charts` show them. A day counts from 1970, in UTC.
import { type ObjectOf, t } from '../columns.ts';
import type { Earner, PaymentSum } from './daily-sums.ts';
import type { Incident, IncidentKind } from '../status/incidents.ts';

export const CHART_NAMES = ['economy', 'players', 'revenue', 'calls'] as const;
export type ChartName = (typeof CHART_NAMES)[number];

/** These stand for a look at the charts in the table of roles: without any player, and with players' numbers and names. */
export const CHARTS = '$charts';
export const CHART_PLAYERS = '$chart-players';

export const CHART_DAYS_MAX = 366;
export const CHART_DAYS_USUAL = 30;

export const chartQuestion = {
  chart: t.word(...CHART_NAMES),
  /** So many days, up to today. */
  days: t.int(1, CHART_DAYS_MAX).default(CHART_DAYS_USUAL),
  /** The day of the top earners. The default is today. */
  earnersDay: t.int(0, 1_000_000).optional,
  /** The chart of calls lists the incidents of this rule. */
  rule: t.text(256).optional,
};
export type ChartQuestion = ObjectOf<typeof chartQuestion>;

interface ChartBase {
  readonly fromDay: number;
  readonly toDay: number;
  /** Each says what the chart lacks, and what helps. */
  readonly notes: readonly string[];
  /** The figures are incomplete, and grow with the next question. */
  readonly isCounting: boolean;
  /** It's false while the sums are counting, and if a machine or the world didn't answer. */
  readonly isWhole: boolean;
}

export interface GoldDay {
  readonly day: number;
  readonly made: number;
  readonly destroyed: number;
  /** All gold at the end of the day. It's `null` if a gap or a missing shard hides it. */
  readonly supply: number | null;
  /** The audit log lacks entries of this day. */
  readonly hasGap: boolean;
}

/** A rule has made far more gold on one day than on the days before. */
export interface Suspicion {
  readonly day: number;
  readonly made: number;
  /** The median of the seven days before. */
  readonly usual: number;
}

export interface RuleFlow {
  /** The call or event. `time` stands for timers, and it's empty if the audit log names none. */
  readonly rule: string;
  readonly made: number;
  readonly destroyed: number;
  /** Has only the days on which the rule moved gold. */
  readonly days: readonly Pick<GoldDay, 'day' | 'made' | 'destroyed'>[];
  readonly suspicion?: Suspicion | undefined;
}

/** By player number. A player without a name, such as an erased one, is missing. */
export type PlayerNames = Readonly<Record<number, string>>;

export interface EconomyChart extends ChartBase {
  readonly chart: 'economy';
  readonly days: readonly GoldDay[];
  /** The rule that has moved most gold comes first. */
  readonly rules: readonly RuleFlow[];
  /** It's absent for a role that sees no players. */
  readonly earners?: { readonly day: number; readonly players: readonly Earner[] } | undefined;
  readonly names: PlayerNames;
}

export interface CohortDay {
  readonly day: number;
  /** Each count is `null` if it's unknown, or if its day hasn't ended. Only `players` and `newPlayers` include today. */
  readonly players: number | null;
  readonly newPlayers: number | null;
  /** So many of this day's new players came back exactly 1, 7 and 30 days later. */
  readonly day1: number | null;
  readonly day7: number | null;
  readonly day30: number | null;
}

export interface PlayersChart extends ChartBase {
  readonly chart: 'players';
  readonly days: readonly CohortDay[];
}

export type Sales = Omit<PaymentSum, 'isSandbox'>;

export interface RevenueChart extends ChartBase {
  readonly chart: 'revenue';
  /** Has a row for each day, currency, store and product. The currency is empty if the store named no price. */
  readonly sales: readonly Sales[];
}

export interface TroubledRule {
  readonly kind: IncidentKind;
  readonly rule: string;
  readonly count: number;
  readonly days: readonly { readonly day: number; readonly count: number }[];
  /** Counts the different players of `latest`. */
  readonly players: number;
  readonly lastAtMs: number;
  readonly longestMs?: number | undefined;
  /** A message may quote a player's row, so a role that sees no players gets none. */
  readonly error?: string | undefined;
  /** Only the rule that was asked for has any. The newest comes first. For a role that sees no players, each `player` is 0. */
  readonly latest: readonly Incident[];
}

export interface CallsChart extends ChartBase {
  readonly chart: 'calls';
  /** The latest comes first. */
  readonly rules: readonly TroubledRule[];
  readonly names: PlayerNames;
}

export type Chart = EconomyChart | PlayersChart | RevenueChart | CallsChart;
