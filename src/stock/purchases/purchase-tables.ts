// The tables of `purchases`, and the only function that changes an order.
//
// No table depends on the options, so a publish that changes those converts nothing.
// All shards share the orders, so a payment counts once. Debts live with their players, so collecting them needs no hub.
// Grants live there too, so no restore of one shard can part them from their goods.
import { lackedBy } from '../../authoring/homes/repaired-events.ts';
import { type ContextOf, event, eventTo, feature, type ObjectOf, push, t, table } from '../../authoring/index.ts';
import { KEY_BYTES } from '../../base/keyed-hash.ts';
import { QUANTITY_MAX } from '../../wire/economy/stores.ts';
import { KIND_MAX } from '../../world/ledger/ledger.ts';
import { buyerAsked } from './buyers.ts';
import { GIVEN_KINDS_MAX, PRODUCT_NAME_MAX, type Shop, STORE_NAME_MAX } from './purchase-options.ts';
import { address, currency, language, page, pretendStore, receipt, sku, storeId } from './store-effects.ts';
import { till } from './till.ts';

export const SECOND_MS = 1_000;
export const MINUTE_MS = 60_000;
export const HOUR_MS = 3_600_000;
export const DAY_MS = 86_400_000;
/** An order remembers this many of its numbered items, which a refund takes first. */
export const REMEMBERED_ITEMS_MAX = 64;

export const storeName = t.text(1, STORE_NAME_MAX).kept;
export const kind = t.text(1, KIND_MAX).kept;
export const amount = t.object({ kind, count: t.int });
/** It's empty if no product has the store's listing. */
const product = t.text(PRODUCT_NAME_MAX).kept;
const quantity = t.int(0, QUANTITY_MAX);

/** Players see these columns of their orders. */
export const shownToPlayer = {
  order: t.int,
  store: storeName,
  product,
  quantity,
  state: t.word('begun', 'paid', 'delivered', 'refunded', 'failed'),
  /** Says why an order waits, has failed or was refunded. */
  reason: t.slug(32).optional,
  /** Counts the smallest unit of `currency`. */
  amount: t.int.optional,
  currency: currency.optional,
  begunAtMs: t.int,
};
export const shownToStaff = {
  ...shownToPlayer,
  player: t.player.optional,
  id: storeId.optional,
  payment: storeId.optional,
  refundedAmount: t.int,
  isSandbox: t.flag,
  paidAtMs: t.int.optional,
  refundedAtMs: t.int.optional,
};
const orderColumns = {
  ...shownToStaff,
  order: t.id,
  player: t.player.optional.index,
  /** Only an order that began here has one. See `order-tags.ts`. */
  number: storeId.optional,
  /** Names the player's account, if the order began here. */
  owner: t.int.optional,
  receipt: receipt.optional.unexported,
  address: address.optional,
  language: language.optional,
  sku,
  /** Lists the goods for a quantity of 1. */
  goods: t.list(amount, GIVEN_KINDS_MAX),
  /** The store's answers say that the player should have the goods this many times. */
  wanted: quantity,
  /** The player has got them this many times. `deliveries.ts` moves it to `wanted`. */
  given: quantity,
  /** The handlers of shared rows have heard of this many. Only a loss parts it from `given`. */
  announced: quantity,
  /** The hub last compared `given` with the player's grant then. It's 0 before that. */
  settledAtMs: t.int.index,
  items: t.list(t.int, REMEMBERED_ITEMS_MAX),
  /** Says how far the store's answers have come. It's `null` before the payment. */
  standing: t.word('paid', 'refunded', 'disputed', 'reinstated').optional,
  standingAtMs: t.int,
  /** The order waits for its buyer's log-in, for its store to open it, or for neither. */
  opening: t.word('buyer', 'store').optional,
  isPretend: t.flag,
  isFinished: t.flag,
  dueAtMs: t.time.optional,
  finishAtMs: t.time.optional,
};
export type Order = ObjectOf<typeof orderColumns>;

export const dayColumns = { orders: t.int, amount: t.int, refunds: t.int, refundedAmount: t.int };
const news = {
  order: t.int,
  player: t.player,
  store: storeName,
  product,
  quantity,
  isSandbox: t.flag,
  lackedBy,
};

