// Staff get the totals of all shards, and learn when goods have moved during the count.
import assert from 'node:assert/strict';
import test from 'node:test';
import { done, type Outcome, rejected } from '../../../src/base/errors.ts';
import { type NamedQuery, readShardTotals } from '../../../src/services/outside/shard-totals.ts';
import { nothing } from '../../../src/wire/schema.ts';

const ITEMS = { itemsMinted: 0, itemsHeld: 0, itemsLocked: 0, itemsConsumed: 0 };

/** Two shards on nodes of 0.3.0 begin with 100 gold each. The first sends one after each of its first counts. */
function totalsAfter(sends: number) {
  let sent = 0;
  const answer = (log: number, other?: NamedQuery): Outcome<unknown> => {
    const goldSent = log === 1 ? sent : 0;
    if (other?.name === 'shards.audit') return done({ goldSent, goldTaken: 0, itemsSent: 0, itemsTaken: 0 });
    if (other !== undefined) return rejected('unknown-call');
    if (log === 1 && sent < sends) sent += 1;
    return done({ players: 2, goldMinted: 100 - goldSent, goldHeld: 100 - goldSent, goldLocked: 0, ...ITEMS });
  };
  return readShardTotals(
    { name: 'holdings.audit', value: nothing },
    { shards: [1, 2], ask: async (...words) => answer(...words) },
  );
}

test('gold that leaves a shard during its count is counted once, or the answer has a warning', async () => {
  const totals = done({ players: 2, goldMinted: 200, goldHeld: 200, goldLocked: 0, ...ITEMS });
  for (const sends of [0, 2]) assert.deepEqual(await totalsAfter(sends), totals);
  assert.match((await totalsAfter(9))?.incomplete ?? '', /kept moving/);
});
