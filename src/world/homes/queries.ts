// Answers a query under the guard, or says where to ask.
import { rejected } from '../../base/errors.ts';
import { encodeReply, type QueryEnvelope } from '../../wire/calls/command.ts';
import { callerOf } from '../../wire/calls/query-caller.ts';
import { ELSEWHERE } from '../../wire/economy/journeys.ts';
import type { Shard } from './shard.ts';
import { Needs } from './slot-watch.ts';

export function readGuarded(shard: Shard, query: QueryEnvelope, read: () => Uint8Array, order: number): Uint8Array {
  if (shard.guarded(query.call.split('.')[0] ?? '') === undefined) return read();
  const needs = new Needs();
  const reply = shard.watch.during(needs, callerOf(query).player, read);
  if (!shard.watch.lacks(needs)) return reply;
  const [absent = 0] = needs.absent;
  return encodeReply({ ...rejected(ELSEWHERE, String(shard.isHub ? shard.homeOf(absent) : shard.hub)), order });
}
