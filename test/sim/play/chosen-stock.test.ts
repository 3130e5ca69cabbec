// The simulator in worlds that choose their stock features: it runs what they have, and says what it leaves out.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type ListedFeature, type NewPlayers, world } from 'bluemarble';
import { chat, crafting } from 'bluemarble/stock';
import { planOf } from '../../../src/cli/world-file.ts';
import { uncheckedIn } from '../../../src/sim/checks/unchecked.ts';
import { changingWorld, stockWorld, worldOf, type WorldUnderTest } from '../../../src/sim/play/worlds.ts';
import { runPlan, type Verdict } from '../../../src/sim/run.ts';
import { drawnCalls } from '../../../src/world/drawn-calls.ts';
import type { Feature } from '../../../src/world/feature.ts';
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
function runInRegions(tested: WorldUnderTest): Verdict {
  const plans = Array.from({ length: SEEDS_MAX }, (_, seed) => planOf({ seed: seed + 1, chaosMs: CHAOS_MS }, tested));
  const plan = plans.find(({ regions, drill }) => (tested.later.length > 0 ? regions : drill.depose) !== undefined);
  assert.ok(plan !== undefined);
  const verdict = runPlan(plan, tested);
  assert.equal(verdict.result, 'ok', `seed ${plan.seed}: ${verdict.what}`);
  return verdict;
}

function subjectsOf(tested: WorldUnderTest): readonly string[] {
  return uncheckedIn(tested).map((line) => line.slice(0, line.indexOf(', because')));
}

test('a world without stock features is tested in its groups, regions and CRDT store through its own features', () => {
  const { decidedOf } = runInRegions(played(bare));
  assert.deepEqual(Object.keys(decidedOf).toSorted(), ['accounts', 'clicks', 'holdings', 'likes', 'names', 'steps']);
});

test('a studio’s features with the names of stock ones get only their own calls', () => {
  const { decidedOf } = runInRegions(played(ownChat));
  for (const name of ['chat', 'crafting', 'guilds', 'reports']) assert.ok((decidedOf[name] ?? 0) > 0, name);
});

test('regions without any feature that players call still fail over and recover', () => {
  assert.ok((runInRegions(clicking([], { gold: 0, items: [] })).decidedOf['clicks'] ?? 0) > 0);
});

test('the books balance while new code changes what new players get', () => {
  const changing = changingWorld([
    { digest: 'before', world: clicking([crafting], { gold: 5, items: ['rope'] }) },
    { digest: 'after', world: clicking([crafting], { gold: 9, items: [] }) },
  ]);
  assert.ok((runInRegions(changing).decidedOf['crafting'] ?? 0) > 0);
});

test('the verdict names each check that a world lacks the features for', () => {
  const [channels, workshops, guilds] = ['chat channels', 'workshops and rare items', 'guild membership'];
  const [regions, store, goods] = ['writes and reads in regions', 'the CRDT store', 'moves of gold and items'];
  assert.deepEqual(subjectsOf(stockWorld), []);
  assert.deepEqual(subjectsOf(played(bare)), [channels, workshops, guilds, goods]);
  assert.deepEqual(subjectsOf(played(ownChat)), [channels, workshops, guilds, store]);
  assert.deepEqual(subjectsOf(clicking([chat], { gold: 1, items: [] })), [workshops, guilds, store]);
  const nothing = clicking([], { gold: 0, items: [] });
  assert.deepEqual(subjectsOf(nothing), [channels, workshops, guilds, regions, store, goods]);
});
