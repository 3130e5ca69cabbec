// The seeds of `fault sim --realms` keep every guarantee, and notice faults that are planted in travel.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drawRealmPlan } from '../../../src/sim/realms/realm-plan.ts';
import type * as Runs from '../../../src/sim/realms/realm-run.ts';
import { realmsUnderTest } from '../../../src/sim/realms/realm-run.ts';
import { runPlan, type Verdict } from '../../../src/sim/run.ts';
import { withChangedSources } from '../../../tools/changed-sources.ts';
import { plantedText } from '../../../tools/planted/load-planted.ts';
import { untilNight } from '../../support/nightly.ts';

const world = realmsUnderTest();
const plans = Array.from({ length: 30 }, (_, at) => drawRealmPlan(at + 1));

test('a seed adds a realm and merges it, while players travel through faults', async () => {
  const plan = plans.find(
    ({ realms }) => realms?.first.length === 1 && realms.steps[0]?.atMs === 0 && realms.steps[1]?.into,
  );
  assert.ok(plan);
  const { what, changes, decidedOf } = await runPlan(plan, world);
  assert.deepEqual({ what, changes }, { what: '', changes: { 'add-realm': 1, 'merge-realm': 1 } });
  assert.ok(decidedOf['travel']);
});

test('thirty seeds make every kind of call, and each gives one run', { skip: untilNight }, async () => {
  const verdicts: Verdict[] = [];
  for (const plan of plans) verdicts.push(await runPlan(plan, world));
  assert.deepEqual(
    verdicts.filter(({ result }) => result !== 'ok'),
    [],
  );
  for (const kind of world.asked)
    assert.ok(
      verdicts.some(({ decidedOf }) => decidedOf[kind]),
      kind,
    );
  assert.deepEqual(await runPlan(drawRealmPlan(1), world), verdicts[0]);
});

const PLANTED = [
  {
    name: 'fare-is-kept',
    what: 'a refused traveller pays',
    changes: [{ file: 'authoring/travel/travel-feature.ts', from: '    takeBack();\n', to: '' }],
    found: /paid|fare/,
  },
  {
    name: 'rows-stay',
    what: 'a slot moves without its owned rows',
    changes: [
      {
        file: 'world/homes/loans.ts',
        from: 'postSlot(shard, home, slot,',
        to: 'postSlot(shard, home, { ...slot, ...(isForNewHome && { parts: [] }) },',
      },
    ],
    found: /happened 0 times|their deeds make|threw/,
  },
  {
    name: 'nobody-is-sent-on',
    what: 'a traveller plays on in the former realm',
    changes: [{ file: 'services/gateway/player-session.ts', from: 'this.#hasDeparted = true;', to: '' }],
    found: /they see|they paid for/,
  },
];

for (const fault of PLANTED) {
  test(`seeds notice if ${fault.what}`, { skip: untilNight }, async () => {
    const textOf = (path: string) => (path.startsWith('src/') ? plantedText(path.slice(4), fault) : undefined);
    const { RealmRun } = await withChangedSources({ mark: `planted=${fault.name}`, textOf }, (load) =>
      load<typeof Runs>('src/sim/realms/realm-run.ts'),
    );
    for (const plan of plans) {
      assert.ok(plan.realms);
      const { result, what } = await new RealmRun(plan, plan.realms).verdict();
      if (result !== 'ok') return assert.match(what, fault.found);
    }
    assert.fail('no seed has noticed it');
  });
}
