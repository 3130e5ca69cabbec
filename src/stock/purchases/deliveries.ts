// Gives a paid order's goods, takes a refunded one's back, and collects debts.
//
// Only timers run these rules. So a store's answer is recorded even while its player's realm is cut off.
// 1. The goods, the order's `given` and its event change in one step. So no repeat delivers twice.
// 2. A refund always ends at once. The goods that it doesn't find become a debt.
// 3. A delivery pays debts first, and only the rest needs room in the bag.
// 4. The player's grant changes in that step too. If the hub or their shard has gone back, the grant is right.
// 5. A won dispute doesn't return goods whose debt staff have forgiven, because the player never gave them up.
import { KEY_BYTES, keyedHash } from '../../base/keyed-hash.ts';
import type { Amount } from './purchase-options.ts';
import {
  changeOrder,
  DAY_MS,
  type Desk,
  type InShop,
  nextTryMs,
  type Order,
  REMEMBERED_ITEMS_MAX,
  SECOND_MS,
} from './purchase-tables.ts';

/** A waiting delivery or a debt is tried again after a hundredth of its age. */
const AGE_SHARES = 100;
/** The debts of players who are in the world share their entries. The ledger reports no gains to a feature. */
export const COLLECT_EVERY_MS: number = 2 * SECOND_MS;
/** A shard's lost entries are at most this old when staff accept their loss. */
export const LOSS_MS_MAX: number = 7 * DAY_MS;
/** Each order borrows its player from their shard, and new orders wait behind it. */
const COMPARED_PER_SECOND = 25;

type Debt = NonNullable<ReturnType<Desk['debts']['get']>>;
type Loss = NonNullable<ReturnType<Desk['losses']['get']>>;
type AtPlayer = Desk & { readonly player: number };

/** Moves `given` to `wanted`, or says why the order waits. */
export function settle(desk: InShop, known: Order): void {
  const { player, wanted } = known;
  if (player === null) return void changeOrder(desk, known, { dueAtMs: null });
  const given = desk.grants.get({ player, digest: digestOf(known) })?.given ?? 0;
  const settled = { given, settledAtMs: desk.now, dueAtMs: null };
  const order = changeOrder(desk, known, { ...settled, ...progressOf({ ...known, given }) });
  if (wanted === given) return;
  const cause = order.standing === 'disputed' ? 'chargeback' : 'refund';
  if (wanted < given) return desk.till.booking(cause, order.order, () => takeBack(desk, order, player));
  const reason = desk.till.booking('delivery', order.order, () => deliver(desk, order, player));
  if (reason !== undefined)
    changeOrder(desk, order, { reason, dueAtMs: nextTryMs(desk.now, order.standingAtMs, AGE_SHARES) });
}

/** Returns the columns that follow from a paid order's other columns. */
export function progressOf({ standing, wanted, given, player }: Order): Pick<Order, 'state' | 'reason'> {
  if (wanted === 0) return { state: 'refunded', reason: standing === 'disputed' ? 'disputed' : null };
  return { state: given < wanted ? 'paid' : 'delivered', reason: player === null ? 'no-player' : null };
}

export function collect(desk: Desk, debt: Debt): void {
  const { debts, till, now } = desk;
  const count = debt.count - till.booking('debt', undefined, () => till.take(debt.player, debt));
  const sinceMs = count < debt.count ? now : debt.sinceMs;
  if (count === 0) debts.delete(debt);
  else debts.update(debt, { count, sinceMs, collectAtMs: nextCollectionMs(desk, debt.player, sinceMs) });
}

/** Ends a debt. Collected goods count for the oldest refunds, so the newest ones are forgiven. */
export function forgiveDebt({ debts, shortfalls }: Desk, debt: Debt): void {
  const own = shortfalls.by('player', debt.player).filter(({ kind }) => kind === debt.kind);
  let left = debt.count;
  for (const each of own.toSorted((a, b) => b.sinceMs - a.sinceMs)) {
    const share = Math.min(left, each.count);
    left -= share;
    shortfalls.update(each, { count: 0, forgiven: each.forgiven + share });
  }
  debts.delete(debt);
}

/** A player who enters could spend what they owe, so their debts become young again. */
export function watchDebts({ debts, present, now, player }: AtPlayer): void {
  present.put({ player });
  for (const debt of debts.by('player', player)) debts.update(debt, { sinceMs: now, collectAtMs: now });
}