export const purchaseParts = {
  till,
  pretendStore,
  orders: table(orderColumns).foundBy({
    name: ({ id, payment, receipt, number }) =>
      [...new Set([id, payment, receipt, number])].filter((each) => each !== null),
    begun: ({ player, state }) => (player !== null && state === 'begun' ? [player] : []),
    failed: ({ player, state }) => (player !== null && state === 'failed' ? [player] : []),
    waiting: ({ player, wanted, given }) => (wanted > given ? [player ?? 0] : []),
  }),
  debts: table({ player: t.player.key, kind: kind.key, count: t.int(1) }).ownedBy('player'),
  /** Says how many times a player has the goods of a payment. A digest names the payment, so that the row is small. */
  grants: table({ player: t.player.key, digest: t.int.key, given: quantity }).ownedBy('player'),
  /** Says how much a payment's refund has added to a debt, and how much of that staff have forgiven. */
  shortfalls: table({
    player: t.player.key,
    digest: t.int.key,
    kind: kind.key,
    count: t.int,
    forgiven: t.int,
    sinceMs: t.int,
  }).ownedBy('player'),
  /** Its one row names the last accepted loss. Orders from before `noticedAtMs` must meet their grants again. */
  losses: table({ row: t.int.key, loss: t.int, noticedAtMs: t.int, compareAtMs: t.time.optional }),
  /** A real world delivers these accounts' purchases from a sandbox. */
  testers: table({ player: t.player.key, endsAtMs: t.time }),
  /** A store must still say what became of these receipts. */
  questions: table({
    store: storeName.key.index,
    receipt: receipt.key,
    /** It's set while an effect asks. */
    askedAtMs: t.int.optional,
    /** News has come since then, so its answer may be outdated. */
    isOutdated: t.flag,
    /** Staff want a row for the order, even if it has another world's tag. */
    isByStaff: t.flag,
    buyer: t.int.optional,
    sinceMs: t.int,
    askAtMs: t.time,
  }),
  /** Counts the receipts of a player that are with a store now. */
  redeeming: table({ player: t.player.key, count: t.int, endsAtMs: t.time }),
  /** Says how far the world has read each store's list of changes. */
  lists: table({
    store: storeName.key,
    sinceMs: t.int,
    untilMs: t.int.optional,
    page: page.optional,
    skip: t.int,
    askedAtMs: t.int,
    readAtMs: t.time,
  }),
  /** Sums the real money of each day in UTC. `currency` is empty if the store names no price. */
  days: table({ dayMs: t.int.key.index, store: storeName.key, currency: t.text(3).kept.key, ...dayColumns }),
  /** Its one row has the key that seals this world's tags. */
  seals: table({ row: t.int.key, key: t.list(t.int(0, 255), KEY_BYTES).unexported }),
  askBuyer: eventTo(buyerAsked),
  paid: event(news),
  refunded: event({ ...news, isDispute: t.flag, isOwed: t.flag }),
  /** The store has opened the order, or it has failed. */
  begun: push({ order: t.int, address: address.optional, reason: shownToPlayer.reason }),
  redeemed: push({ receipt, order: t.int.optional, result: t.slug(32) }),
};

const UNARCHIVED = { told: [] } as const;
/** The audit log and the archive keep their facts for years. So they get no receipt, address or key, and no mere retry. */
export const purchaseStorage = {
  orders: { told: [...Object.keys(shownToStaff), 'sku', 'goods', 'wanted', 'given'] },
  grants: UNARCHIVED,
  shortfalls: UNARCHIVED,
  questions: UNARCHIVED,
  redeeming: UNARCHIVED,
  lists: UNARCHIVED,
  seals: UNARCHIVED,
} as const;

export const purchaseDesk = feature('linearizable', purchaseParts);
/** Timers and outcomes have no calling player. */
export type Desk = Omit<ContextOf<typeof purchaseDesk>, 'player'>;
/** Rules get the options beside their context. */
export type InShop = Desk & { readonly shop: Shop };

const BLANK = {
  quantity: 1,
  state: 'begun',
  refundedAmount: 0,
  isSandbox: false,
  wanted: 0,
  given: 0,
  announced: 0,
  settledAtMs: 0,
  items: [],
  standingAtMs: 0,
  isPretend: false,
  isFinished: false,
} as const;

export function insertOrder(
  { orders, now }: Desk,
  order: Pick<Order, 'store' | 'product' | 'sku' | 'goods'> & Partial<Omit<Order, 'order'>>,
): Order {
  return orders.insert({ ...BLANK, begunAtMs: now, ...order });
}

/** Changes an order, and keeps the sums of its days in step. */
export function changeOrder(desk: Desk, before: Order, changes: Partial<Omit<Order, 'order'>>): Order {
  const after = desk.orders.update(before.order, changes);
  const money = ['paidAtMs', 'refundedAtMs', 'amount', 'currency', 'refundedAmount', 'isSandbox'] as const;
  if (money.every((name) => before[name] === after[name])) return after;
  countMoney(desk, before, -1);
  countMoney(desk, after, 1);
  return after;
}

/** Returns the key of this world's tags. The first call makes it. */
export function sealKey({ seals, random }: Desk): Uint8Array {
  const made = () => Array.from({ length: KEY_BYTES }, () => random.int(0, 255));
  return Uint8Array.from((seals.get(0) ?? seals.insert({ row: 0, key: made() })).key);
}

/** Returns the time of the next try. The longer something has waited, the rarer its tries get. */
export function nextTryMs(now: number, sinceMs: number, share: number): number {
  return now + Math.min(DAY_MS, Math.max(30 * SECOND_MS, Math.floor((now - sinceMs) / share)));
}

function countMoney({ days }: Desk, order: Order, sign: number): void {
  const add = (atMs: number | null, count: 'orders' | 'refunds', sum: 'amount' | 'refundedAmount'): void => {
    if (atMs === null || order.isSandbox) return;
    const key = { dayMs: atMs - (atMs % DAY_MS), store: order.store, currency: order.currency ?? '' };
    const day = days.get(key) ?? { ...key, orders: 0, amount: 0, refunds: 0, refundedAmount: 0 };
    days.put({ ...day, [count]: day[count] + sign, [sum]: day[sum] + sign * (order[sum] ?? 0) });
  };
  add(order.paidAtMs, 'orders', 'amount');
  add(order.refundedAtMs, 'refunds', 'refundedAmount');
}
