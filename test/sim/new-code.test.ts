// Worlds whose code changes while they live: nothing of the past is decided anew, and nobody loses anything.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type Column, feature, t, table, takes, world as authored } from 'bluemarble';
import { planOf as seedPlanOf } from '../../src/cli/world-file.ts';
import { drawPlan } from '../../src/sim/plan/faults.ts';
import { hasNewCode, type Plan } from '../../src/sim/plan/plan.ts';
import { hoard, type Hoard } from '../../src/sim/play/hoards.ts';
import { changingWorld, readyForShards, stockWorld, worldOf, type WorldUnderTest } from '../../src/sim/play/worlds.ts';
import { runPlan } from '../../src/sim/run.ts';
import type { Feature } from '../../src/world/core/feature.ts';

const { topology } = stockWorld;
const planOf = (seed: number): Plan => drawPlan({ seed, topology, codeChanges: 'always', chaosMs: 3_000 });
const vault = { name: 'vault', promise: 'linearizable', version: 1, rule: 1 } as const;

/** A world in which players fill a vault, and whose code of version 2 migrates it so. */
function migrating(migrate?: (former: Hoard) => Hoard): WorldUnderTest {
  const world = (feature: Feature): WorldUnderTest => worldOf([feature], () => ({ call: 'vault.put', args: null }));
  const today = hoard({ ...vault, version: 2, ...(migrate === undefined ? {} : { migrate }) });
  return changingWorld([
    { digest: 'before', world: world(hoard(vault)) },
    { digest: 'today', world: world(today) },
  ]);
}

test('the code changes in some runs, and what else happens in the others is as ever', () => {
  const seeds = Array.from({ length: 60 }, (_, seed) => seed);
  const plans = seeds.map((seed) => drawPlan({ seed, topology, codeChanges: 'some' }));
  const changed = plans.filter(hasNewCode);
  assert.ok(changed.length > 0 && changed.length < seeds.length / 2, `${changed.length} of ${seeds.length}`);
  for (const plan of plans) if (!hasNewCode(plan)) assert.deepEqual(plan, drawPlan({ seed: plan.seed, topology }));
});

test('features that come in, are raised, renamed and corrected are asked, before and after', async () => {
  const decidedOf = new Map<string, number>();
  for (const seed of [5, 7, 11]) {
    const verdict = await runPlan(planOf(seed), stockWorld);
    assert.equal(verdict.result, 'ok', `seed ${seed}: ${verdict.invariant} ${verdict.what}`);
    for (const [name, count] of Object.entries(verdict.decidedOf)) {
      decidedOf.set(name, (decidedOf.get(name) ?? 0) + count);
    }
  }
  for (const name of ['vault', 'chest', 'coffer', 'attic']) assert.ok((decidedOf.get(`world-${name}`) ?? 0) > 0, name);
});

test('a migration that keeps everything keeps every promise, and one that loses something is caught', async () => {
  const sound = await runPlan(planOf(5), migrating());
  assert.equal(sound.result, 'ok', `${sound.invariant} ${sound.what}`);
  const losing = await runPlan(
    planOf(5),
    migrating(() => new Map()),
  );
  assert.deepEqual([losing.result, losing.invariant], ['safety', 'KEEP'], losing.what);
});

test('tables whose columns change keep every row on every copy, whatever fails meanwhile', async () => {
  const put = { call: 'shop.put', args: null };
  const first = authored({
    shop: feature('linearizable', { lots: table({ lot: t.id, gold: t.int }) }).commands({
      put: ({ lots }) => lots.insert({ gold: 1 }),
    }),
  });
  const columns = { lot: t.id, price: t.int.was('gold').index, level: t.int.default(3) };
  const second = authored({
    shop: feature('linearizable', { offers: table(columns).was('lots') }).commands({
      put: ({ offers }) => offers.insert({ price: 2 }),
    }),
  });
  const codes = [first, second].map((features, at) => ({ digest: `code-${at}`, world: worldOf(features, () => put) }));
  const [before, today] = codes;
  assert.ok(before !== undefined && today !== undefined);
  for (const seed of [3, 5]) {
    const verdict = await runPlan(planOf(seed), changingWorld([before, today]));
    assert.equal(verdict.result, 'ok', `seed ${seed}: ${verdict.invariant} ${verdict.what}`);
    assert.ok((verdict.decidedOf['shop'] ?? 0) > 0);
  }
});

function publishingPlans(world: WorldUnderTest): readonly Plan[] {
  const plans = Array.from({ length: 20 }, (_, seed) => seedPlanOf({ seed, chaosMs: 3_000 }, world));
  return plans.filter(({ faults }) => faults.some(({ kind }) => kind === 'publish'));
}

test("seeds publish a studio's code to running nodes, and catch a migration that loses something", async () => {
  const drawn = publishingPlans(migrating())[0] ?? assert.fail('no seed publishes');
  // A plan may name more codes than a studio has.
  const plan: Plan = { ...drawn, growth: [], faults: [{ kind: 'publish', atMs: 2_000, forMs: 100, to: 2 }] };
  assert.equal((await runPlan(plan, migrating())).what, '');
  const losing = migrating(() => new Map());
  assert.equal((await runPlan(plan, losing)).invariant, 'KEEP');
});

test('seeds restart all nodes for code that changes the arguments of a call', () => {
  const coded = (digest: string, gold: Column<number> | Column<string>) => {
    const shop = feature('linearizable', {}).commands({ put: takes({ gold }, () => null) });
    return { digest, world: worldOf(authored({ shop }), () => ({ call: 'shop.put', args: null })) };
  };
  assert.notDeepEqual(publishingPlans(changingWorld([coded('before', t.int), coded('today', t.int)])), []);
  assert.deepEqual(publishingPlans(changingWorld([coded('before', t.int), coded('today', t.text(8))])), []);
});

test('a run that adds a shard lists `shards` once in later code that has it already', () => {
  const { later } = readyForShards({ ...migrating(), later: [readyForShards(migrating())] });
  const features = later.flatMap((world) => world.topology.groups.flatMap((group) => group.features));
  assert.equal(features.filter((name) => name === 'shards').length, 1);
});
