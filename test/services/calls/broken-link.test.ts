// A gateway has lost its link to a group's leader, but both reach the other members.
import assert from 'node:assert/strict';
import test from 'node:test';
import { RunProgress } from '../../../src/sim/drills/run-progress.ts';
import { JudgedWorld } from '../../../src/sim/judged-world.ts';
import { acrossOf } from '../../../src/sim/nemesis/cuts.ts';
import { calmPlan } from '../../../src/sim/plan/plan.ts';
import { asSmall, stockWorld } from '../../../src/sim/play/worlds.ts';

const ECONOMY = 2;

for (const [name, world] of Object.entries({ small: asSmall(stockWorld), standard: stockWorld })) {
  test(`a gateway of a ${name} world reaches a leader through another member`, async () => {
    const plan = calmPlan(1, { hasRegions: false, hasStore: false });
    const judged = new JudgedWorld({ plan, world, topology: world.topology });
    const { cluster, nemesis, workload } = judged;
    const progress = new RunProgress({ ...judged, electionMs: 300, mark: () => {} });
    cluster.startAll();
    await progress.serve(5_000, 'at the start');
    const leader = cluster.leaderOf(ECONOMY) ?? assert.fail();
    const gateway = [...cluster.regions.keys()].find((node) => node !== leader) ?? assert.fail();
    nemesis.block(acrossOf([gateway], [leader]), 0);
    await progress.for(1_000);
    const probes = workload.probe();
    assert.ok(await progress.until(() => probes.every(({ isDone }) => isDone), 3_000));
    assert.deepEqual([cluster.leaderOf(ECONOMY), progress.isOver], [leader, false]);
  });
}
