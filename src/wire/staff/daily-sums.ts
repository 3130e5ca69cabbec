// The daily sums that an archive keeps for the charts, as one machine reports them.
//
// `adapters/archive` writes and reads them, and `host/charts` merges the answers of all machines. Each sum belongs to
// one log, so a reader can take each log from the machine that has most of it. A day counts from 1970, in UTC.

/** Says which days a reader wants, both included. */
export interface SumsSpan {
  readonly fromDay: number;
  readonly toDay: number;
  /** The day whose top earners are wanted. */
  readonly earnersDay?: number | undefined;
  readonly hasPayments?: boolean;
}

/** A question with this span only lets the sums catch up. */
export const NO_DAYS: SumsSpan = { fromDay: 0, toDay: -1 };

/** The gold that one rule has moved from and to the mint. */
export interface RuleGold {
  readonly call: string;
  readonly made: number;
  readonly destroyed: number;
  /** Gold that left for another shard by the older protocol. That shard counts its arrival as made. */
  readonly sent: number;
}

export interface Earner {
  readonly player: number;
  readonly gold: number;
}

/** The orders of one product that were paid or refunded on one day. Amounts are in the currency's smallest unit. */
export interface PaymentSum {
  readonly day: number;
  readonly currency: string;
  readonly store: string;
  readonly product: string;
  readonly isSandbox: boolean;
  readonly orders: number;
  readonly paid: number;
  readonly refunds: number;
  readonly refunded: number;
}

export interface LogSums {
  readonly log: string;
  /** The sums include the log's entries up to this position, and this time. */
  readonly place: number;
  readonly atMs: number;
  /** Later entries wait to be counted. */
  readonly isBehind: boolean;
  /** The totals of all days before the span. */
  readonly before: readonly RuleGold[];
  readonly days: readonly (RuleGold & { readonly day: number })[];
  /** These days lack entries. The list also has days outside of the span. */
  readonly gaps: readonly Pick<SumsSpan, 'fromDay' | 'toDay'>[];
  readonly earners: readonly Earner[];
  readonly payments: readonly PaymentSum[];
}

/** Counts the players of one day. It names nobody. */
export interface PlayerDay {
  readonly day: number;
  readonly players: number;
  /** It's `null` if the day before is unknown. */
  readonly newPlayers: number | null;
  /** The highest number that any player has had so far. Numbers rise, so it tells new players from earlier ones. */
  readonly highest: number;
  /** So many of the day's players were new 1, 7 and 30 days earlier. It's `null` if that day is unknown. */
  readonly back1: number | null;
  readonly back7: number | null;
  readonly back30: number | null;
}

export interface DailySums {
  readonly logs: readonly LogSums[];
  /** Has all counted days, the oldest first. */
  readonly playerDays: readonly PlayerDay[];
}

/** Guilds' gold moves under these calls. The audit log names their treasuries like the mint. */
export const TREASURY_CALLS: readonly string[] = ['guilds.deposit', 'guilds.withdraw'];
/** The archive keeps each day's earners for so many days. */
export const EARNERS_DAYS_KEPT = 90;
