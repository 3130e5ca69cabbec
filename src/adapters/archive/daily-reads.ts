// Reads the daily sums of an archive. Both databases run these steps, on one snapshot.
//
// No statement reads the table `moves`, so the cost grows with days and rules, and with the earners of one day.
import { dayOf } from '../../wire/accounts/attendance-calls.ts';
import type { DailySums, LogSums, PaymentSum, PlayerDay, RuleGold, SumsSpan } from '../../wire/staff/daily-sums.ts';
import type { Database, Steps } from './home-rows.ts';
import type { Row } from './rows.ts';

/** Each log names so many of its top earners. A player's gold may come from several logs. */
const CANDIDATES = 100;
const GOLD = ['made', 'destroyed', 'sent'].map((column) => `${total(column)} as ${column}`).join(', ');

export function* readSums(span: SumsSpan, database: Database): Steps<DailySums> {
  const { fromDay, toDay, earnersDay, hasPayments = false } = span;
  const summed = (column: string): string =>
    `coalesce((select ${column} from summed_days where log = places.log order by place desc limit 1), 0)`;
  const places = yield [
    `select log, place as entered, ${summed('place')} as place, ${summed(database.ms('at'))} as at from places`,
  ];
  const sums = 'from gold_days where log in (select log from places) and day';
  const before = byLog(yield [`select log, call, ${GOLD} ${sums} < $1 group by log, call`, fromDay]);
  const days = byLog(
    yield [`select log, day, call, ${GOLD} ${sums} between $1 and $2 group by log, day, call`, fromDay, toDay],
  );
  const firstDay = 'select max(day) from summed_days where log = gaps.log and first_place <= gaps.after_place';
  const gaps = byLog(yield [`select log, (${firstDay}) as first_day, ${database.ms('at')} as at from gaps`]);
  const logs = places.map(({ log }) => String(log));
  const earners = byLog(earnersDay === undefined ? [] : yield* readEarners(logs, earnersDay));
  const payments = byLog(hasPayments ? yield* readPayments(span) : []);
  return {
    logs: places.map((row): LogSums => {
      const log = String(row['log']);
      return {
        log,
        place: Number(row['place']),
        atMs: Number(row['at']),
        isBehind: Number(row['place']) < Number(row['entered']),
        before: before(log).map(ruleOf),
        days: days(log).map((each) => ({ day: Number(each['day']), ...ruleOf(each) })),
        gaps: gaps(log).map(({ first_day, at }) => ({ fromDay: Number(first_day ?? 0), toDay: dayOf(Number(at)) })),
        earners: earners(log).map(({ player, gold }) => ({ player: Number(player), gold: Number(gold) })),
        payments: payments(log).map(paymentOf),
      };
    }),
    playerDays: (yield ['select * from player_days order by day']).map(playerDayOf),
  };
}

/** Returns each log's gold for everybody who is among the top earners of any log. */
function* readEarners(logs: readonly string[], day: number): Steps<readonly Row[]> {
  const players = new Set<number>();
  const top = `select player from earnings where log = $1 and day = $2 order by gold desc, player limit ${CANDIDATES}`;
  for (const log of logs) for (const { player } of yield [top, log, day]) players.add(Number(player));
  if (players.size === 0) return [];
  const rows = `from earnings where log in (select log from places) and day = $1 and player in (${[...players].join()})`;
  return yield [`select log, player, cast(gold as double precision) as gold ${rows}`, day];
}

/** A refund counts on its own day. */
function* readPayments({ fromDay, toDay }: SumsSpan): Steps<readonly Row[]> {
  const kind = 'currency, store, product, sandbox';
  const grouped = (day: string, sums: string): string =>
    `select log, ${day} as day, ${kind}, ${sums} from payments where ${day} between $1 and $2 group by log, ${day}, ${kind}`;
  const paid = grouped('day', `count(*) as orders, ${total('amount')} as paid, 0 as refunds, 0 as refunded`);
  const refunded = grouped('refund_day', `0, 0, count(*), ${total('refunded')}`);
  return yield [`${paid} union all ${refunded}`, fromDay, toDay];
}

/** A driver refuses an integer beyond 2^53, and an exploit can make that much gold. */
function total(column: string): string {
  return `sum(cast(${column} as double precision))`;
}

function byLog(rows: readonly Row[]): (log: string) => readonly Row[] {
  const groups = Map.groupBy(rows, ({ log }) => log);
  return (log) => groups.get(log) ?? [];
}

function ruleOf({ call, made, destroyed, sent }: Row): RuleGold {
  return { call: String(call), made: Number(made), destroyed: Number(destroyed), sent: Number(sent) };
}

function paymentOf({ day, currency, store, product, sandbox, orders, paid, refunds, refunded }: Row): PaymentSum {
  return {
    day: Number(day),
    currency: String(currency),
    store: String(store),
    product: String(product),
    isSandbox: Number(sandbox) === 1,
    orders: Number(orders),
    paid: Number(paid),
    refunds: Number(refunds),
    refunded: Number(refunded),
  };
}

function playerDayOf(row: Row): PlayerDay {
  const known = (column: string): number | null => (row[column] === null ? null : Number(row[column]));
  return {
    day: Number(row['day']),
    players: Number(row['players']),
    newPlayers: known('new_players'),
    highest: Number(row['highest']),
    back1: known('back_1'),
    back7: known('back_7'),
    back30: known('back_30'),
  };
}