/** A restored shard may lack deliveries and refunds that the hub has recorded. */
export function noticeLoss({ losses, till, now }: Desk): void {
  const loss = till.lastLoss();
  if (loss !== (losses.get(0)?.loss ?? 0)) losses.put({ row: 0, loss, noticedAtMs: now, compareAtMs: now });
}

/** Settles some of the orders from before a loss again, newest first. */
export function compareGrants(desk: Desk, { row, noticedAtMs }: Loss): void {
  const { orders, losses, now } = desk;
  const span = { from: Math.max(1, noticedAtMs - LOSS_MS_MAX), below: noticedAtMs };
  const some = orders.range('settledAtMs', { ...span, descending: true, max: COMPARED_PER_SECOND });
  for (const order of some) changeOrder(desk, order, { settledAtMs: now, dueAtMs: now });
  losses.update(row, { compareAtMs: some.length === 0 ? null : now + SECOND_MS });
}

function deliver(desk: InShop, known: Order, player: number): string | undefined {
  const { debts, shortfalls, till, send, shop } = desk;
  // A later publish may have listed the product.
  const { product, goods } =
    known.product === '' ? (shop.outlets.get(known.store)?.bySku.get(known.sku) ?? known) : known;
  if (product === '') return 'unknown-product';
  if (till.isHeld(player)) return 'goods-held';
  const quantity = known.wanted - known.given;
  const owed = (kind: string): number => debts.get({ player, kind })?.count ?? 0;
  const digest = digestOf(known);
  const rest = times(goods, quantity).map(({ kind, count }) => {
    const forgiven = shortfalls.get({ player, digest, kind })?.forgiven ?? 0;
    return { kind, count: Math.max(0, count - forgiven) - owed(kind) };
  });
  const made = till.give(
    player,
    rest.filter(({ count }) => count > 0),
  );
  if (typeof made === 'string') return made;
  for (const { kind, count } of rest) {
    if (count < 0) debts.update({ player, kind }, { count: -count });
    else debts.delete({ player, kind });
    shortfalls.delete({ player, digest, kind });
  }
  const items = [...known.items, ...made].slice(-REMEMBERED_ITEMS_MAX);
  grant(desk, changeOrder(desk, known, { product, goods, items, state: 'delivered', reason: null }), player);
  send('paid', { ...known, player, product, quantity });
  return undefined;
}

function takeBack(desk: Desk, order: Order, player: number): void {
  const { debts, shortfalls, till, send, now } = desk;
  const quantity = order.given - order.wanted;
  let isOwed = false;
  for (const goods of times(order.goods, quantity)) {
    const [{ kind }, missing] = [goods, goods.count - till.take(player, goods, order.items)];
    if (missing === 0) continue;
    isOwed = true;
    const count = missing + (debts.get({ player, kind })?.count ?? 0);
    debts.put({ player, kind, count, sinceMs: now, collectAtMs: nextCollectionMs(desk, player, now) });
    const key = { player, digest: digestOf(order), kind };
    const before = shortfalls.get(key) ?? { ...key, count: 0, forgiven: 0 };
    shortfalls.put({ ...before, count: before.count + missing, sinceMs: now });
  }
  grant(desk, order, player);
  send('refunded', { ...order, player, quantity, isDispute: order.standing === 'disputed', isOwed });
}

function grant(desk: Desk, order: Order, player: number): void {
  desk.grants.put({ player, digest: digestOf(order), given: order.wanted });
  changeOrder(desk, order, { given: order.wanted });
}

/** A restored hub gives a lost order a new number, so only the store's ID names it for good. */
function digestOf({ store, id }: Order): number {
  const { high, low } = keyedHash(new Uint8Array(KEY_BYTES), new TextEncoder().encode(`${store} ${id}`));
  return (high % 2 ** 20) * 2 ** 32 + low;
}

function nextCollectionMs({ present, now }: Desk, player: number, sinceMs: number): number {
  if (present.get(player) === undefined) return nextTryMs(now, sinceMs, AGE_SHARES);
  return now - (now % COLLECT_EVERY_MS) + COLLECT_EVERY_MS;
}

function times(goods: readonly Amount[], quantity: number): readonly Amount[] {
  return goods.map(({ kind, count }) => ({ kind, count: count * quantity }));
}
