import assert from 'node:assert/strict';
import test from 'node:test';
import { loadStages } from '../../../src/wire/status/status.ts';
import { CALM_SAMPLES, HOT_SAMPLES, LoadStages } from '../../../src/world/space/load-stages.ts';

/** Returns the sample at which each change came, with the new stage. `loadIn` gives the load in a stage. */
function changes(stages: LoadStages, samples: number, loadIn: (stage: string, at: number) => number) {
  const found: [number, string][] = [];
  for (let at = 1; at <= samples; at++) {
    const before = stages.stage;
    stages.sample(loadIn(before, at));
    if (stages.stage !== before) found.push([at, stages.stage]);
  }
  return found;
}

test('a primary degrades one stage at a time, and recovers in the reverse order', () => {
  const stages = new LoadStages();
  assert.deepEqual(
    changes(stages, 100, () => 1),
    loadStages.slice(1).map((stage, at) => [(at + 1) * HOT_SAMPLES, stage]),
  );
  assert.deepEqual(
    changes(stages, 100, () => 0.1),
    ['slow-ticks', 'slow-creatures', 'normal'].map((stage, at) => [(at + 1) * CALM_SAMPLES, stage]),
  );
});

test('bursts of four seconds degrade nothing, and a load between calm and hot changes no stage', () => {
  const stages = new LoadStages();
  assert.deepEqual(
    changes(stages, 1_000, (_, at) => (at % 10 >= 1 && at % 10 <= 4 ? 1 : 0.7)),
    [],
  );
  assert.deepEqual(
    changes(stages, 1_000, (stage) => (stage === 'normal' ? 1 : 0.7)),
    [[HOT_SAMPLES, 'slow-creatures']],
  );
});

test('a stage that helps so much that the primary seems calm is left ever more rarely', () => {
  const found = changes(new LoadStages(), 1_000, (stage) => (stage === 'normal' ? 1 : 0.3));
  const holds = found.flatMap(([at, stage], index) => (stage === 'normal' ? at - (found[index - 1]?.[0] ?? 0) : []));
  assert.deepEqual(holds, [10, 20, 40, 80, 160, 320, 320]);
});
