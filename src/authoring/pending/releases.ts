// Releases the locks of a record in each log that has some of them.
//
// `outcomes.ts` calls it. A lock on a player's row is wherever that player is. Any other lock is in the rule's own log,
// which knows the logs that have got a copy.
import { encodeEvent, type EventShape } from '../../wire/events/events.ts';
import { boolean, integer, object, text } from '../../wire/schema.ts';
import { type EventContext, type EventTaker, taker } from '../../world/core/feature.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { zoneHooksOf } from '../../world/division/zone-guard.ts';
import { post } from '../../world/zones/letters.ts';
import type { Zone } from '../../world/zones/zone.ts';
import type { ZonedRules } from '../zones/zoned-rules.ts';
import type { PendingRecord, PendingRows, Release, WithPending } from './pending-rows.ts';

const args = object({ id: text(1, 64), player: integer(0, Number.MAX_SAFE_INTEGER), isAside: boolean() });

function unlockedOf(feature: string): EventShape<Release & { readonly player: number }> {
  return { name: `${feature}.unlocked`, args };
}

/** With `isAside`, the locks stay, and only reports pass them. */
export function release(pending: PendingRows, record: PendingRecord, isAside: boolean, context: EventContext): void {
  const { id, owners, log } = record;
  if (pending.releaseOwn({ id, isAside }) === owners.length || zoneHooksOf(context) === undefined) return;
  // A later entry releases the copies, so rows that have just gone back reach their zone first.
  for (const player of new Set(owners))
    nestedContextOf(context).emitSurely(unlockedOf(pending.feature), { id, player, isAside }, log);
}

export function releaseTaker<State extends WithPending & { readonly zoned: ZonedRules }>(
  feature: string,
): EventTaker<State> {
  const unlocked = unlockedOf(feature);
  return taker(unlocked, ({ pending, zoned }: State, { player, ...released }, context) => {
    if (player > 0) zoned.follow(context)?.touches(player);
    const zone = zoneHooksOf(context)?.zone as Zone | undefined;
    for (const log of pending.releaseAll(released)) {
      const body = encodeEvent(unlocked, { ...released, player: 0 });
      // A plain event could overtake the letter with the lock.
      if (zone !== undefined) post(zone, log, 'event', { origin: zone.number, taker: feature, body, hops: 0 });
    }
  });
}
