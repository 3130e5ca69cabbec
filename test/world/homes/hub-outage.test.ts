// Shows that a hub doesn't blame the homes for its own outage.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, holdings, t, table, world } from '../../../src/index.ts';
import { LinkedHomes } from '../../support/linked-homes.ts';

const wages = feature('linearizable', { holdings, due: table({ player: t.player.key, at: t.time }) })
  .commands({ work: ({ due, player, now }) => void due.put({ player, at: now + 5_000 }) })
  .at('due.at', ({ holdings: goods, due }, { player }) => {
    goods.earn(player, 7);
    due.delete(player);
  });

test('a timer that waited for a slot when the hub went down runs as soon as the hub is back', () => {
  const homes = new LinkedHomes(world({ wages }, { stock: [], newPlayers: { gold: 0 } }));
  homes.enter(1);
  homes.play(1, 'wages.work');
  homes.pass(4_500);
  homes.wait(500);
  homes.hub.tick();
  assert.equal(homes.hub.stateOf('$homes').jobs.size, 1);
  homes.wait(60_000);
  homes.settle();
  assert.equal(homes.goodsOf(1).gold, 7);
});
