// Each paid order is delivered once, whatever fails between the stores, the servers and the players.
import assert from 'node:assert/strict';
import test from 'node:test';
import { untilNight } from '../../support/nightly.ts';
import { playShop, type ShopPlay } from '../../support/shop-play.ts';

const SEED = Number(process.env['SHOP_SEED'] ?? 1);

async function play(t: test.TestContext, options: Omit<ShopPlay, 'seed'>): Promise<void> {
  const seen = await playShop(t, { seed: SEED, ...options });
  t.diagnostic(JSON.stringify(seen));
  assert.ok(
    Object.values(seen).every((count) => count > 3),
    JSON.stringify(seen),
  );
}

test('150 orders pass through faults in three shards, and each is delivered once', (t) =>
  play(t, { orders: 150, players: 20, hasRealms: false }));

test('150 orders pass through faults in two realms, and each is delivered once', (t) =>
  play(t, { orders: 150, players: 20, hasRealms: true }));

test('10,000 orders pass through faults in two realms, and each is delivered once', { skip: untilNight }, (t) =>
  play(t, { orders: 10_000, players: 200, hasRealms: true }),
);
