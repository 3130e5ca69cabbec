// The cache that needs no server.
import assert from 'node:assert/strict';
import test from 'node:test';
import { takeReachedLimits } from '../../src/base/reached-limits.ts';
import { VirtualClock } from '../support/virtual-clock.ts';
import { systemClock } from '../../src/adapters/node/clock.ts';
import { MemoryCache } from '../../src/services/cache/memory-cache.ts';
import { testCacheContract } from '../support/cache-contract.ts';

testCacheContract('memory', async () => new MemoryCache(systemClock));

test('a full cache reports a rate limit that it ends early, and none that was over', async () => {
  const clock = new VirtualClock();
  const [cache, pace] = [new MemoryCache(clock), { everyMs: 1_000, burst: 1 }];
  takeReachedLimits();
  for (let key = 0; key <= 100_000; key++) void cache.charge(`${key}`, pace);
  assert.partialDeepStrictEqual(takeReachedLimits(), [{ limit: 'rate-limits', times: 1 }]);
  clock.advance(2_000);
  await cache.charge('later', pace);
  assert.deepEqual(takeReachedLimits(), []);
});
