// The manual's examples keep working with shards and zones.
//
// It needs its own process, because the import hooks of `bluemarble/register` stay.
import assert from 'node:assert/strict';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { pathToFileURL } from 'node:url';
import 'bluemarble/register';
import { simulate } from 'bluemarble/test';
import auction from '../../../examples/auction.ts';
import potions from '../../../examples/potions.ts';
import trainer from '../../../examples/trainer.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { PAGES, readPage } from '../../support/manual.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import shop from '../../manual/shop.ts';

const NAMES = ['ann', 'bob', 'cid', 'dan'];

const LISTING = /^```(ts|json)\n(?:\/\/ ([\w.-]+)\n)?([^]*?)^```$/gm;
const WORLD_FILE = /^import [^]*\bworld\b[^]*^export default world\(/m;
/** Listings import these examples, which their own page doesn't list. */
const IMPORTED = ['data', 'forest.ts', 'three/level/valley.glb'];

/** Saves a page's listings as a reader would, and loads one of its world files. */
async function loadListing(t: TestContext, page: string, worldFile: string): Promise<readonly Feature[]> {
  const folder = studioFolder(t);
  for (const path of IMPORTED)
    cpSync(join(import.meta.dirname, '../../../examples', path), join(folder, path), { recursive: true });
  for (const [, language, name, source = ''] of readPage(page).matchAll(LISTING)) {
    const file = name ?? (language === 'json' ? 'town.tmj' : 'unnamed.ts');
    writeFileSync(join(folder, file), source);
  }
  return (await import(pathToFileURL(join(folder, worldFile)).href)).default;
}

const worlds = PAGES.flatMap((page) =>
  [...readPage(page).matchAll(LISTING)]
    .filter(([, , , source = '']) => WORLD_FILE.test(source))
    .map(([, , name = 'unnamed.ts']) => ({ page, name })),
);
assert.ok(worlds.length >= 20, `Only ${worlds.length} examples were found.`);

for (const { page, name } of worlds) {
  test(`${name} of ${page} runs with three shards, and can be zoned`, async (t) => {
    await simulate(await loadListing(t, page, name), { shards: 3 }, async (game) => {
      await game.player('ann');
      assert.deepEqual(game.zoning().faults, []);
    });
  });
}

test('players of every shard train, drink and buy', async () => {
  await simulate(trainer, { shards: 3 }, async (game) => {
    for (const name of NAMES) await (await game.player(name)).trainer.train().orThrow();
  });
  await simulate(potions, { shards: 3 }, async (game) => {
    for (const name of NAMES) await (await game.player(name)).potions.drink().orThrow();
  });
  const { default: vendor } = await import('../../../examples/vendor.ts');
  await simulate(vendor, { shards: 3 }, async (game) => {
    for (const name of NAMES) await (await game.player(name)).vendor.buy({ kind: 'axe' }).orThrow();
  });
});

test("players of every shard buy in the README's shop", () =>
  simulate(shop, { shards: 3 }, async (game) => {
    for (const name of NAMES) {
      const me = await game.player(name);
      await me.shop.buyTorch().orThrow();
      assert.equal((await me.holdings.mine().orThrow()).gold, 95);
    }
  }));

test('players of every shard bid and raise their own bids, but not beyond their gold', () =>
  simulate(auction, { shards: 3 }, async (game) => {
    const seller = await game.player('seller');
    const { lot } = await seller.auction.open({ title: 'a rope' }).orThrow();
    let gold = 900;
    for (const name of NAMES) {
      const me = await game.player(name);
      await me.auction.bid({ lot, gold: ++gold }).orThrow();
      await me.auction.bid({ lot, gold: ++gold }).orThrow();
      const beyond = await me.auction.bid({ lot, gold: 1_001 });
      assert.equal(beyond.kind === 'rejected' && beyond.reason, 'not-enough-gold');
    }
    await game.pass('2 h');
    assert.equal((await seller.holdings.mine().orThrow()).gold, 1_000 + gold);
  }));
