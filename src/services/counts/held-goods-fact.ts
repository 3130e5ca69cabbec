// Asks a copy of a log for goods that players can't use: those of removed features, and those in skipped events.
//
// `auditor.ts` adds the answers to the copy's facts for `status`, and `host/code/log-trial` asks after a change that it tries.
import type { Group } from '../../runtime/group.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import { serviceQuery, serviceValue } from '../../wire/calls/command.ts';
import { HELD_GOODS, type HeldByFeature, heldGoods } from '../../wire/economy/held-goods.ts';
import { SKIPPED_EVENTS, skippedEvents } from '../../wire/events/skipped-events.ts';

type Copy = Pick<Group, 'read'>;

export function heldByRemoved(copy: Copy): readonly HeldByFeature[] {
  return listOf(copy, { name: HELD_GOODS, shape: heldGoods });
}

/** Empty unless a removed feature holds something, or the log keeps skipped events. */
export function heldGoodsFact(copy: Copy): Readonly<Record<string, unknown>> {
  const lists = {
    [HELD_GOODS]: heldByRemoved(copy),
    [SKIPPED_EVENTS]: listOf(copy, { name: SKIPPED_EVENTS, shape: skippedEvents }),
  };
  return Object.fromEntries(Object.entries(lists).filter(([, { length }]) => length > 0));
}

function listOf<Item>(
  copy: Copy,
  query: { readonly name: string; readonly shape: Shape<null, readonly Item[], never> },
): readonly Item[] {
  return serviceValue(query, copy.read(serviceQuery(query, null))) ?? [];
}
