// Leads an order from a player's `begin` to its payment, and takes the receipts that players bring.
//
// An order first asks the log of accounts who its buyer is, then its store to open it. Its timer asks until it's paid.
import { reject } from '../../authoring/index.ts';
import type { Rejection } from '../../wire/calls/offer.ts';
import type { BuyerAnswer } from './buyers.ts';
import { settle } from './deliveries.ts';
import { numberOf, tagOf } from './order-tags.ts';
import {
  changeOrder,
  DAY_MS,
  HOUR_MS,
  type InShop,
  insertOrder,
  MINUTE_MS,
  nextTryMs,
  type Order,
  sealKey,
  SECOND_MS,
} from './purchase-tables.ts';
import { assignOrder, failOrder, recordAnswer, UNSEEN_MS_MAX } from './store-answers.ts';
import { type StoreAnswer, starterOf } from './store-effects.ts';
import { type Finished, followList, question } from './store-questions.ts';

/** A player may have begun this many unpaid orders in the last hour. Older ones must not lock them out of the shop. */
export const OPEN_ORDERS_MAX = 10;
/** This many of a player's receipts may be with the stores at once. */
export const REDEEMING_MAX = 4;
/** A player keeps this many failed orders. They end at once, so only this limits their rows. */
export const FAILED_ORDERS_MAX = 20;
/** A bank transfer takes up to this long. */
export const UNPAID_MS_MAX: number = 14 * DAY_MS;
const OPENING_MS_MAX: number = 10 * MINUTE_MS;
/** The store is asked about an open order after a quarter of its age. */
const AGE_SHARES = 4;

type ByPlayer = InShop & { readonly player: number };

export function beginOrder(
  desk: ByPlayer,
  { store, product, language }: Pick<Order, 'store' | 'product' | 'language'>,
): { readonly order: number; readonly tag: string } | Rejection<'not-sold-there' | 'link-first' | 'too-many-orders'> {
  const { shop, orders, till, send, player, now } = desk;
  const outlet = shop.outlets.get(store);
  const listed = outlet?.byProduct.get(product);
  if (listed === undefined) return reject('not-sold-there');
  if (till.isCallerBound()) return guestRefusal();
  const recent = orders.by('begun', player).filter(({ begunAtMs }) => begunAtMs > now - HOUR_MS);
  if (recent.length >= OPEN_ORDERS_MAX) return reject('too-many-orders');
  const failed = orders.by('failed', player).toSorted((a, b) => b.order - a.order);
  for (const { order } of failed.slice(FAILED_ORDERS_MAX - 1)) orders.delete(order);
  const key = sealKey(desk);
  let serial = Math.floor(now / SECOND_MS) + till.lostNumbers();
  while (orders.countBy('name', numberOf(key, player, serial)) > 0) serial++;
  const number = numberOf(key, player, serial);
  const opening = { opening: 'buyer', dueAtMs: now + OPENING_MS_MAX } as const;
  const { order } = insertOrder(desk, {
    store,
    product,
    language,
    player,
    number,
    sku: listed.sku,
    goods: listed.goods,
    ...opening,
  });
  send('askBuyer', { order, player, logIn: outlet?.store.logIn ?? null, account: null });
  return { order, tag: tagOf(key, number) };
}

export function takeBuyer(desk: InShop, { order: key, owner, buyer, account }: BuyerAnswer): void {
  const order = desk.orders.get(key);
  if (order?.player === null && buyer !== null) return void assignOrder(desk, order, buyer);
  if (order?.opening !== 'buyer' || order.number === null) return;
  if (buyer === null) return failOrder(desk, order, 'link-first');
  const { number } = order;
  starterOf(desk, order.store, 'Begin')?.start({
    ...order,
    player: buyer,
    number,
    tag: tagOf(sealKey(desk), number),
    account,
  });
  changeOrder(desk, order, { owner, opening: 'store', dueAtMs: desk.now + OPENING_MS_MAX });
}

