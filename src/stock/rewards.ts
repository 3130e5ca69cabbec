// Rewards: the world gives gold and items, and pays each reward once per player.
//
// Eventually consistent features request rewards through outbox tasks. A task may arrive twice, or from both sides of a
// partition, so one log decides here. Guarantee: linearizable, in the log of `holdings`.
// 1. A player never gets the same reward twice, whoever requests it and however often.
// 2. If the holdings are closed or full, the reward isn't paid, and can be requested again.
import {
  call,
  eventTo,
  feature,
  holdings,
  type ObjectOf,
  push,
  schemaOf,
  type StockFeature,
  stockFeature,
  t,
  table,
} from '../authoring/index.ts';
import { GOLD_MAX } from '../wire/calls.ts';
import type { EventShape } from '../wire/events.ts';
import type { Schema } from '../wire/schema.ts';
import { STORE } from '../wire/levels.ts';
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

const calls = feature('linearizable', {
  holdings,
  /** Lists the rewards that each player has received. */
  rewarded: table({ player: t.player.key, rewards: t.list(t.text(64), REWARDS_MAX) }),
  paid: push({ reward: reward.reward, gold: t.int, item: t.int.optional }),
  refused: push({ reward: reward.reward, reason: t.text(64) }),
  hasIt: eventTo(rewardPaid, () => [STORE]),
})
  .savedAs(1, { rewarded: { name: 'rewards', told: [], ordered: [] } })
  .commandsBy('service', {
    pay: call(
      { takes: reward },
      ({ holdings, rewarded, tell, trySend }, { player, reward: what, gold, item: kind }) => {
        const known = rewarded.get(player)?.rewards ?? [];
        if (!known.includes(what)) {
          const reason = holdings.room(player, { gold, items: kind === null ? 0 : 1 });
          if (reason !== undefined) return tell(player, 'refused', { reward: what, reason });
          holdings.earn(player, gold);
          tell(player, 'paid', { reward: what, gold, item: kind === null ? null : holdings.make(player, kind) });
          rewarded.put({ player, rewards: [...known, what] });
        }
        // If the queue is full, the player claims again, which sends the event again.
        trySend('hasIt', { player, reward: what });
      },
    ),
  });

export const rewards: StockFeature<typeof calls> = stockFeature('rewards', calls);
