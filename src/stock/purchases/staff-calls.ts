// The calls of `purchases` for staff: find orders, ask a store again, forgive debts, and pay in the pretend store.
//
// None of them makes an order paid or refunded. They ask a store, or choose the player of an order that has none.
import { call, reject, t } from '../../authoring/index.ts';
import { firstWithin } from '../../base/reached-limits.ts';
import type { Column } from '../../wire/columns.ts';
import { RECEIPT_MAX } from '../../wire/economy/stores.ts';
import { forgiveDebt } from './deliveries.ts';
import type { Shop } from './purchase-options.ts';
import { amount, DAY_MS, dayColumns, type Desk, kind, type Order, shownToStaff, storeName } from './purchase-tables.ts';
import { assignOrder } from './store-answers.ts';
import { pretendedNews, receipt } from './store-effects.ts';
import { followList, question } from './store-questions.ts';

/** A list has a player's newest orders, up to this many. */
export const LISTED_ORDERS_MAX = 50;
/** A player who owes more kinds still pays them all. */
export const LISTED_DEBTS_MAX = 200;
export const LISTED_DAYS_MAX = 1_000;

const orderList = t.list(t.object(shownToStaff), LISTED_ORDERS_MAX);
export const debtList = t.list(amount, LISTED_DEBTS_MAX);
const day = t.object({ dayMs: t.int, store: storeName, currency: t.text(3), ...dayColumns });

type Reading = {
  readonly orders: Pick<Desk['orders'], 'by' | 'get' | 'countBy' | 'range'>;
  readonly debts: Pick<Desk['debts'], 'by'>;
  readonly days: Pick<Desk['days'], 'range'>;
};

/** Returns a player's newest orders, newest first. */
export function ordersOf(
  { orders }: Pick<Reading, 'orders'>,
  player: number,
  before: number | null = null,
): readonly Order[] {
  return orders
    .by('player', player)
    .filter(({ order }) => order < (before ?? Infinity))
    .toSorted((a, b) => b.order - a.order)
    .slice(0, LISTED_ORDERS_MAX);
}

export const staffQueries = {
  /** Finds an order by an ID of its store, or by its number here. */
  find: call({ takes: { id: t.text(1, RECEIPT_MAX).kept }, returns: orderList }, ({ orders }: Reading, { id }) => {
    const text = id.trim();
    const own = /^[1-9]\d{0,14}$/.test(text) ? orders.get(Number(text)) : undefined;
    return [...new Set([...orders.by('name', text), own ?? []].flat())].slice(0, LISTED_ORDERS_MAX);
  }),
  /** Lists a player's orders, newest first, and their debts. With `before`, it lists lower numbers. */
  of: call(
    { takes: { player: t.player, before: t.int.optional }, returns: { orders: orderList, debts: debtList } },
    (state: Reading, { player, before }) => ({
      orders: ordersOf(state, player, before),
      debts: state.debts.by('player', player).slice(0, LISTED_DEBTS_MAX),
    }),
  ),
  /** Lists the paid orders that have no player, oldest first. */
  unclaimed: call({ returns: orderList }, ({ orders }: Reading) => orders.by('waiting', 0, { max: LISTED_ORDERS_MAX })),
  /** Sums the real money of each day in UTC, for each store and currency. */
  revenue: call(
    { takes: { fromMs: t.int, toMs: t.int }, returns: t.list(day, LISTED_DAYS_MAX), role: 'staff' },
    ({ days }: Reading, { fromMs, toMs }) => {
      const found = days.range('dayMs', { from: fromMs - (fromMs % DAY_MS), below: toMs, max: LISTED_DAYS_MAX + 1 });
      return firstWithin(found, LISTED_DAYS_MAX, 'listed-rows', 'purchases.revenue');
    },
  ),
};

// oxlint-disable-next-line typescript/explicit-module-boundary-types -- callers take their types from the inferred one
export function staffCommands(shop: Shop, store: Column<string>) {
  return {
    /** Asks the store about an order again. `find` shows the answer a moment later. */
    check: call({ takes: { store, receipt }, role: 'support' }, (desk: Desk, key) =>
      question(desk, key, { buyer: null }),
    ),
    /** Works like `check`, and gives an order without a tag to `buyer`. `backup --lost-work --deliver` calls it. */
    recover: call({ takes: { store, receipt, buyer: t.int(1) } }, (desk: Desk, { buyer, ...key }) =>
      question(desk, key, { buyer }),
    ),
    /** Reads the stores' lists of changes again, from this time. */
    reread: call({ takes: { sinceMs: t.int }, role: 'lead' }, (desk: Desk, { sinceMs }) => {
      for (const name of shop.outlets.keys()) followList(desk, name, sinceMs);
    }),
    /** Gives an order a player, if it has none or a restore has taken their account back. */
    assign: call(
      { takes: { order: t.int, player: t.player }, refuses: ['no-such-order', 'has-player'], role: 'lead' },
      (desk: Desk, { order: key, player }) => {
        const order = desk.orders.get(key);
        if (order === undefined || order.standing === null) return reject('no-such-order');
        if (order.player === player) return undefined;
        if (order.given > 0 || (order.player !== null && order.reason !== 'not-open')) return reject('has-player');
        return void assignOrder({ ...desk, shop }, order, player);
      },
    ),
    /** Ends a player's debt of one kind. `gold` names gold. */
    forgive: call(
      { takes: { player: t.player, kind }, returns: { count: t.int }, refuses: ['no-debt'], role: 'lead' },
      (desk: Desk, key) => {
        const debt = desk.debts.get(key);
        if (debt === undefined) return reject('no-debt');
        forgiveDebt(desk, debt);
        return debt;
      },
    ),
    /** Makes the pretend store act. Only `dev` and `simulate` have orders there. */
    pretend: call(
      { takes: { order: t.int, news: pretendedNews }, refuses: ['no-such-order', 'not-pretend'] },
      ({ orders, pretendStore }: Desk, asked) => {
        const order = orders.get(asked.order);
        if (order === undefined) return reject('no-such-order');
        if (!order.isPretend)
          return reject('not-pretend', "the pretend store hasn't opened this order. A real world never pretends");
        return pretendStore.start(asked);
      },
    ),
  };
}
