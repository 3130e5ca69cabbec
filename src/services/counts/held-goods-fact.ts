// Asks a copy of a log for goods that players can't use: those of removed features, and those in skipped events.
//
// `auditor.ts` adds the answers to the copy's facts for `status`, and `host/code/log-trial` asks after a change that it tries.
import type { Group } from '../../runtime/group.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import { serviceQuery, serviceValue } from '../../wire/calls/command.ts';
import { HELD_GOODS, type HeldByFeature, heldGoods } from '../../wire/economy/held-goods.ts';
import { SKIPPED_EVENTS, skippedEvents, WAITING_EVENTS, waitingEvents } from '../../wire/events/skipped-events.ts';

type Copy = Pick<Group, 'read'>;

export function heldByRemoved(copy: Copy): readonly HeldByFeature[] {
  return listOf(copy, { name: HELD_GOODS, shape: heldGoods });
}

/** Empty unless a removed feature holds something, or the log keeps skipped or waiting events. */
export function heldGoodsFact(copy: Copy): Readonly<Record<string, unknown>> {
  const lists = {
    [HELD_GOODS]: heldByRemoved(copy),
    [SKIPPED_EVENTS]: listOf(copy, { name: SKIPPED_EVENTS, shape: skippedEvents }),
  };
  const query = { name: WAITING_EVENTS, shape: waitingEvents };
  const waiting = serviceValue(query, copy.read(serviceQuery(query, null))) ?? 0;
  const filled = Object.entries(lists).filter(([, { length }]) => length > 0);
  return { ...Object.fromEntries(filled), ...(waiting > 0 && { [WAITING_EVENTS]: waiting }) };
}

function listOf<Item>(
  copy: Copy,
  query: { readonly name: string; readonly shape: Shape<null, readonly Item[], never> },
): readonly Item[] {
  return serviceValue(query, copy.read(serviceQuery(query, null))) ?? [];
}
