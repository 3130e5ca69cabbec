// Fetches the goods that a studio's event handler spends, if their player lives in another shard.
//
// `.on(…, { spends })` calls it before the handler. The event comes back with the goods, addressed to that handler
// alone. So each of several handlers runs once.
import { InvalidInputError } from '../../../base/errors.ts';
import { GOLD_MAX } from '../../../wire/calls/calls.ts';
import { addressedEvent, encodeEvent, type EventShape } from '../../../wire/events/events.ts';
import { CARRIED_ITEMS_MAX, CARRY, SHARDS } from '../../../wire/economy/journeys.ts';
import { integer, list } from '../../../wire/schema.ts';
import type { EventContext, Travel } from '../../core/feature.ts';
import { runningFeaturesOf } from '../../core/log-features.ts';
import { nestedContextOf } from '../../core/nested-context.ts';
import type { Shards } from '../state.ts';
import { withWholeGoods } from './whole-goods.ts';
import { homeHooksOf } from '../../division/home-hooks.ts';

/** The event travels together with 16 items. */
const SPENDING_EVENT_BYTES_MAX = 1_200;

const amount = integer(0, Number.MAX_SAFE_INTEGER);
const itemIds = list(amount, CARRIED_ITEMS_MAX);

export interface SpendingEvent<Value> {
  /** Names the feature that handles the event. */
  readonly taker: string;
  readonly event: EventShape<Value>;
  readonly value: Value;
}

/** Returns whether the handler has to wait. Throws `InvalidInputError` for wrong use, also in a world with one shard. */
export function waitsForSpending<Value>(
  { taker, event, value }: SpendingEvent<Value>,
  travel: Travel,
  context: EventContext,
): boolean {
  if (travel.player === undefined) {
    throw new InvalidInputError(`spends of "${taker}" on ${event.name} names no player: return { player, … }`);
  }
  const needed = {
    player: amount.parse(travel.player, 'the player of spends'),
    gold: Math.min(amount.parse(travel.gold ?? 0, 'the gold of spends'), GOLD_MAX),
    items: itemIds.parse(travel.items ?? [], 'the items of spends'),
  };
  const body = encodeEvent(event, value);
  if (body.length > SPENDING_EVENT_BYTES_MAX) {
    throw new InvalidInputError(
      `${event.name} has ${body.length} bytes, and an event with spends may have ${SPENDING_EVENT_BYTES_MAX}: send less`,
    );
  }
  const homes = homeHooksOf(context);
  // Older rules name an item's owner only in `spends`.
  if (needed.items.length > 0) homes?.guard.touches(needed.player);
  if (homes !== undefined) return false;
  // A feature that doesn't use holdings has no goods to wait for.
  if (!nestedContextOf(context).commandsNamed('carry').includes(CARRY)) return false;
  const named = context.here.hub === undefined ? travel : withWholeGoods(travel);
  const shards = runningFeaturesOf(context).find(({ feature }) => feature.name === SHARDS)?.state as Shards;
  return shards.fetch({ ...needed, stacks: shards.stacksOf(named) }, addressedEvent, { taker, body }, context.origin);
}
