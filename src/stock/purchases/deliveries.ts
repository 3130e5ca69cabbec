// Gives a paid order's goods, takes a refunded one's back, and collects debts.
//
// Only timers deliver and take back. So a store's answer is recorded even while its player's realm is cut off.
// 1. The goods, the order's `given` and its event change in one step. So no repeat delivers twice.
// 2. A refund always ends at once. The goods that it doesn't find become a debt. No rule finds a debtor with free
//    goods of an owed kind.
// 3. A delivery pays debts first, and only the rest needs room in the bag.
// 4. The player's grant changes in that step too. If the hub or their shard has gone back, the grant is right.
//    The events then make up the difference to each side apart.
// 5. A won dispute doesn't return goods whose debt staff have forgiven, because the player never gave them up.
import { type Keeper, keepForHandlers } from '../../authoring/homes/repaired-events.ts';
import { KEY_BYTES, keyedHash } from '../../base/keyed-hash.ts';
import type { Move } from '../../wire/staff/audit-log.ts';
import { type Amount, GOLD } from './purchase-options.ts';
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

/** A waiting delivery is tried again after a hundredth of its age. */
const AGE_SHARES = 100;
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
  const cause = order.standing === 'disputed' ? 'chargeback' : 'refund';
  if (wanted < given) desk.till.booking(cause, order.order, () => takeBack(desk, order, player));
  const reason =
    wanted > given ? desk.till.booking('delivery', order.order, () => deliver(desk, order, player)) : undefined;
  if (reason === undefined) announce(desk, desk.orders.get(order.order) ?? order, player, given);
  else changeOrder(desk, order, { reason, dueAtMs: nextTryMs(desk.now, order.standingAtMs, AGE_SHARES) });
}

/** Sends `paid` or `refunded`. The player's home had `granted`, and the hub may remember another count. */
function announce(desk: Desk, order: Order, player: number, granted: number): void {
  const [ofHome, ofHub] = [order.given - granted, order.given - order.announced];
  const tell = (more: number, lackedBy: Keeper | null): void => {
    const news = { ...order, player, quantity: Math.abs(more), lackedBy };
    if (more > 0) desk.send('paid', news, { player });
    if (more >= 0) return;
    const digest = digestOf(order);
    const isOwed = order.goods.some(({ kind }) => (desk.shortfalls.get({ player, digest, kind })?.count ?? 0) > 0);
    desk.send('refunded', { ...news, isDispute: order.standing === 'disputed', isOwed }, { player });
  };
  tell(ofHome, ofHome === ofHub ? null : 'home');
  if (ofHome !== ofHub) tell(ofHub, 'hub');
  if (ofHome !== 0) keepForHandlers(player);
  changeOrder(desk, order, { announced: order.given });
}

/** Returns the columns that follow from a paid order's other columns. */
export function progressOf({ standing, wanted, given, player }: Order): Pick<Order, 'state' | 'reason'> {
  if (wanted === 0) return { state: 'refunded', reason: standing === 'disputed' ? 'disputed' : null };
  return { state: given < wanted ? 'paid' : 'delivered', reason: player === null ? 'no-player' : null };
}

/** The log runs it right after each rule that has brought a debtor goods. */
export function collectDebts({ debts, till, player }: AtPlayer, gains: readonly Move[]): void {
  for (const kind of new Set(gains.map((move) => ('kind' in move ? move.kind : GOLD)))) {
    const debt = debts.get({ player, kind });
    if (debt === undefined) continue;
    const count = debt.count - till.booking('debt', undefined, () => till.take(player, debt));
    if (count === 0) debts.delete(debt);
    else if (count < debt.count) debts.update(debt, { count });
  }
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
  const { debts, shortfalls, till, shop } = desk;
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
  return undefined;
}

function takeBack(desk: Desk, order: Order, player: number): void {
  const { debts, shortfalls, till, now } = desk;
  const quantity = order.given - order.wanted;
  for (const goods of times(order.goods, quantity)) {
    const [{ kind }, missing] = [goods, goods.count - till.take(player, goods, order.items)];
    if (missing === 0) continue;
    const count = missing + (debts.get({ player, kind })?.count ?? 0);
    debts.put({ player, kind, count });
    const key = { player, digest: digestOf(order), kind };
    const before = shortfalls.get(key) ?? { ...key, count: 0, forgiven: 0 };
    shortfalls.put({ ...before, count: before.count + missing, sinceMs: now });
  }
  grant(desk, order, player);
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

function times(goods: readonly Amount[], quantity: number): readonly Amount[] {
  return goods.map(({ kind, count }) => ({ kind, count: count * quantity }));
}
