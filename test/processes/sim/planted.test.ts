// The planted faults fit the sources, and the simulator finds a sample of them. `npm run nightly` looks for all.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { drawPlan } from '../../../src/sim/plan/faults.ts';
import { calmPlan, type Plan } from '../../../src/sim/plan/plan.ts';
import { asSmall, stockWorld } from '../../../src/sim/play/worlds.ts';
import { plantedFaults } from '../../../tools/planted/all.ts';
import { causeOf, faultWithin } from '../../../tools/planted/cause.ts';
import { loadPlanted } from '../../../tools/planted/load-planted.ts';
import { plansOf, recordedSeeds } from '../../../tools/planted/recorded-seeds.ts';
import { seekPlanted } from '../../../tools/planted/search.ts';
import { deposedScenario } from '../../sim/steps/deposed-scenario.ts';
import { walk } from '../../sim/steps/scenario.ts';
import { sampleOf } from '../../support/sample.ts';

const root: string = join(import.meta.dirname, '../../..');
/** A scripted scenario finds each of these by trying every step, so none depends on a lucky seed. */
const SCRIPTED = [
  'decision-not-logged',
  'lock-without-fencing',
  'staff-call-recorded-twice',
  'ban-sent-once',
  'sessions-not-jumped',
  'hold-forgotten',
  'request-sent-again',
  'character-of-anybody',
  'travelling-stack-doubled',
  'claim-not-repeated',
  'deposed-shows-things',
];
/** A stored plan finds each of these, so none depends on the generator. */
const PLANNED = ['distant-player-starves', 'shared-answer-dropped', 'claim-ignored', 'quitter-escapes'];

test('what is recorded of planted faults is of faults that there are', () => {
  const names = new Set(plantedFaults.map(({ name }) => name));
  assert.deepEqual(
    [...recordedSeeds().keys()].filter((name) => !names.has(name)),
    [],
  );
});

test('a planted fault is looked for in runs of its kind, first in that of the recorded seed', () => {
  const draw = (seed: number): Plan => drawPlan({ seed, topology: stockWorld.topology });
  const search = { worlds: 'regions', seedsMax: 20 } as const;
  const plans = plansOf(draw, { ...search, recorded: undefined });
  assert.ok(plans.length > 0 && plans.every(({ regions, seed }) => regions !== undefined && seed <= 20));
  const last = plans.at(-1)?.seed;
  const again = plansOf(draw, { ...search, recorded: last });
  assert.deepEqual(
    again.map(({ seed }) => seed),
    [last, ...plans.slice(0, -1).map(({ seed }) => seed)],
  );
  assert.deepEqual(plansOf(draw, { ...search, recorded: 1_000_000 }), plans, 'none of the first is none');
});

test('there are enough planted faults, each fits the sources, and one that does not is refused', async () => {
  assert.ok(plantedFaults.length >= 30);
  assert.equal(new Set(plantedFaults.map(({ name }) => name)).size, plantedFaults.length);
  for (const { changes } of plantedFaults) {
    for (const { file, from } of changes) {
      const parts = readFileSync(join(root, 'src', file), 'utf8').split(from);
      assert.equal(parts.length, 2, `src/${file} holds once:\n${from}`);
    }
  }
  const change = { file: 'base/quorum.ts', from: 'this text does not stand there', to: '' };
  const stale = { name: 'stale', what: '', changes: [change] };
  await assert.rejects(loadPlanted(stale), /does not fit the sources/);
});

test('no planted fault contains another, whose violation would count for it', async () => {
  assert.deepEqual(
    plantedFaults.filter((fault) => faultWithin(fault, plantedFaults)),
    [],
  );
  const changes = plantedFaults.slice(0, 2).flatMap((fault) => fault.changes);
  const both = { name: 'both', what: '', worlds: 'groups', changes } as const;
  await assert.rejects(
    seekPlanted([both], { seedsMax: 0, recorded: new Map() }, () => {}),
    /both contains/,
  );
});

test("a failed run counts only if it passes without the fault's own change", async () => {
  const real = plantedFaults.find(({ name }) => name === 'deposed-shows-things') ?? assert.fail();
  const fails: Parameters<typeof causeOf>[2] = ({ scenarios }) => {
    const scenario = scenarios.find(({ name }) => name === deposedScenario.name) ?? assert.fail();
    return [...walk(scenario)].some(({ played }) => played.wrong !== undefined);
  };
  const borrowed = { ...real, changes: real.changes.map((change) => ({ ...change, isSafeguard: true }) as const) };
  assert.equal(await causeOf(real, '', fails), 'the fault');
  for (let run = 0; run < 2; run++) assert.equal(await causeOf(borrowed, '', fails), 'the missing safeguards');
  assert.equal(await causeOf(real, '', () => true), 'the unchanged code');
  await assert.rejects(
    causeOf(real, 'node 6: ReferenceError: doors is not defined', () => false),
    /only crashes/,
  );
});

test('the simulator finds a deaf leader that goes on leading in a small world', async () => {
  const planted = await loadPlanted(plantedFaults.find(({ name }) => name === 'check-quorum-off') ?? assert.fail());
  const calm = calmPlan(1, { hasRegions: true, hasStore: false });
  const plan = { ...calm, drill: { ...calm.drill, deafLeaderOf: 2 } };
  const { what } = await planted.runPlan(plan, asSmall(planted.stockWorld));
  assert.match(what ?? '', /still leads group 2/);
});

for (const name of sampleOf([...SCRIPTED, ...PLANNED])) {
  test(`the simulator finds the planted fault ${name}`, async () => {
    const faults = plantedFaults.filter((fault) => fault.name === name);
    const [found] = await seekPlanted(faults, { seedsMax: 50, recorded: recordedSeeds() }, () => undefined);
    assert.notEqual(found?.by, undefined);
  });
}
