// Hands the goods of a bag whose row has ended to its heir, or destroys them.
//
// `$goods` has this table and its timer. Regions name heirs in `copied-bags.ts`.
// 1. Goods that don't fit stay in the bag, and the timer tries again. So do goods that staff hold.
// 2. A bag is listed as abandoned while its heir waits. So staff can reach it.
// 3. A bag leaves that list when its row comes back. Its heir then gets nothing more.
// 4. A deleted or erased heir gets nothing, as with gifts. Staff hear of the bag, and a restored character gets it.
import { noteLimit } from '../../base/reached-limits.ts';
import { isGone } from '../../world/core/player-status.ts';
import { HELD_ITEMS_MAX } from '../../wire/calls/calls.ts';
import { t } from '../../wire/columns.ts';
import { type Bag, bagNumber, bagOf } from '../../wire/economy/bags.ts';
import { type ContextOf, helperFeature } from '../builder/feature.ts';
import { itemHoldings } from '../goods/goods-parts.ts';
import type { ItemHoldings } from '../goods/item-holdings.ts';
import type { FeaturePlan } from '../core/plan.ts';
import { table } from '../core/table.ts';
import { type bequeathed, type Carried, GOODS } from '../../wire/economy/orders.ts';

// Logs replay by these figures, so they must stay.
/** Each wait takes a tenth of the time so far. So a player who makes room gets the rest soon, and absent ones cost little. */
const WAIT_SHARE = 10;
const WAIT_MS_MIN = 5_000;
const WAIT_MS_MAX = 600_000;

/** Lists the bags that hold goods, and whose row is gone. */
export const abandonedBags = table({ bag: t.int.key, reportedAt: t.int });

const parts = helperFeature({
  goods: itemHoldings,
  abandoned: abandonedBags,
  heirs: table({ bag: t.int.key, heir: t.player.optional, triesAt: t.time }),
});
type Context = Pick<ContextOf<typeof parts>, 'goods' | 'abandoned' | 'heirs' | 'here' | 'now'>;

type Bequest = Carried<typeof bequeathed>;

const rules = parts.at('heirs.triesAt', tryHeir);

/** Adds the table and its timer to the plan of `$goods`. */
export function withHeirs(plan: FeaturePlan): FeaturePlan {
  return {
    ...plan,
    parts: { ...plan.parts, heirs: parts.parts.heirs },
    due: [...plan.due, ...rules['~plan'].due],
    storage: { ...plan.storage, heirs: { told: [] } },
  };
}

/** Takes the context of a rule of `$goods`. Only the timer needs the heir's shard, so no later event waits for that. */
export function noteHeir(context: object, bequest: Bequest): void {
  const { abandoned, heirs, now } = context as Context;
  abandoned.put({ bag: bequest.bag, reportedAt: now });
  heirs.put({ ...bequest, triesAt: now + 1 });
}

function tryHeir({ goods, abandoned, heirs, here, now }: Context, bequest: Bequest): void {
  const [{ bag }, listed] = [bequest, abandoned.get(bequest.bag)];
  if (listed === undefined || handOver({ goods, here }, bagOf(bag, HELD_ITEMS_MAX), bequest.heir)) {
    abandoned.delete(bag);
    heirs.delete(bag);
    return;
  }
  heirs.update(bag, { triesAt: now + waitAfter(now - listed.reportedAt) });
}

/** Returns the time until the next try for an heir who has waited this long. */
export function waitAfter(waitedMs: number): number {
  return Math.min(Math.max(WAIT_MS_MIN, Math.floor(waitedMs / WAIT_SHARE)), WAIT_MS_MAX);
}

/** Returns whether the bag is empty now. */
export function handOver({ goods, here }: Pick<Context, 'goods' | 'here'>, from: Bag, heir: number | null): boolean {
  if (goods.restriction(bagNumber(from)) === 'goods-held') return false;
  if (heir === null) return goods.try.take(from, 'all') === undefined;
  const { gold = 0, items = [], stacks = {} } = goods.of(from) ?? {};
  if (gold + items.length + Object.keys(stacks).length === 0) return true;
  if (isGone(here, heir)) {
    noteLimit('abandoned-bags', GOODS);
    return false;
  }
  if (goods.try.move(from, heir, 'all') === undefined) return true;
  moveWhatFits(goods, from, heir);
  return false;
}

/** A bag may be larger than a player's, so all of it might never fit at once. */
function moveWhatFits(goods: ItemHoldings, from: Bag, heir: number): void {
  const { gold = 0, items = [], stacks = {} } = goods.of(from) ?? {};
  const fitting = (most: number, more: (count: number) => Parameters<ItemHoldings['room']>[1]): number =>
    largest(most, (count) => goods.room(heir, more(count)) === undefined);
  goods.try.move(from, heir, { gold: fitting(gold, (count) => ({ gold: count })) });
  const room = fitting(items.length, (count) => ({ items: count }));
  goods.try.move(from, heir, { items: items.slice(0, room).map(({ id }) => id) });
  for (const [kind, most = 0] of Object.entries(stacks)) {
    const count = fitting(most, (each) => ({ stacks: [{ kind, count: each }] }));
    if (count > 0) goods.try.move(from, heir, { stacks: [{ kind, count }] });
  }
}

/** Returns the largest count up to `most` that fits, or 0. */
function largest(most: number, fits: (count: number) => boolean): number {
  if (most === 0 || !fits(1)) return 0;
  let [low, high] = [1, most];
  while (low < high) {
    const middle = low + Math.ceil((high - low) / 2);
    if (fits(middle)) low = middle;
    else high = middle - 1;
  }
  return low;
}
