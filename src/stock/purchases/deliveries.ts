// Gives a paid order's goods, takes a refunded one's back, and collects debts.
//
// Only timers run these rules. So a store's answer is recorded even while its player's realm is cut off.
// 1. The goods, the order's `given` and its event change in one step. So no repeat delivers twice.
// 2. A refund always ends at once. The goods that it doesn't find become a debt.
// 3. A delivery pays debts first, and only the rest needs room in the bag.
import type { Amount } from './purchase-options.ts';
import { changeOrder, type Desk, type InShop, nextTryMs, type Order, REMEMBERED_ITEMS_MAX } from './purchase-tables.ts';

/** A waiting delivery or a debt is tried again after a hundredth of its age. */
const AGE_SHARES = 100;

type Debt = NonNullable<ReturnType<Desk['debts']['get']>>;

/** Moves `given` to `wanted`, or says why the order waits. */
export function settle(desk: InShop, order: Order): void {
  const { player, wanted, given } = order;
  if (player === null || wanted === given) return void changeOrder(desk, order, { dueAtMs: null });
  if (wanted < given) return takeBack(desk, order, player);
  const reason = deliver(desk, order, player);
  if (reason !== undefined)
    changeOrder(desk, order, { reason, dueAtMs: nextTryMs(desk.now, order.standingAtMs, AGE_SHARES) });
}

/** Returns the columns that follow from a paid order's other columns. */
export function progressOf({ standing, wanted, given, player }: Order): Pick<Order, 'state' | 'reason'> {
  if (wanted === 0) return { state: 'refunded', reason: standing === 'disputed' ? 'disputed' : null };
  return { state: given < wanted ? 'paid' : 'delivered', reason: player === null ? 'no-player' : null };
}

export function collect({ debts, till, now }: Desk, debt: Debt): void {
  const count = debt.count - till.take(debt.player, debt);
  const sinceMs = count < debt.count ? now : debt.sinceMs;
  if (count === 0) debts.delete(debt);
  else debts.update(debt, { count, sinceMs, collectAtMs: nextTryMs(now, sinceMs, AGE_SHARES) });
}

/** A player who enters could spend what they owe, so their debts become young again. */
export function watchDebts({ debts, now, player }: Desk & { readonly player: number }): void {
  for (const debt of debts.by('player', player)) debts.update(debt, { sinceMs: now, collectAtMs: now });
}

function deliver(desk: InShop, known: Order, player: number): string | undefined {
  const { debts, till, send, shop } = desk;
  // A later publish may have listed the product.
  const { product, goods } =
    known.product === '' ? (shop.outlets.get(known.store)?.bySku.get(known.sku) ?? known) : known;
  if (product === '') return 'unknown-product';
  if (till.isHeld(player)) return 'goods-held';
  const quantity = known.wanted - known.given;
  const owed = (kind: string): number => debts.get({ player, kind })?.count ?? 0;
  const bought = times(goods, quantity);
  const rest = bought.map(({ kind, count }) => ({ kind, count: count - owed(kind) }));
  const made = till.give(
    player,
    rest.filter(({ count }) => count > 0),
  );
  if (typeof made === 'string') return made;
  for (const { kind, count } of rest) {
    if (count < 0) debts.update({ player, kind }, { count: -count });
    else debts.delete({ player, kind });
  }
  const items = [...known.items, ...made].slice(-REMEMBERED_ITEMS_MAX);
  changeOrder(desk, known, {
    product,
    goods,
    items,
    given: known.wanted,
    state: 'delivered',
    reason: null,
    dueAtMs: null,
  });
  send('paid', { ...known, player, product, quantity });
  return undefined;
}

function takeBack(desk: Desk, order: Order, player: number): void {
  const { debts, till, send, now } = desk;
  const quantity = order.given - order.wanted;
  let isOwed = false;
  for (const goods of times(order.goods, quantity)) {
    const [{ kind }, missing] = [goods, goods.count - till.take(player, goods, order.items)];
    if (missing === 0) continue;
    isOwed = true;
    const count = missing + (debts.get({ player, kind })?.count ?? 0);
    debts.put({ player, kind, count, sinceMs: now, collectAtMs: nextTryMs(now, now, AGE_SHARES) });
  }
  changeOrder(desk, order, { given: order.wanted, dueAtMs: null });
  send('refunded', { ...order, player, quantity, isDispute: order.standing === 'disputed', isOwed });
}

function times(goods: readonly Amount[], quantity: number): readonly Amount[] {
  return goods.map(({ kind, count }) => ({ kind, count: count * quantity }));
}
