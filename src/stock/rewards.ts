// Rewards: the world gives gold and items, and pays each reward once per player.
//
// Eventually consistent features request rewards through outbox tasks. A task may arrive twice, or from both sides of a
// partition, so one log decides here. Guarantee: linearizable, in the log of `holdings`.
// 1. A player never gets the same reward twice, whoever requests it and however often.
// 2. If the holdings are closed or full, the reward isn't paid, and can be requested again. The same goes for a kind
//    that the world's catalogue lacks.
import {
  call,
  eventTo,
  feature,
  type ObjectOf,
  push,
  schemaOf,
  type StockFeature,
  stockFeature,
  t,
  table,
} from '../authoring/index.ts';
import { type CarriedGoods, catalogueGoods, PLAIN_GOODS } from '../system/carried-goods.ts';
import { mintGoods } from '../system/new-goods.ts';
import { GOLD_MAX } from '../wire/calls/calls.ts';
import type { EventShape } from '../wire/events/events.ts';
import { NO_STACKS } from '../wire/economy/goods.ts';
import type { Schema } from '../wire/schema.ts';
import { STORE } from '../wire/calls/levels.ts';
import type { ErrandCall } from '../world/convergent/feature.ts';

/** This limit applies to one player. */
const REWARDS_MAX = Number.MAX_SAFE_INTEGER;

/** `reward` has the form `feature/thing`, so that features don't clash. `item` is a kind of item, or `null`. */
const given = { player: t.player, reward: t.text(1, 64) };
const reward = { ...given, gold: t.int(0, GOLD_MAX), item: t.text(1, 32).optional };
export type Reward = ObjectOf<typeof reward>;

/** The reliable call by which a convergent feature pays a reward. It pays each player once, however often it's made. */
export const rewardOnce: ErrandCall<Reward> = { name: 'rewards.pay', args: schemaOf(reward) as Schema<Reward> };

/** The event that answers `rewardOnce`. It says that the player has the reward, from this call or an earlier one. */
export const rewardPaid: EventShape<Pick<Reward, 'player' | 'reward'>> = {
  name: 'rewards.paid',
  args: schemaOf(given) as Schema<ObjectOf<typeof given>>,
};

type Calls = ReturnType<typeof callsOf>;

function callsOf(goods: CarriedGoods) {
  return feature('linearizable', {
    holdings: goods.holdings,
    /** Lists the rewards that each player has received. */
    rewarded: table({ player: t.player.key, rewards: t.list(t.text(64), REWARDS_MAX) }),
    paid: push({ reward: reward.reward, gold: t.int, item: t.int.optional }),
    refused: push({ reward: reward.reward, reason: t.text(64) }),
    hasIt: eventTo(rewardPaid, () => [STORE]),
  })
    .savedAs(goods.version, { rewarded: { name: 'rewards', told: [], ordered: [] } })
    .commandsBy('service', {
      pay: call(
        { takes: reward },
        ({ holdings, rewarded, tell, trySend }, { player, reward: what, gold, item: kind }) => {
          const known = rewarded.get(player)?.rewards ?? [];
          if (!known.includes(what)) {
            const wanted = { gold, items: kind === null ? [] : [kind], stacks: NO_STACKS };
            const made = mintGoods(goods, holdings, player, wanted);
            if ('reason' in made) return tell(player, 'refused', { reward: what, reason: made.reason });
            tell(player, 'paid', { reward: what, gold, item: made.items[0] ?? null });
            rewarded.put({ player, rewards: [...known, what] });
          }
          // If the queue is full, the player claims again, which sends the event again.
          trySend('hasIt', { player, reward: what });
        },
      ),
    });
}

export const rewards: StockFeature<Calls> = stockFeature('rewards', callsOf(PLAIN_GOODS));

/** Returns the version for worlds with a catalogue. A kind that stacks adds one to the player's stack. */
export function catalogueRewards(): StockFeature<Calls> {
  return stockFeature('rewards', callsOf(catalogueGoods()));
}
