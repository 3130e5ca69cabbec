// The seeds of `fault sim --lose-sites` restore each kind of site, and notice a restore that is wrong.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drawLossPlan } from '../../../src/sim/realms/realm-plan.ts';
import type * as Runs from '../../../src/sim/realms/realm-run.ts';
import { realmsUnderTest } from '../../../src/sim/realms/realm-run.ts';
import { runPlan } from '../../../src/sim/run.ts';
import { withChangedSources } from '../../../tools/changed-sources.ts';
import { plantedText } from '../../../tools/planted/load-planted.ts';
import { untilNight } from '../../support/nightly.ts';

const plans = Array.from({ length: 30 }, (_, at) => drawLossPlan(at + 1));

for (const realm of ['eu', 'asia']) {
  test(`${realm} comes back from the backup, and no other realm loses play`, async () => {
    const plan = plans.find(({ realms }) => realms?.loss?.realm === realm && realms.loss.forMs < 5_000);
    assert.ok(plan);
    const { what, changes, lostPlayMs } = await runPlan(plan, realmsUnderTest());
    assert.deepEqual([what, changes, lostPlayMs?.elsewhere], ['', { 'restore-realm': 1 }, 0]);
  });
}

test('seeds notice if a restore tells the shards of no loss', { skip: untilNight }, async () => {
  const from = 'return loss === undefined || loss.atMs';
  const changes = [{ file: 'world/homes/home-rules.ts', from, to: 'return loss === undefined || 1 || loss.atMs' }];
  const fault = { name: 'no-comparing', what: 'shards compare no trades', changes };
  const textOf = (path: string) => (path.startsWith('src/') ? plantedText(path.slice(4), fault) : undefined);
  const { RealmRun } = await withChangedSources({ mark: `planted=${fault.name}`, textOf }, (load) =>
    load<typeof Runs>('src/sim/realms/realm-run.ts'),
  );
  for (const plan of plans) {
    assert.ok(plan.realms);
    if ((await new RealmRun(plan, plan.realms).verdict()).result !== 'ok') return;
  }
  assert.fail('no seed has noticed it');
});
