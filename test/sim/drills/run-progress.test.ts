// How many files a simulated machine may keep, by what its plan makes small, and how long a drill waits for service.
import assert from 'node:assert/strict';
import test from 'node:test';
import { drawPlan } from '../../../src/sim/plan/faults.ts';
import {
  copyFilesMax,
  groupFilesMax,
  REGIONS_SERVE_MS_MAX,
  RunProgress,
} from '../../../src/sim/drills/run-progress.ts';
import type { Plan } from '../../../src/sim/plan/plan.ts';
import { stockWorld } from '../../../src/sim/play/worlds.ts';

const plan: Plan = { ...drawPlan({ seed: 1, topology: stockWorld.topology }), timerLateUsMax: 0 };
const withSegments = (kibibytes: number): Plan => ({ ...plan, segmentBytes: kibibytes * 1_024 });
const node = { groups: 4, gateways: 4, starts: 1, timerMs: 300 };
const copy = { limits: { checkpointBytesMin: 2_048 }, starts: 1, stateBytes: 0 };

test('a node may keep more files the smaller its segments are, and of large ones few', () => {
  const [small, middle, large] = [4, 16, 64].map((size) => groupFilesMax(withSegments(size), node));
  assert.ok((small ?? 0) > 2 * (middle ?? 0) && (middle ?? 0) > (large ?? 0));
  assert.ok((large ?? 0) < 40, `${large} files`);
});

test('a node may keep two checkpoints of each group, and a segment for each start', () => {
  const most = groupFilesMax(plan, node);
  assert.equal(groupFilesMax(plan, { ...node, groups: 5 }), most + 2);
  assert.equal(groupFilesMax(plan, { ...node, starts: 4 }), most + 3);
});

test('added gateways allow a node more files, but a journal that keeps two seconds of a drill still fails', () => {
  const [three, four = 0, six = 0] = [3, 4, 6].map((gateways) =>
    groupFilesMax(withSegments(16), { ...node, gateways }),
  );
  assert.equal(three, four);
  const segmentsOfTwoSeconds = 2_000 / 16;
  assert.ok(four < six && six < segmentsOfTwoSeconds, `${four} and ${six} files`);
});

test('late timers allow a node more files, but a journal that keeps three seconds of a drill still fails', () => {
  const [punctual = 0, late = 0] = [0, 8_000].map((timerLateUsMax) =>
    groupFilesMax({ ...withSegments(16), timerLateUsMax }, node),
  );
  assert.ok(punctual < late && late < 3_000 / 16, `${punctual} and ${late} files`);
});

test('a copy may keep the log of two checkpoints, each as heavy as its state or the least', () => {
  const most = copyFilesMax(withSegments(4), copy);
  const stateBytes = 100 * 1_024;
  const heavier = copyFilesMax(withSegments(4), { ...copy, stateBytes });
  assert.ok(heavier > most);
  const limits = { checkpointBytesMin: stateBytes };
  assert.equal(copyFilesMax(withSegments(4), { ...copy, limits }), heavier);
});

test('after a combined node has failed, only regions may take longer to serve', async (t) => {
  const brokenBy = async (groupsMs: number, regionsMs: number): Promise<readonly string[]> => {
    const [probe, broken] = [{ isAtRegions: false, isDone: false }, [] as string[]];
    const progress = new RunProgress({
      cluster: { regions: new Set([1]), world: { topology: { groups: [] } } },
      workload: { probe: () => [probe] },
      verdicts: { broken: (invariant: string) => broken.push(invariant) },
    } as unknown as RunProgress['parts']);
    let nowMs = 0;
    t.mock.method(progress, 'picture', () => '');
    t.mock.method(progress, 'until', async (condition: () => boolean, limitMs: number) => {
      nowMs += limitMs;
      Object.assign(probe, { isAtRegions: nowMs >= groupsMs, isDone: nowMs >= regionsMs });
      return condition();
    });
    await progress.serve(1_000, 'after a failure', 1);
    return broken;
  };
  assert.deepEqual(await brokenBy(500, 9_000), []);
  assert.deepEqual(await brokenBy(2_000, 9_000), ['SERVE']);
  assert.deepEqual(await brokenBy(500, 2_000 + REGIONS_SERVE_MS_MAX), ['SERVE']);
});
