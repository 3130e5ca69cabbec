// Shards under any order of events: `test/support/shards-play.ts` says what players do.
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { stall } from '../../sim/worlds/stall.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { LinkedShards } from '../../support/linked-shards.ts';
import { anyStep, ShardsPlay } from '../../support/shards-play.ts';

test('in any order of events gold and items stay whole, and every player finds what is his', async () => {
  const done = new Set<string>();
  await fc.assert(
    fc.property(fc.array(anyStep, { minLength: 60, maxLength: 160 }), (steps) => {
      const play = new ShardsPlay(new LinkedShards([stall as Feature]));
      for (const each of steps) play.do(each);
      play.end();
      for (const call of play.done) done.add(call);
    }),
    { numRuns: Number(process.env['RUNS'] ?? 40), seed: Number(process.env['SEED'] ?? 7) },
  );
  const all = ['give', 'offer', 'accept', 'withdraw'].map((call) => `trade.${call}`);
  const hall = [
    'auctions.open',
    'auctions.bid',
    'mail.send',
    'mail.take',
    'mail.return',
    'freight.store',
    'rewards.pay',
  ];
  const steps = ['pay', 'payBack', 'give', 'melt'].map((call) => `stall.${call}`);
  assert.deepEqual(
    [...all, ...hall, ...steps].filter((call) => !done.has(call)),
    [],
  );
});
