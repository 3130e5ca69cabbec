// Sagas and locks in simulated worlds: they come out whole, and nothing outside of a world is asked.
import assert from 'node:assert/strict';
import test from 'node:test';
import { done, rejected } from '../../src/base/errors.ts';
import { drawPlan } from '../../src/sim/plan/faults.ts';
import { NO_DRILL, type Plan } from '../../src/sim/plan/plan.ts';
import { swords } from '../../src/sim/play/shop.ts';
import { stockWorld, worldOf } from '../../src/sim/play/worlds.ts';
import { runPlan } from '../../src/sim/run.ts';
import { nothing, text } from '../../src/wire/schema.ts';
import { command, type Feature } from '../../src/world/core/feature.ts';
import { sagaFeature } from '../../src/world/sagas/feature.ts';
import { saga } from '../../src/world/sagas/saga.ts';
import { listedFeatures } from '../support/listed-features.ts';

/** Regions live in this one, and none in the other. */
const SEED = 12;
const ALONE = 7;

function planFor(seed: number, hasMarkets: boolean): Plan {
  const plan = drawPlan({ seed, topology: stockWorld.topology, chaosMs: 1_500, hasMarkets });
  // Faults come, and then a node returns that was away. Other drills would show nothing of sagas, and take most of the time.
  const { rejoin, rejoinMs } = plan.drill;
  return { ...plan, homeCalmMs: undefined, drill: { ...NO_DRILL, rejoin, rejoinMs, putsBack: false } };
}

test('players buy by sagas and fight by a lock, and all comes out whole', async () => {
  const verdict = await runPlan({ ...planFor(SEED, false), hasMarket: true }, stockWorld);
  assert.equal(verdict.result, 'ok', verdict.what);
  for (const feature of ['shop', 'locks', 'boss'])
    assert.ok((verdict.decidedOf[feature] ?? 0) > 0, `${feature} is asked`);
});

test('some runs with regions have a market, some an economy of several logs, some things and beasts, and all others are what they were', () => {
  const plans = Array.from({ length: 100 }, (_, seed) => planFor(seed, true));
  const markets = plans.filter(({ hasMarket }) => hasMarket === true);
  const sharded = plans.filter(({ shards }) => shards !== undefined);
  const wild = plans.filter(({ hasWilds }) => hasWilds === true);
  assert.ok(markets.length > 0 && sharded.length > 0 && wild.length > 0);
  const changed = [...markets, ...sharded, ...wild];
  assert.ok(changed.length === new Set(changed).size && changed.every(({ regions }) => regions !== undefined));
  for (const plan of plans) if (!changed.includes(plan)) assert.deepEqual(plan, planFor(plan.seed, false));
});

test("a studio's sagas go through, and its functions outside are never called", async () => {
  let calls = 0;
  const pay = (): ReturnType<typeof done<string>> => {
    calls += 1;
    return done('receipt');
  };
  const step = { name: 'pay', args: nothing, value: text(3, 20, /^[a-z]+$/), isOutside: true };
  const buy = saga('buy', 1, nothing).step('payment', step, () => null, { undo: { name: 'pay', isOutside: true } });
  const till = sagaFeature({ name: 'till', version: 1, sagas: [buy], outside: { pay } });
  const world = worldOf([till as Feature], (random) => {
    return { call: random.chance(1, 5) ? 'till.buy' : 'holdings.mine', args: null };
  });
  const verdict = await runPlan(planFor(SEED, false), world);
  assert.equal(verdict.result, 'ok', verdict.what);
  assert.ok((verdict.decidedOf['till'] ?? 0) > 0);
  assert.equal(calls, 0);
});

test("the manual's first saga goes through in every world, also where no regions live", async (t) => {
  const shop = await listedFeatures(t, 'reference/sagas.md', 'shop.ts');
  const world = worldOf(shop, (random, player, { items }) => {
    const isNew = !items.has(player);
    return isNew
      ? { call: 'holdings.open', args: null }
      : { call: 'shop.buySword', args: { cents: random.integer(1, 99) } };
  });
  const plans = [SEED, ALONE].map((seed) => planFor(seed, false));
  assert.deepEqual(
    plans.map(({ regions }) => regions === undefined),
    [false, true],
  );
  for (const plan of plans) {
    const verdict = await runPlan(plan, world);
    assert.equal(verdict.result, 'ok', verdict.what);
    assert.ok((verdict.decidedOf['shop'] ?? 0) > 0);
  }
});

test('a saga that does not come to its end is named, with the step that it waits for', async () => {
  const never = command('service', { args: nothing, value: nothing, refusals: ['not-yet'] }, () => rejected('not-yet'));
  const give = command('service', { args: nothing, value: nothing, refusals: [] }, () => done(null));
  const shelf = { ...(swords as Feature), name: 'shelf', commands: { give, never } };
  const named = (name: string) => ({ name: `shelf.${name}`, args: nothing, value: nothing });
  const buy = saga('buy', 1, nothing)
    .step('sword', named('give'), () => null, { undo: named('never') })
    .step('title', named('never'), () => null);
  const till = sagaFeature({ name: 'till', version: 1, sagas: [buy] });
  const verdict = await runPlan(
    planFor(ALONE, false),
    worldOf([shelf, till as Feature], () => ({ call: 'till.buy', args: null })),
  );
  assert.equal(verdict.invariant, 'CONVERGE');
  assert.match(
    verdict.what,
    /the saga till\/\d+ \(buy\) is undoing at its step "sword", which is done after \d+ tries: not-yet/,
  );
});
