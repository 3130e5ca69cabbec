// A saga whose step is a command that was written with `feature`, as the manual shows it.
//
// `fragments.test.ts` compares it with the page.
import assert from 'node:assert/strict';
import test from 'node:test';
import { call, feature, holdings, reject, t, world } from 'bluemarble';
import { integer, nothing, object, saga, sagaFeature } from 'bluemarble/feature';
import { type AnyCalls, simulate } from 'bluemarble/test';

const swords = feature('linearizable', { holdings }).commandsBy('service', {
  give: call(
    {
      takes: { player: t.player },
      returns: { item: t.int },
      refuses: ['no-room'],
    },
    ({ holdings }, { player }) => {
      if (holdings.room(player, { items: 1 }) !== undefined) return reject('no-room');
      return { item: holdings.make(player, 'sword') };
    },
  ),
});
const order = object({ player: integer(1, Number.MAX_SAFE_INTEGER) });
const given = object({ item: integer(0, Number.MAX_SAFE_INTEGER) });

// The manual's saga also charges a card. `simulate` would answer that step at random.
const give = { name: 'swords.give', args: order, value: given };
const getSword = saga('getSword', 1, nothing).step('sword', give, ({ player }) => ({ player }));

test('a saga gives a sword by a command for services', async () => {
  const shop = sagaFeature({ name: 'shop', version: 1, sagas: [getSword] });
  const game = await simulate(world({ swords }, { stock: [] }, shop), { shards: 3 });
  const ann = await game.player('ann');
  await (ann as unknown as AnyCalls)['shop']?.['getSword']?.().orThrow();
  await game.pass('1 s');
  const { items } = await ann.holdings.mine().orThrow();
  assert.equal(items.filter(({ kind }) => kind === 'sword').length, 1);
  game.check();
});
