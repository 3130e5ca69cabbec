// Asks a copy of a log which gold and items its removed features still hold.
//
// `auditor.ts` adds the answer to the copy's facts for `status`, and `host/log-trial` asks after a change that it tries.
import type { Group } from '../runtime/group.ts';
import { decodeReply, encodeQuery } from '../wire/command.ts';
import { HELD_GOODS, type HeldByFeature, heldGoods } from '../wire/held-goods.ts';
import { decodeWith, encodeWith } from '../wire/schema.ts';

export function heldByRemoved(copy: Pick<Group, 'read'>): readonly HeldByFeature[] {
  const args = encodeWith(heldGoods.args, null);
  const reply = decodeReply(copy.read(encodeQuery({ player: 0, call: HELD_GOODS, args })));
  return reply.kind === 'done' ? decodeWith(heldGoods.value, reply.value) : [];
}

/** Empty unless a removed feature holds something. */
export function heldGoodsFact(copy: Pick<Group, 'read'>): Readonly<Record<string, unknown>> {
  const held = heldByRemoved(copy);
  return held.length === 0 ? {} : { [HELD_GOODS]: held };
}
