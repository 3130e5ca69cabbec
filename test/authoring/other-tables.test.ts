// A command writes the tables of another feature in its log, in the same step as its own.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, reject, t, table, takes, world } from 'bluemarble';
import { AuthoredGroup } from '../support/authored-group.ts';

function shopWorld() {
  const bag = feature('linearizable', { items: table({ id: t.id, owner: t.player.index, rotsAt: t.time }) })
    .at('items.rotsAt', ({ items }, { id }) => void items.delete(id))
    .queries({ mine: ({ items, player }) => items.by('owner', player).map(({ id }) => id) });
  const shop = feature('linearizable', { bag, sales: table({ id: t.id }) })
    .commands({
      buy: takes({ ends: t.word('well', 'rejected', 'thrown') }, ({ bag: { items }, sales, player, now }, { ends }) => {
        sales.insert({});
        const { id } = items.insert({ owner: player, rotsAt: now + 60_000 });
        if (ends === 'thrown') throw new Error('a bug');
        return ends === 'rejected' ? reject('sold-out') : id;
      }),
    })
    .queries({
      sold: ({ sales }) => sales.count,
      // @ts-expect-error: a query only reads.
      steal: ({ bag: { items } }) => items.delete(1),
    });
  return world({ bag, shop });
}

test("a command writes another feature's table, whose numbers, indexes and timers follow", () => {
  const group = new AuthoredGroup(shopWorld());
  const ann = group.player(1);
  assert.deepEqual([ann('shop.buy', { ends: 'well' }), ann('shop.buy', { ends: 'well' })], [1, 2]);
  assert.deepEqual(ann('bag.mine'), [1, 2]);
  group.timeMs += 60_000;
  assert.equal(ann('shop.buy', { ends: 'well' }), 3);
  assert.deepEqual(ann('bag.mine'), [3]);
});

test('a command that rejects or throws changes neither feature', () => {
  const ann = new AuthoredGroup(shopWorld()).player(1);
  assert.equal(ann('shop.buy', { ends: 'rejected' }), 'sold-out');
  assert.equal(ann('shop.buy', { ends: 'thrown' }), 'faulty-call');
  assert.deepEqual([ann('bag.mine'), ann('shop.sold')], [[], 0]);
  assert.equal(ann('shop.buy', { ends: 'well' }), 1);
});

test("a query can't write another feature's table", () => {
  const ann = new AuthoredGroup(shopWorld()).player(1);
  ann('shop.buy', { ends: 'well' });
  assert.equal(ann('shop.steal'), 'faulty-call');
  assert.deepEqual(ann('bag.mine'), [1]);
});