export const takeBegun: Finished<'Begin'> = (desk, store, outcome, { order: key, player }) => {
  const order = desk.orders.get(key);
  // The player may have paid although the answer got lost. The store's list then names the order.
  if (outcome.kind !== 'done' || !outcome.value.isPretend) followList(desk, store);
  if (order?.opening !== 'store') return;
  if (outcome.kind !== 'done') {
    const isRefused = outcome.kind === 'rejected' && outcome.reason === 'store-refused';
    return failOrder(desk, order, isRefused ? 'store-refused' : 'try-later');
  }
  const { receipt, address, isPretend } = outcome.value;
  const dueAtMs = nextTryMs(desk.now, order.begunAtMs, AGE_SHARES);
  changeOrder(desk, order, { receipt, address, isPretend, isSandbox: isPretend, opening: null, dueAtMs });
  desk.tell(player, 'begun', { order: key, address, reason: null });
};

/** The timer of an order, in any state. */
export function tendOrder(desk: InShop, order: Order): void {
  const [{ store, receipt, begunAtMs, isPretend }, { now }] = [order, desk];
  if (order.standing !== null) return settle(desk, order);
  if (order.state === 'failed') return void desk.orders.delete(order.order);
  if (order.opening !== null) return failOrder(desk, order, 'try-later');
  const isSilent = receipt === null || isPretend;
  const endMs = begunAtMs + (isSilent ? UNSEEN_MS_MAX : UNPAID_MS_MAX);
  if (now >= endMs) return failOrder(desk, order, 'expired');
  if (!isSilent) question(desk, { store, receipt });
  changeOrder(desk, order, { dueAtMs: isSilent ? endMs : nextTryMs(now, begunAtMs, AGE_SHARES) });
}

export function redeemReceipt(
  desk: ByPlayer,
  { store, receipt }: { readonly store: string; readonly receipt: string },
): Rejection<'link-first' | 'too-many-receipts'> | undefined {
  const { redeeming, till, player, now } = desk;
  if (till.isCallerBound()) return guestRefusal();
  const count = (redeeming.get(player)?.count ?? 0) + 1;
  if (count > REDEEMING_MAX) return reject('too-many-receipts');
  redeeming.put({ player, count, endsAtMs: now + OPENING_MS_MAX });
  starterOf(desk, store, 'Redeem')?.start({ player, receipt, askedAtMs: now });
  return undefined;
}

export const takeRedeemed: Finished<'Redeem'> = (desk, store, outcome, { player, receipt, askedAtMs }) => {
  const { redeeming, tell } = desk;
  const count = (redeeming.get(player)?.count ?? 1) - 1;
  if (count === 0) redeeming.delete(player);
  else redeeming.update(player, { count });
  const answer = (result: string, order: number | null = null): void =>
    tell(player, 'redeemed', { receipt, order, result });
  if (outcome.kind !== 'done')
    return answer(outcome.kind === 'rejected' && outcome.reason === 'no-such-order' ? 'not-bought' : 'try-later');
  followList(desk, store);
  const found = recordAnswer(desk, { store, receipt, askedAtMs, claimant: player, isByStaff: false }, outcome.value);
  if (found === 'outdated') question(desk, { store, receipt });
  if (typeof found === 'string') return answer(found === 'outdated' ? 'try-later' : found);
  if (found.player !== player) return answer(found.player === null ? 'ask-support' : 'not-yours');
  answer(found.wanted === 0 ? 'refunded' : 'paid', found.order);
};

const PRETENDED = {
  pay: 'paid',
  cancel: 'failed',
  refund: 'refunded',
  dispute: 'disputed',
  reinstate: 'reinstated',
} as const;

/** Records the answer that a store would give. Only the outcome of `pretendStore` may call it. */
export function takePretended(desk: InShop, order: Order, news: keyof typeof PRETENDED): void {
  const { store, receipt, number, sku } = order;
  if (receipt === null || number === null) return;
  // A real store answers with the order's present state, in which a full refund outranks any dispute.
  if (order.standing === 'refunded') return;
  const answer: StoreAnswer = {
    id: receipt,
    receipt,
    payment: null,
    state: PRETENDED[news],
    tag: tagOf(sealKey(desk), number),
    sku,
    quantity: 1,
    account: null,
    price: null,
    boughtAtMs: null,
    refundedAmount: 0,
    refundedQuantity: 0,
    isFinished: true,
    isSandbox: true,
    needsTester: false,
  };
  recordAnswer(desk, { store, receipt, askedAtMs: Infinity, claimant: null, isByStaff: false }, answer);
}

function guestRefusal(): Rejection<'link-first'> {
  return reject('link-first', 'guests sign up before they buy, and a player who used a code from support waits a day');
}
