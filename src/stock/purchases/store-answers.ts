// Records what a store says about an order. Nothing else makes an order paid or refunded.
//
// Answers may come twice and in any order.
// 1. A store's ID has one row, which stays for ever once it's paid. So a refund that comes first stops the delivery.
// 2. The store says which product was bought, and the tag says for whom. A client says neither.
// 3. `paid` never undoes a refund. Only `reinstated` does, and only if it was asked after that refund was recorded.
//    At a store with `showsWonAsPaid`, `paid` after a dispute counts as `reinstated`.
// 4. In a real world, only a tester's orders count from a sandbox (`testers.ts`).
import { progressOf } from './deliveries.ts';
import { mayBeOurs, numberInTag, playerIn } from './order-tags.ts';
import {
  changeOrder,
  DAY_MS,
  type Desk,
  HOUR_MS,
  type InShop,
  insertOrder,
  type Order,
  sealKey,
  SECOND_MS,
} from './purchase-tables.ts';
import type { StoreAnswer } from './store-effects.ts';
import { mayTest } from './testers.ts';

/** An order that no store has heard of fails after this time. */
export const UNSEEN_MS_MAX: number = HOUR_MS;
/** Support can see a failed order for this long. Its tag still pays afterwards. */
const FAILED_KEPT_MS: number = 30 * DAY_MS;

/** An app offers its receipt until the order is finished. By then a backup has the order, in case the hub's site is lost. */
export const FINISH_AFTER_MS: number = 10 * SECOND_MS;

/** Describes the question that a store has answered. */
export interface Asked {
  readonly store: string;
  readonly receipt: string;
  readonly askedAtMs: number;
  /** This player gets an order that has none. */
  readonly claimant: number | null;
  readonly isByStaff: boolean;
}

/** Says why an answer has changed no order. After `outdated`, ask again. */
export type Unrecorded = 'not-yours' | 'sandbox' | 'pending' | 'not-bought' | 'outdated';

export function recordAnswer(desk: InShop, asked: Asked, answer: StoreAnswer): Order | Unrecorded {
  const { state } = answer;
  const number = numberIn(desk, asked.store, answer.tag);
  const known = knownOrder(desk, asked.store, answer, number);
  if (answer.needsTester && !isTesters(desk, known ?? taggedOrder(desk, asked.store, answer, number), answer)) {
    if (known?.state === 'begun') failOrder(desk, known, 'sandbox');
    return 'sandbox';
  }
  if (state === 'open' || state === 'failed') {
    if (known !== undefined && known.standing !== null) return known;
    if (known !== undefined) recordUnpaid(desk, known, asked, answer);
    return state === 'open' ? 'pending' : 'not-bought';
  }
  const order = known ?? rowFor(desk, asked, answer, number);
  if (order === undefined) return 'not-yours';
  const isWon = order.standing === 'disputed' && desk.shop.outlets.get(asked.store)?.store.showsWonAsPaid === true;
  const standing = state !== 'paid' ? state : isWon ? 'reinstated' : (order.standing ?? state);
  const turns = order.standing !== null && isTakenBack(standing) !== isTakenBack(order.standing);
  if (turns && order.standing !== 'paid' && asked.askedAtMs <= order.standingAtMs) return 'outdated';
  const player = order.given === 0 ? playerFor(desk, order, asked, answer) : order.player;
  const paid = { ...order, ...paidColumns(desk, order, answer, standing), player };
  const { order: _key, ...columns } = { ...paid, receipt: answer.receipt ?? answer.id };
  const isNews = order.standing === null || paid.wanted !== order.wanted || player !== order.player;
  const changed = changeOrder(desk, order, { ...columns, ...(isNews && nextSteps(desk, paid)) });
  if (player === null && number !== undefined) askWhose(desk, changed, playerIn(number), answer);
  return changed;
}

/** Gives a paid order its player. The order must have delivered nothing. */
export function assignOrder(desk: InShop, order: Order, player: number): Order {
  return changeOrder(desk, order, { player, ...nextSteps(desk, { ...order, player }) });
}

/** Ends an unpaid order. A later payment still counts. */
export function failOrder(desk: Desk, order: Order, reason: string): void {
  changeOrder(desk, order, {
    state: 'failed',
    reason,
    opening: null,
    address: null,
    dueAtMs: desk.now + FAILED_KEPT_MS,
  });
  if (order.opening !== null && order.player !== null)
    desk.tell(order.player, 'begun', { order: order.order, address: null, reason });
}

function numberIn(desk: InShop, store: string, tag: string | null): string | undefined {
  if (tag === null) return undefined;
  const key = sealKey(desk);
  return numberInTag(key, tag) ?? (hasLogIn(desk, store) && mayBeOurs(key, tag) ? tag : undefined);
}

function hasLogIn({ shop }: InShop, store: string): boolean {
  return shop.outlets.get(store)?.store.logIn !== undefined;
}

/** Returns the row of this payment, or else the unpaid order with its tag. */
function knownOrder(desk: InShop, store: string, answer: StoreAnswer, number?: string): Order | undefined {
  const named = (name: string | undefined) =>
    name === undefined ? [] : desk.orders.by('name', name).filter((each) => each.store === store);
  const paid = named(answer.id).find(({ id, standing }) => id === answer.id && standing !== null);
  const begun = named(number).find((each) => each.number === number && each.standing === null);
  if (paid !== undefined || begun === undefined) return paid;
  // The store charges today's price. So a player mustn't save tags during a sale, and get its goods for weeks.
  const isLate = (answer.boughtAtMs ?? desk.now) > begun.begunAtMs + UNSEEN_MS_MAX;
  const listed = desk.shop.outlets.get(store)?.bySku.get(begun.sku);
  if (!isLate || listed === undefined || begun.receipt === (answer.receipt ?? answer.id)) return begun;
  return changeOrder(desk, begun, { product: listed.product, goods: listed.goods });
}

