// A new file must say what a player's `'all'` does to the goods that its features hold.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, t, table, world } from 'bluemarble';
import { enterLoad } from '../../../src/base/former-code.ts';
import { collectSources, noteSource } from '../../../src/base/loading-sources.ts';

const goods = holdings.with({ kinds: [{ kind: 'sword' }] });
const plain = feature('linearizable', { goods, safes: table({ id: t.id, loot: goods.bag(1) }) });
const market = plain.commands({ order: (it) => it.goods.try.hold(it.player, { gold: 1 }) });
const life = feature('regional', { goods }).commands({ die: (it) => it.goods.take(it.player, 'all') });
const DEMAND = /Give "market" a rule that frees them: \.endOffers/;

test("a feature that holds goods needs .endOffers beside a player's 'all', unless a world runs it already", () => {
  assert.throws(() => world({ market, life }, { stock: [] }), DEMAND);
  world({ market: market.endOffers(() => {}), life }, { stock: [] });
  world({ market: plain, life }, { stock: [] });
  const leave = enterLoad(true);
  try {
    world({ market, life }, { stock: [] });
  } finally {
    leave();
  }
});

test("a death in a helper counts, and a bag's 'all', a store-all and a comment don't", () => {
  const loadWith = (source: string) => () => {
    const forget = collectSources();
    noteSource(source);
    try {
      world({ market }, { stock: [] });
    } finally {
      forget();
    }
  };
  assert.throws(loadWith('const kill = (it, id) => it.goods.move(id, put({ a, b }).loot,\n "all").alone();'), DEMAND);
  for (const harmless of [
    "goods.move(safes.get(id).loot, player, 'all'); goods.take(bag, 'all')",
    "goods.move(player, safe.loot, 'all', { endOffers: false })",
    "// goods.take(player, 'all')\ngoods.take(player, { gold: 1 }); show('all')",
  ])
    loadWith(harmless)();
});

const reserve = (_context: object): void => {};

test("a hold in the statement after a helper isn't that helper's", () => {
  const forget = collectSources();
  noteSource(
    'const reserve = (it) => {};\nexport default world({ lots: parts.joined((it) => it.goods.hold(1, {})) });',
  );
  try {
    world({ market: plain.commands({ order: (it) => reserve(it) }), life });
  } finally {
    forget();
  }
});

test('a hold counts through any number of helpers, but only for the feature that calls them', () => {
  const forget = collectSources();
  noteSource('export function reserve(it) {\n  pledge(it.goods);\n}\nconst pledge = (purse) => purse.hold(1, {});');
  try {
    assert.throws(() => world({ market: plain.commands({ order: (it) => reserve(it) }), life }), DEMAND);
    world({ market: plain.commands({ reserve: (it) => it.player }), life });
  } finally {
    forget();
  }
});
