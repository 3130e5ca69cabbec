// The first product of the manual is short, and sells as its page says.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { feature, holdings, t, table, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import gemShop, { shop } from '../../examples/gem-shop.ts';
import { readPage } from '../support/manual.ts';

test('a first product takes under 20 lines, and the pretend store sells it without any key', async () => {
  const source = readFileSync(new URL('../../examples/gem-shop.ts', import.meta.url), 'utf8');
  assert.ok(
    source.split('\n').length < 20 && readPage('docs/build/purchases.md').includes(source.replace(/^.*\n/, '')),
  );
  const game = await simulate(gemShop, { pingMs: 150 });
  const me = await game.player('ann');
  const drawn: string[] = [];
  const openCheckout = (_address: string): void => assert.fail('only dev has a page');
  const drawOrders = (orders: readonly { state: string }[]) => void drawn.push(orders.map(({ state }) => state).join());

  me.purchases.begun.on(({ address }) => address && openCheckout(address));
  me.purchases.mine.watch(drawOrders);
  const { order, tag } = await me.purchases.begin({ product: 'gems_550', store: 'stripe' }).orThrow();

  await game.pass('1 s');
  await game.call('purchases.pretend', { order, news: 'pay' }).orThrow();
  await game.pass('1 s');

  assert.partialDeepStrictEqual((await me.holdings.mine().orThrow()).stacks, [{ kind: 'gems', count: 550 }]);
  assert.deepEqual([drawn.at(-1), tag.length], ['delivered', 36]);
});

test('a feature counts the orders of each patron, and a refund takes that back', async () => {
  const patrons = feature('linearizable', { counts: table({ player: t.player.key, orders: t.int }).ownedBy('player') })
    .on(
      shop,
      'paid',
      ({ counts }, { player, quantity }) =>
        counts.put({ player, orders: (counts.get(player)?.orders ?? 0) + quantity }),
      { owner: 'player' },
    )
    .on(
      shop,
      'refunded',
      ({ counts }, { player, quantity }) =>
        counts.put({ player, orders: (counts.get(player)?.orders ?? 0) - quantity }),
      { owner: 'player' },
    );
  const goods = holdings.with({ kinds: [], currencies: ['gems'] });
  const counted = patrons.queries({ mine: ({ counts, player }) => counts.get(player)?.orders });
  const game = await simulate(world({ counted, game: feature('linearizable', { goods }) }, { stock: [shop] }));
  const me = await game.player('ann');
  const { order } = await me.purchases.begin({ product: 'gems_550', store: 'stripe' }).orThrow();
  for (const [news, orders] of [
    ['pay', 1],
    ['refund', 0],
  ] as const) {
    await game.pass('1 s');
    await game.call('purchases.pretend', { order, news }).orThrow();
    await game.pass('1 s');
    assert.equal(await me.counted.mine().orThrow(), orders);
  }
});