type Origin = Pick<Order, 'store' | 'player' | 'sku' | 'product' | 'goods'>;

/** Returns what an answer alone says about an order. */
function taggedOrder(desk: InShop, store: string, { sku }: StoreAnswer, number?: string): Origin {
  const { product = '', goods = [] } = desk.shop.outlets.get(store)?.bySku.get(sku) ?? {};
  const player = number === undefined || hasLogIn(desk, store) ? null : playerIn(number);
  return { store, player, sku, product, goods };
}

/** A tester's paid order still hears of its refund after their time is over. */
function isTesters(desk: InShop, order: Order | Origin, answer: StoreAnswer): boolean {
  if ('standing' in order && order.standing !== null) return order.isSandbox;
  const { product, goods } = boughtIn(desk, order, answer);
  return product !== '' && mayTest(desk, [order.player, 'owner' in order ? order.owner : null], goods);
}

/** An app may pass one order's tag along with another product. */
function boughtIn(desk: InShop, order: Origin, answer: StoreAnswer): Pick<Order, 'product' | 'goods'> {
  return answer.sku === order.sku ? order : taggedOrder(desk, order.store, answer);
}

function recordUnpaid(desk: Desk, order: Order, { receipt }: Asked, answer: StoreAnswer): void {
  if (answer.state !== 'open') {
    if (order.state === 'begun') failOrder(desk, order, 'not-paid');
  } else if (order.receipt === null) {
    // An app's delayed payment may take days, and its store may list no payments. So the order's timer asks again.
    const pending = { state: 'begun', reason: 'pending', opening: null, dueAtMs: desk.now } as const;
    changeOrder(desk, order, { ...pending, receipt: answer.receipt ?? receipt });
  }
}

/** Makes the row of an order that a restore has lost, or that began elsewhere. */
function rowFor(desk: InShop, { store, isByStaff }: Asked, answer: StoreAnswer, number?: string): Order | undefined {
  const order = taggedOrder(desk, store, answer, number);
  // Another world, or another shop of the studio, may use the same account at the store.
  if (number === undefined && !isByStaff && (answer.tag !== null || order.product === '')) return undefined;
  return insertOrder(desk, order);
}

function playerFor({ shop }: InShop, order: Order, asked: Asked, answer: StoreAnswer): number | null {
  const { claimant, isByStaff } = asked;
  if (claimant === null || isByStaff) return order.player ?? (answer.tag === null ? claimant : null);
  // A store may also find the order by an ID that isn't secret.
  const isSecret = shop.outlets.get(order.store)?.store.hasSecretReceipts === true;
  if (!isSecret || asked.receipt !== (answer.receipt ?? answer.id)) return order.player;
  // A restore has taken the buyer's account back. Their receipt proves the new one.
  if (order.reason === 'not-open') return claimant;
  // An earlier program, or this world before a restore, may have delivered a finished order.
  return order.player ?? (answer.tag === null && !answer.isFinished ? claimant : null);
}

function paidColumns(desk: InShop, order: Order, answer: StoreAnswer, standing: NonNullable<Order['standing']>) {
  const { now } = desk;
  const isFirst = order.standing === null;
  const quantity = isFirst ? answer.quantity : order.quantity;
  const { amount = null, currency = null } = order.amount === null ? (answer.price ?? {}) : order;
  const isRenewed = isFirst || (standing === 'reinstated' && order.standing !== standing);
  // Partial refunds only grow, so an old answer changes nothing.
  const kept = Math.max(0, Math.min(isRenewed ? quantity : order.wanted, quantity - answer.refundedQuantity));
  const partial = Math.max(isRenewed ? 0 : order.refundedAmount, answer.refundedAmount);
  const [wanted, refundedAmount] = isTakenBack(standing) ? [0, amount ?? 0] : [kept, partial];
  const hasRefund = wanted < quantity || refundedAmount > 0;
  const { product, goods } = isFirst ? boughtIn(desk, order, answer) : order;
  return {
    ...(isFirst && { id: answer.id, sku: answer.sku, isSandbox: answer.isSandbox, paidAtMs: now }),
    payment: answer.payment ?? order.payment,
    product,
    goods,
    quantity,
    amount,
    currency,
    wanted,
    refundedAmount,
    refundedAtMs: hasRefund ? (order.refundedAtMs ?? now) : null,
    standing,
    standingAtMs: standing === order.standing ? order.standingAtMs : now,
    isFinished: order.isFinished || answer.isFinished,
    opening: null,
    address: null,
  };
}

/** The store learns of the order before its delivery, because Google refunds an order that waits for three days. */
function nextSteps({ shop, now }: InShop, order: Order): Partial<Order> {
  const mayFinish = order.player !== null && order.wanted > 0 && !order.isFinished && !order.isPretend;
  const finishes = mayFinish && shop.outlets.get(order.store)?.store.finish !== undefined;
  return {
    ...progressOf(order),
    dueAtMs: now,
    finishAtMs: finishes ? (order.finishAtMs ?? now + FINISH_AFTER_MS) : null,
  };
}

/** A bare number proves little, so the buyer's log-in must lead to the same player. */
function askWhose({ shop, send }: InShop, { order, store }: Order, player: number, { account }: StoreAnswer): void {
  const logIn = shop.outlets.get(store)?.store.logIn;
  if (logIn !== undefined && account !== null) send('askBuyer', { order, player, logIn, account });
}

function isTakenBack(standing: Order['standing']): boolean {
  return standing === 'refunded' || standing === 'disputed';
}
