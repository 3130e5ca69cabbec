// The simulator in worlds that choose their stock features: it runs what they have, and says what it leaves out.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type ListedFeature, type NewPlayers, world } from 'bluemarble';
import { chat, crafting, guilds } from 'bluemarble/stock';
import { planOf } from '../../../src/cli/world-file.ts';
import { uncheckedIn } from '../../../src/sim/checks/unchecked.ts';
import { changingWorld, stockWorld, worldOf, type WorldUnderTest } from '../../../src/sim/play/worlds.ts';
import { runPlan, type Verdict } from '../../../src/sim/run.ts';
import { drawnCalls } from '../../../src/world/test-players/drawn-calls.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import bare, { clicks } from '../worlds/bare.ts';
import ownChat from '../worlds/own-chat.ts';

const CHAOS_MS = 3_000;
const SEEDS_MAX = 20;

function played(features: readonly Feature[]): WorldUnderTest {
  return worldOf(features, drawnCalls(features));
}

function clicking(stock: readonly ListedFeature[], newPlayers: NewPlayers): WorldUnderTest {
  return played(world({ clicks }, { stock, newPlayers }));
}

/** Runs the first seed that has regions, and demands that every guarantee is kept. Without new code, a primary is deposed. */
async function runInRegions(tested: WorldUnderTest): Promise<Verdict> {
  const plans = Array.from({ length: SEEDS_MAX }, (_, seed) => planOf({ seed: seed + 1, chaosMs: CHAOS_MS }, tested));
  const plan = plans.find(({ regions, drill }) => (tested.later.length > 0 ? regions : drill.depose) !== undefined);
  assert.ok(plan !== undefined);
  const verdict = await runPlan(plan, tested);
  assert.equal(verdict.result, 'ok', `seed ${plan.seed}: ${verdict.what}`);
  return verdict;
}

test('a world without stock features is tested in its groups, regions and CRDT store through its own features', async () => {
  const { decidedOf, exercised } = await runInRegions(played(bare));
  assert.deepEqual(exercised, ['regions', 'store']);
  assert.deepEqual(Object.keys(decidedOf).toSorted(), ['accounts', 'clicks', 'holdings', 'likes', 'names', 'steps']);
});

test('a studio’s features with the names of stock ones get only their own calls', async () => {
  const { decidedOf } = await runInRegions(played(ownChat));
  for (const name of ['chat', 'crafting', 'guilds', 'reports']) assert.ok((decidedOf[name] ?? 0) > 0, name);
});

test('regions without any feature that players call still fail over and recover', async () => {
  assert.ok(((await runInRegions(clicking([], { gold: 0, items: [] }))).decidedOf['clicks'] ?? 0) > 0);
});

test('the books balance while new code changes what new players get', async () => {
  const changing = changingWorld([
    { digest: 'before', world: clicking([crafting], { gold: 5, items: ['rope'] }) },
    { digest: 'after', world: clicking([crafting], { gold: 9, items: [] }) },
  ]);
  assert.ok(((await runInRegions(changing)).decidedOf['crafting'] ?? 0) > 0);
});

test('the verdict says which checks a world lacks the features for', () => {
  const nothing = uncheckedIn(clicking([], { gold: 0, items: [] }), new Set());
  assert.deepEqual(nothing, [
    'chat channels, because this world lacks the stock feature chat',
    'that regions send only what a majority has stored (EFFECT), because this world lacks the stock feature chat',
    'that events between regions arrive once and in order (EVENT), because this world lacks the stock feature chat',
    'workshops and rare items, because this world lacks the stock feature crafting',
    'guild membership, because this world lacks the stock feature guilds',
    'writes and reads in regions, because players call no regional feature of yours',
    'the CRDT store, because none of your features is convergent or tunable',
    'moves of gold and items, because new players have none and none of your features makes any',
  ]);
  assert.deepEqual(uncheckedIn(stockWorld, new Set(['chat', 'rare-items', 'guilds', 'regions', 'store', 'goods'])), []);
});

test('a check that no player exercised is not checked, although the world has its feature', async () => {
  const idle = clicking([chat, crafting, guilds], { gold: 5, items: [] });
  assert.deepEqual(uncheckedIn(idle, new Set((await runInRegions(idle)).exercised)), [
    'workshops and rare items, because no player crafted with a rare item',
    'guild membership, because no player founded a guild',
    'the CRDT store, because none of your features is convergent or tunable',
    'moves of gold and items, because no run was seen to move any',
  ]);
});

test('gold that only goes from player to player counts as moved', async () => {
  const features = world({ clicks }, { trade: 'gifts', newPlayers: { gold: 500, items: [] } });
  const giving = worldOf(features, (random, _player, { players }) => ({
    call: 'trade.give',
    args: { to: random.pick(players) ?? 1, gold: random.integer(1, 9), items: [] },
  }));
  assert.deepEqual((await runInRegions(giving)).exercised, ['goods']);
});
