// Lets a death reach the costs that its player has reserved.
//
// The hub can't end a reservation, because its rule may have run. So `$goods` notes where the player's other goods went,
// and sends a refund after them.
import { column, t } from '../../../wire/columns.ts';
import { bagNumber, isBag, logOfBag } from '../../../wire/economy/bags.ts';
import { stackList } from '../../../wire/economy/goods.ts';
import { type Caller, GOODS, NAME_CHARACTERS_MAX } from '../../../wire/economy/orders.ts';
import { text } from '../../../wire/schema.ts';
import { tableNamed } from '../../../world/core/counting.ts';
import { isRevised } from '../../../world/core/revision.ts';
import { type ForfeitsHolds, isGift, moveGoods, type Owner } from '../../goods/goods-moves.ts';
import type { FeatureState } from '../../core/feature-state.ts';
import type { ItemStake } from '../../goods/item-holdings.ts';
import type { FeaturePlan } from '../../core/plan.ts';
import { table } from '../../core/table.ts';
import type { OrderTools } from '../order-work.ts';
import { hubOf } from '../../../world/shards/state.ts';

/** `id` names the reservation. `to` has the JSON of an owner, or of `null` if the goods were destroyed. */
const forfeits = table({ id: t.text(NAME_CHARACTERS_MAX).key, to: column<string>(text(0, NAME_CHARACTERS_MAX)) });

export interface Forfeit {
  readonly id: string;
  readonly to: string;
}

/** Adds the table to the plan of `$goods`. */
export function withForfeits(plan: FeaturePlan): FeaturePlan {
  return { ...plan, parts: { ...plan.parts, forfeits }, storage: { ...plan.storage, forfeits: { told: [] } } };
}

/** It reads the tables directly, so that other players' costs take no steps from the rule that kills. */
export const forfeiting: ForfeitsHolds<FeatureState> = {
  '~forfeit'(state, player, to) {
    const noted = tableNamed<Forfeit>(state, `${GOODS}.forfeits`);
    for (const { id, by } of tableNamed<{ readonly id: string; readonly by: Caller }>(state, `${GOODS}.reservations`))
      if (by.player === player && !noted.has(id)) noted.insert({ id, to: JSON.stringify(to) });
  },
};

/** Treats a refund as the death has treated the player's other goods. If it can't follow those, the player keeps it. */
export function forfeitRefund(tools: OrderTools, player: number, refund: ItemStake, forfeit: Forfeit): void {
  const { goods } = tools;
  const [to, restriction] = [JSON.parse(forfeit.to) as Owner | null, goods.restriction(player)];
  if (restriction === 'goods-held') return;
  if (to === null) return void goods.take(player, refund);
  const isGiven = isGift({ from: player, to });
  if (!isReachable(tools, to) || (isGiven && restriction !== undefined)) return;
  const { gold = 0, items = [], stacks } = isGiven ? tradeableIn(tools, refund) : refund;
  const stake = { gold, items, stacks: stackList(stacks) };
  moveGoods(tools, { from: player, to, stake }, isRevised(tools.call.here, 'all-goods-count'));
}

function tradeableIn({ goods }: OrderTools, { gold = 0, items = [], stacks }: ItemStake): ItemStake {
  return {
    gold,
    items: items.filter((id) => goods.isTradeable({ items: [id] })),
    stacks: stackList(stacks).filter((stack) => goods.isTradeable({ stacks: [stack] })),
  };
}

/** An empty bag may have lost its row. A region then reports it as abandoned, but nobody would notice it in the economy. */
function isReachable({ ledger, call }: OrderTools, to: Owner): boolean {
  return !isBag(to) || logOfBag(bagNumber(to)) !== hubOf(call.here) || ledger.isFilled(bagNumber(to));
}
