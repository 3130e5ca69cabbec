// The outpost of the manual.
import assert from 'node:assert/strict';
import test from 'node:test';
import outpost from '../../examples/outpost.ts';
import { LinkedHomes } from '../support/linked-homes.ts';
import { EconomyReplay, economyScopeOf } from '../../src/world/economy-replay.ts';
import { onlyThese } from '../../src/world/core/feature-versions.ts';

test('a player of another shard chops, builds and stores without waiting for the first answer', () => {
  const homes = new LinkedHomes(outpost);
  const [{ region }, place] = [homes, { lat: 0, lon: -1_000_000_000 }];
  homes.enter(1, homes.shards[1]);
  region.ask(1, 'outpost.chop');
  region.ask(1, 'outpost.build', { place }, place);
  homes.pass(1_000);
  const [{ id }] = region.stateOf('outpost').reading.chests.all();
  region.ask(1, 'outpost.store', { id, wood: 2 }, place);
  homes.pass(1_000);
  assert.deepEqual(region.query(1, 'outpost.look', { id }).value.stacks, { wood: 2 });
  assert.deepEqual([homes.goodsOf(1).stacks, homes.faults], [[{ kind: 'wood', count: 1, locked: 0 }], []]);
  const { gold } = homes.goodsOf(1);
  for (let sale = 0; sale < 2; sale++) region.ask(1, 'outpost.sell');
  homes.pass(1_000);
  assert.equal(homes.goodsOf(1).gold, gold + 3);
  // `sim` and `chaos` judge a world by this replay.
  const replay = new EconomyReplay(economyScopeOf([outpost]) ?? assert.fail());
  for (const { here, features, entries } of homes.logs) replay.replay(here, onlyThese(features), entries);
  const { stacks, audit, requests, openRequests, activity } = replay.findings();
  assert.deepEqual([[...stacks, ...audit, ...requests, ...openRequests], activity.requestsDone], [[], 4]);
});
