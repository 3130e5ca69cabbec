// Answers staff's `holdings.audit` with the totals of all shards, as `status` adds them up.
//
// Gateways and `simulate` ask it. A shard's goods fit its traffic only if both are of one moment.
// Invariant: the answer is exact, or has the field `incomplete`.
import { done, type Outcome } from '../../base/errors.ts';
import type { ItemsAudit } from '../../wire/economy/goods.ts';
import { HOMES_AUDIT, type HomesAudit } from '../../wire/economy/homes.ts';
import { auditShards, type ShardsAudit } from '../../wire/economy/shard-calls.ts';
import { auditIn, SHARD_COUNT } from '../../wire/economy/shard-count.ts';
import type { StaffAnswer } from '../../wire/staff/outside-call.ts';
import type { NamedCall } from '../../world/core/named-calls.ts';
import { inAllShards } from '../../world/shards/older/feature.ts';
import { stacksInAllShards } from '../../world/shards/stack-totals.ts';

/** A node of 0.3.0 needs a quiet moment. A busy shard has none, so the answer then comes with a warning. */
const COUNTS_MAX = 3;
const INCOMPLETE =
  'Goods kept moving between shards, so these totals may miss some, or count them twice. `bluemarble status` has exact ones.';

/** A query without arguments, with the schema of its result. */
export type NamedQuery = Pick<NamedCall, 'name' | 'value'>;

const TRAFFIC: NamedQuery = { name: 'shards.audit', value: auditShards.value };
const HOMES: NamedQuery = { name: HOMES_AUDIT.name, value: HOMES_AUDIT.shape.value };

interface TotalReads {
  readonly shards: readonly number[];
  /** Sends the call to one shard, or `other` in its place. */
  ask(log: number, other?: NamedQuery): Promise<Outcome<unknown>>;
}

interface Flows {
  readonly traffic: ShardsAudit;
  /** It's absent in a shard with the older protocol. */
  readonly homes: HomesAudit | undefined;
}

interface Count extends Flows {
  /** A world without a catalogue has no stacks. */
  readonly goods: Omit<ItemsAudit, 'stacks'> & Partial<ItemsAudit>;
  readonly isExact: boolean;
}

/** Returns `undefined` if the hub alone has the answer. */
export function readShardTotals(call: NamedQuery, reads: TotalReads): Promise<Totals> | undefined {
  return call.name === 'holdings.audit' && reads.shards.length > 1 ? totalsIn(call, reads) : undefined;
}

type Totals = Outcome<unknown> & Pick<StaffAnswer, 'incomplete'>;

async function totalsIn(call: NamedQuery, reads: TotalReads): Promise<Totals> {
  const counts: Count[] = [];
  for (const outcome of await Promise.all(reads.shards.map((log) => countAtOnce(log, call, reads)))) {
    if (outcome.kind !== 'done') return outcome;
    counts.push(outcome.value);
  }
  return { ...done(summed(counts)), ...(counts.some(({ isExact }) => !isExact) && { incomplete: INCOMPLETE }) };
}

async function countAtOnce(log: number, call: NamedQuery, reads: TotalReads): Promise<Outcome<Count>> {
  const count = await reads.ask(log, SHARD_COUNT);
  if (count.kind === 'rejected' && count.reason === 'unknown-call') return countIn(log, reads);
  if (count.kind !== 'done') return count;
  const replies = count.value as readonly Uint8Array[];
  return countIn(log, { ...reads, ask: async (_log, other = call) => auditIn(replies, other) });
}

async function countIn(log: number, reads: TotalReads): Promise<Outcome<Count>> {
  let before = await flowsIn(log, reads);
  for (let counts = 1; before.kind === 'done'; counts++) {
    const goods = await reads.ask(log);
    if (goods.kind !== 'done') return goods;
    const after = await flowsIn(log, reads);
    if (after.kind !== 'done') return after;
    const isExact = markOf(before.value) === markOf(after.value);
    if (isExact || counts === COUNTS_MAX) return done({ ...after.value, goods: goods.value as ItemsAudit, isExact });
    before = after;
  }
  return before;
}

async function flowsIn(log: number, { ask }: TotalReads): Promise<Outcome<Flows>> {
  const [traffic, homes] = await Promise.all([ask(log, TRAFFIC), ask(log, HOMES)]);
  if (traffic.kind !== 'done') return traffic;
  if (homes.kind !== 'done' && homes.kind !== 'rejected') return homes;
  return done({ traffic: traffic.value, homes: homes.kind === 'done' ? homes.value : undefined } as Flows);
}

/** These counters only rise, so equal marks mean that none has changed in between. */
function markOf({ traffic: { goldSent, goldTaken, itemsSent, itemsTaken, stacks }, homes }: Flows): string {
  return JSON.stringify([goldSent, goldTaken, itemsSent, itemsTaken, stacks, homes?.itemsMade, homes?.itemsArrived]);
}

/** Goods between two shards count as held. */
function summed(counts: readonly Count[]): Count['goods'] {
  const books = counts.map(({ traffic, goods, homes }) => ({ ...traffic, ...goods, homes }));
  const { goldOnItsWay: _gold, itemsOnTheirWay: _items, ...totals } = inAllShards(books);
  if (counts.every(({ goods }) => goods.stacks === undefined)) return totals;
  const stacks = stacksInAllShards(counts.map(({ goods, traffic }) => ({ ...goods, traffic: traffic.stacks })));
  return { ...totals, stacks: stacks.map(({ underWay, ...kind }) => ({ ...kind, held: kind.held + underWay })) };
}
