// Staff get the totals of all shards, although goods are moving between them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { done, rejected } from '../../../src/base/errors.ts';
import { readShardTotals } from '../../../src/services/outside/shard-totals.ts';
import { decodeReply, encodeReply } from '../../../src/wire/calls/command.ts';
import { auditShards } from '../../../src/wire/economy/shard-calls.ts';
import { SHARD_COUNT, shardCountReply } from '../../../src/wire/economy/shard-count.ts';
import { decodeWith, encodeWith, integer, object, type Schema } from '../../../src/wire/schema.ts';

const ITEMS = { itemsMinted: 0, itemsHeld: 0, itemsLocked: 0, itemsConsumed: 0 };
const TOTALS = { players: 2, goldMinted: 200, goldHeld: 200, goldLocked: 0, ...ITEMS };
const NO_TRAFFIC = { goldSent: 0, goldTaken: 0, itemsSent: 0, itemsTaken: 0 };
const goods: Schema<unknown> = object(Object.fromEntries(Object.keys(TOTALS).map((name) => [name, integer(0, 200)])));

/** Both shards begin with 100 gold. The second hasn't taken the gold that the first has sent. */
function countOf(goldSent: number): unknown {
  const held = { ...TOTALS, goldMinted: 100 - goldSent, goldHeld: 100 - goldSent };
  const traffic = { ...NO_TRAFFIC, goldSent };
  const values: Readonly<Record<string, Uint8Array>> = {
    'holdings.audit': encodeWith(goods, held),
    'shards.audit': encodeWith(auditShards.value, traffic),
  };
  const read = (call: string): Uint8Array =>
    encodeReply({ ...(values[call] === undefined ? rejected('unknown-call') : done(values[call])), order: 1 });
  const reply = decodeReply(shardCountReply(read, 1));
  return reply.kind === 'done' ? decodeWith(SHARD_COUNT.value, reply.value) : assert.fail();
}

test('gold on its way to another shard is counted once', async () => {
  for (const sent of [0, 2]) {
    const ask = async (log: number) => done(countOf(log === 1 ? sent : 0));
    assert.deepEqual(
      await readShardTotals({ name: 'holdings.audit', value: goods }, { shards: [1, 2], ask }),
      done(TOTALS),
    );
  }
});
