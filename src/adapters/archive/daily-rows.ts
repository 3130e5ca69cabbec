// Describes the tables of daily sums, and turns audit lines into their rows. It's pure.
//
// `daily-writes.ts` enters the rows. These tables need no new version of the archive, so nodes of the previous release
// can go on writing to it during an upgrade.
import { dayOf } from '../../wire/accounts/attendance-calls.ts';
import { isBagNumber } from '../../wire/economy/bags.ts';
import type { AuditLine, Fact } from '../../wire/staff/audit-log.ts';
import { TREASURY_CALLS } from '../../wire/staff/daily-sums.ts';
import type { Row } from './rows.ts';
import { creationOf, type Dialect, type Table } from './tables.ts';

export const GOLD_DAYS: Table = {
  name: 'gold_days',
  key: { day: 'number', call: 'text' },
  columns: { made: 'number', destroyed: 'number', sent: 'number' },
  entered: 'added',
};

export const EARNINGS: Table = {
  name: 'earnings',
  key: { day: 'number', player: 'number' },
  columns: { gold: 'number' },
  entered: 'added',
};

/** Says where each day begins in a log, and how far the sums have come. */
export const SUMMED_DAYS: Table = {
  name: 'summed_days',
  key: { day: 'number' },
  columns: { first_place: 'number', place: 'number', at: 'time' },
  entered: 'put',
};

/** Has each paid order of the stock feature `purchases`, without its player. */
export const PAYMENTS: Table = {
  name: 'payments',
  key: { id: 'number' },
  columns: {
    day: 'number',
    currency: 'text',
    store: 'text',
    product: 'text',
    sandbox: 'number',
    amount: 'number',
    refund_day: 'number',
    refunded: 'number',
  },
  entered: 'put',
};

/** No audit line has these counts, so a rebuild keeps them. */
export const PLAYER_DAYS: Table = {
  name: 'player_days',
  key: { day: 'number' },
  columns: {
    players: 'number',
    new_players: 'number',
    highest: 'number',
    back_1: 'number',
    back_7: 'number',
    back_30: 'number',
  },
  entered: 'put',
};

/** A rebuild empties these tables. */
export const SUM_TABLES: readonly Table[] = [GOLD_DAYS, EARNINGS, SUMMED_DAYS, PAYMENTS];

const ORDERS = 'purchases.orders';
/** A longer name would not fit an index of PostgreSQL. No call, store or product has one. */
const NAME_MAX = 256;

/** Returns the statements that add the tables. They change nothing in an archive that has them. */
export function dailyCreations(dialect: Dialect): readonly string[] {
  return [
    ...[...SUM_TABLES, PLAYER_DAYS].map((table) => creationOf(table, dialect)),
    'create index if not exists payments_by_day on payments (day)',
    'create index if not exists payments_by_refund_day on payments (refund_day) where refund_day is not null',
  ];
}

export interface GoldRows {
  readonly rules: readonly Row[];
  readonly earnings: readonly Row[];
}

/** Adds up the gold that these lines move from and to the mint. */
export function goldRowsOf(lines: readonly AuditLine[]): GoldRows {
  const rules = new Map<string, { day: number; call: string; made: number; destroyed: number; sent: number }>();
  const earnings = new Map<string, { day: number; player: number; gold: number }>();
  for (const line of lines) {
    const day = dayOf(line.atMs);
    for (const [part, move] of line.moves.entries()) {
      if (!('gold' in move) || (move.from === 0) === (move.to === 0)) continue;
      const { call } = line.shares?.find(({ upTo }) => part < upTo) ?? line;
      const { from, to: player, gold, isLocked } = move;
      const sums = rules.get(`${day} ${call}`) ?? { day, call: nameOf(call), made: 0, destroyed: 0, sent: 0 };
      rules.set(`${day} ${call}`, sums);
      sums[from === 0 ? 'made' : isLocked ? 'sent' : 'destroyed'] += gold;
      if (from !== 0 || isBagNumber(player) || TREASURY_CALLS.includes(call)) continue;
      const key = `${day} ${player}`;
      earnings.set(key, { day, player, gold: gold + (earnings.get(key)?.gold ?? 0) });
    }
  }
  return { rules: [...rules.values()], earnings: [...earnings.values()] };
}

/** Returns the last row of each paid order that these lines change. A paid order keeps its row for ever. */
export function paymentRowsOf(lines: readonly AuditLine[]): readonly Row[] {
  const payments = new Map<Fact['key'], Row>();
  for (const { facts = [] } of lines) {
    for (const fact of facts) {
      const row = fact.of === ORDERS ? paymentOf(fact) : undefined;
      if (row !== undefined) payments.set(fact.key, row);
    }
  }
  return [...payments.values()];
}

/** A studio's own table may have the same name, and any columns. */
function paymentOf({ key: id, row }: Fact): Row | undefined {
  const { paidAtMs, refundedAtMs, amount, refundedAmount, currency, store, product, isSandbox } = row ?? {};
  if (!isWhole(id) || !isWhole(paidAtMs) || store === undefined || product === undefined) return undefined;
  const isRefunded = isWhole(refundedAtMs);
  return {
    id,
    day: dayOf(paidAtMs),
    // Some stores name no price. Their orders still count.
    currency: isWhole(amount) && /^[a-z]{3}$/i.test(String(currency)) ? String(currency).toUpperCase() : '',
    store: nameOf(String(store)),
    product: nameOf(String(product)),
    sandbox: isSandbox === 0 || isSandbox === 'false' ? 0 : 1,
    amount: isWhole(amount) ? amount : 0,
    refund_day: isRefunded ? dayOf(refundedAtMs) : null,
    refunded: isRefunded && isWhole(refundedAmount) ? refundedAmount : 0,
  };
}

function isWhole(value: unknown): value is number {
  return Number.isSafeInteger(value);
}

function nameOf(text: string): string {
  return text.slice(0, NAME_MAX).replaceAll('\0', '\uFFFD').toWellFormed();
}
