// A query that reads a shard's goods and its traffic at one moment. Each log answers it by itself.
//
// `services/outside/shard-totals.ts` asks it, because separate queries of a busy shard never fit together.
import { done, type Outcome } from '../../base/errors.ts';
import { decodeReply, encodeReply } from '../calls/command.ts';
import { decodeWith, encodeWith, list, octets, type Schema } from '../schema.ts';
import { HOMES_AUDIT } from './homes.ts';

const COUNTED = ['holdings.audit', 'shards.audit', HOMES_AUDIT.name];

/** Its value has the encoded reply to each of the three audits. */
export const SHARD_COUNT = { name: '$shard-count', value: list(octets(Number.MAX_SAFE_INTEGER), COUNTED.length) };

/** `read` answers a query without arguments. */
export function shardCountReply(read: (call: string) => Uint8Array, order: number): Uint8Array {
  return encodeReply({ ...done(encodeWith(SHARD_COUNT.value, COUNTED.map(read))), order });
}

/** Returns the answer that the audit would have given alone. */
export function auditIn(
  count: readonly Uint8Array[],
  { name, value }: { readonly name: string; readonly value: Schema<unknown> },
): Outcome<unknown> {
  const reply = decodeReply(count[COUNTED.indexOf(name)] ?? new Uint8Array(0));
  return reply.kind === 'done' ? done(decodeWith(value, reply.value)) : reply;
}
