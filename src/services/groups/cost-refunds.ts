// Refunds the costs that were reserved when a publish removed the goods from the last regional feature.
//
// No region can settle them any more. So the reconciler of each shard's leader releases them, as an operator would.
import { RELEASE_GOODS, releaseGoods } from '../../wire/economy/held-goods.ts';
import { GOODS } from '../../wire/economy/orders.ts';
import { ItemLedger } from '../../world/ledger/item-ledger.ts';
import { askService } from '../calls/ask-service.ts';
import type { AskingRoute } from '../calls/group-calls.ts';
import type { Task, TaskSource } from '../core/reconciler.ts';
import { heldByRemoved } from '../counts/held-goods-fact.ts';
import type { HeldGroups } from './held-groups.ts';

const RELEASE = { name: RELEASE_GOODS, shape: releaseGoods };
/** No other feature can have freed these locks, so their record is certain. */
const ALL_COSTS = { feature: GOODS, force: true };

export function costRefunds(held: HeldGroups, route: AskingRoute): TaskSource {
  const tasks = (): readonly Task[] =>
    [...held.groups].flatMap(([number, group]): readonly Task[] => {
      const parts = held.partsOf(number);
      if (!parts.some(({ state }) => state instanceof ItemLedger) || group.status().role !== 'leader') return [];
      if (!heldByRemoved(group).some(({ feature }) => feature === GOODS)) return [];
      const step = () => askService(route, { group: number, mode: 'command' }, RELEASE, ALL_COSTS);
      return [{ about: `reserved costs of log ${number}`, step, isIdle: true }];
    });
  return { tasks };
}
