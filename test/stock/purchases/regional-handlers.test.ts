// A regional feature handles `paid` and `refunded`. Bao buys in Asia, and Ann stays in Europe.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, t as types, table, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { shopParts } from '../../support/shop-world.ts';
import { WITH_KEY } from '../../support/test-store.ts';

const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const onMaps = (realms: boolean) => ({ maps: tilemaps({ town }, { start: 'town', realms }) });
const WORLDS = {
  'two realms': { parts: onMaps(true), options: { realms: ['eu', 'asia'] }, isApart: true },
  'one realm that may get more': { parts: onMaps(true), options: {}, isApart: false },
  'maps without realms': { parts: onMaps(false), options: {}, isApart: false },
  'the Earth': { parts: {}, options: {}, isApart: true },
};

for (const [name, { parts, options, isApart }] of Object.entries(WORLDS)) {
  test(`only the buyer's region gets an order's events, in ${name}`, async () => {
    const { shop, game: rules, stores } = shopParts();
    const land = feature('regional', { ...parts, news: table({ id: types.id, text: types.identifier(16) }) })
      .on(shop, 'paid', ({ news }) => void news.insert({ text: 'paid' }))
      .on(shop, 'refunded', ({ news }) => void news.insert({ text: 'refunded' }))
      .queries({ news: ({ news }) => Array.from(news, ({ text }) => text) });
    const file = world({ game: rules, land }, { stock: [shop] });
    const game = await simulate(file, { seed: 1, effects: WITH_KEY, ...options });
    const [ann, bao] = [await game.player('ann', 'eu'), await game.player('bao', isApart ? 'asia' : 'eu')];
    if (!('maps' in parts)) {
      ann.position.enter({ lat: 488_500_000, lon: 23_500_000 });
      bao.position.enter({ lat: 356_800_000, lon: 1_396_900_000 });
    }
    stores.web.now = () => bao.session.now;
    const { tag } = await bao.purchases.begin({ product: 'gems', store: 'web' }).orThrow();
    await game.pass('5 s');
    const receipt = stores.web.receiptOf(tag) ?? '';
    const gems = [];
    for (const state of ['paid', 'refunded'] as const) {
      stores.web.change(receipt, { state });
      await bao.purchases.redeem({ store: 'web', receipt }).orThrow();
      await game.pass('5 s');
      gems.push((await bao.holdings.mine().orThrow()).stacks[0]?.count ?? 0);
    }
    assert.deepEqual(gems, [550, 0]);
    assert.deepEqual(await bao.land.news().orThrow(), ['paid', 'refunded']);
    assert.equal((await ann.land.news().orThrow()).length, isApart ? 0 : 2);
  });
}
