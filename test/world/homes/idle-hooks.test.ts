// A copy that has just loaded its state visits every feature, and the other copies skip the idle ones.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { effect, feature, holdings, t, world } from 'bluemarble';
import { TIME_ENTRY } from '../../../src/runtime/applied-state.ts';
import { LinkedHomes } from '../../support/linked-homes.ts';
import { accept, recover } from '../../support/lost-shards.ts';

const till = feature('linearizable', {
  goods: holdings,
  post: effect({ takes: { player: t.player } }, async () => {}),
}).finished('post', ({ goods }, _, { player }) => void goods.earn(player, 1));

test('a hub that restarts while the shards compare their trades keeps the state of its other copies', () => {
  const homes = new LinkedHomes(world({ till }));
  const { hub } = homes;
  homes.enter(1);
  accept(homes);
  hub.restore(hub.machine.snapshot());
  hub.apply(TIME_ENTRY);
  assert.ok(hub.replaysAlike(), 'the copies differ during the comparison');
  recover(homes);
  assert.ok(hub.replaysAlike(), 'the copies differ afterwards');
});
