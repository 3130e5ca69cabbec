// Answers staff's `holdings.audit` with the totals of all shards, as `status` adds them up.
//
// Gateways and `simulate` ask it. A shard's goods fit its traffic only if both are of one moment.
import { done, type Outcome } from '../../base/errors.ts';
import type { ItemsAudit } from '../../wire/economy/goods.ts';
import { HOMES_AUDIT, type HomesAudit } from '../../wire/economy/homes.ts';
import { auditShards, type ShardsAudit } from '../../wire/economy/shard-calls.ts';
import { auditIn, SHARD_COUNT } from '../../wire/economy/shard-count.ts';
import type { NamedCall } from '../../world/core/named-calls.ts';
import { inAllShards } from '../../world/shards/older/feature.ts';
import { stacksInAllShards } from '../../world/shards/stack-totals.ts';

/** A query without arguments, with the schema of its result. */
export type NamedQuery = Pick<NamedCall, 'name' | 'value'>;

const TRAFFIC: NamedQuery = { name: 'shards.audit', value: auditShards.value };
const HOMES: NamedQuery = { name: HOMES_AUDIT.name, value: HOMES_AUDIT.shape.value };

interface TotalReads {
  readonly shards: readonly number[];
  /** Sends a query to one shard. */
  ask(log: number, query: NamedQuery): Promise<Outcome<unknown>>;
}

interface Count {
  readonly traffic: ShardsAudit;
  /** It's absent in a shard with the older protocol. */
  readonly homes: HomesAudit | undefined;
  /** A world without a catalogue has no stacks. */
  readonly goods: Omit<ItemsAudit, 'stacks'> & Partial<ItemsAudit>;
}

/** Returns `undefined` if the hub alone has the answer. */
export function readShardTotals(call: NamedQuery, reads: TotalReads): Promise<Outcome<unknown>> | undefined {
  return call.name === 'holdings.audit' && reads.shards.length > 1 ? totalsIn(call, reads) : undefined;
}

async function totalsIn(call: NamedQuery, reads: TotalReads): Promise<Outcome<unknown>> {
  const counts: Count[] = [];
  for (const outcome of await Promise.all(reads.shards.map((log) => countAtOnce(log, call, reads)))) {
    if (outcome.kind !== 'done') return outcome;
    counts.push(outcome.value);
  }
  return done(summed(counts));
}

async function countAtOnce(log: number, call: NamedQuery, reads: TotalReads): Promise<Outcome<Count>> {
  const count = await reads.ask(log, SHARD_COUNT);
  if (count.kind !== 'done') return count;
  const replies = count.value as readonly Uint8Array[];
  const goods = auditIn(replies, call);
  if (goods.kind !== 'done') return goods;
  const traffic = auditIn(replies, TRAFFIC);
  if (traffic.kind !== 'done') return traffic;
  const homes = auditIn(replies, HOMES);
  return done({
    goods: goods.value,
    traffic: traffic.value,
    homes: homes.kind === 'done' ? homes.value : undefined,
  } as Count);
}

/** Goods between two shards count as held. */
function summed(counts: readonly Count[]): Count['goods'] {
  const books = counts.map(({ traffic, goods, homes }) => ({ ...traffic, ...goods, homes }));
  const { goldOnItsWay: _gold, itemsOnTheirWay: _items, ...totals } = inAllShards(books);
  if (counts.every(({ goods }) => goods.stacks === undefined)) return totals;
  const stacks = stacksInAllShards(counts.map(({ goods, traffic }) => ({ ...goods, traffic: traffic.stacks })));
  return { ...totals, stacks: stacks.map(({ underWay, ...kind }) => ({ ...kind, held: kind.held + underWay })) };
}
