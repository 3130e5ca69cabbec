// Sagas, locks and shards with a fault at every step: any process dies, any message is lost, late or doubled, the code changes.
import assert from 'node:assert/strict';
import test from 'node:test';
import { scenarios, walkAll } from './all.ts';
import { describeRun, type Scenario, type ScenarioRun, walkByTwo } from './scenario.ts';
import { untilNight } from '../../support/nightly.ts';
import { isSampleWhole, SAMPLE } from '../../support/sample.ts';

/** The commit picks a fortieth of the steps. */
const steps = isSampleWhole ? undefined : { from: 1 + (SAMPLE % 40), every: 40 };

/** Those in which something is wrong, told in words; and how many there were. */
function judge(walked: Iterable<ScenarioRun>): { readonly runs: number; readonly wrong: readonly string[] } {
  const wrong: string[] = [];
  let runs = 0;
  for (const reported of walked) {
    runs += 1;
    if (reported.played.wrong !== undefined) wrong.push(describeRun(reported));
  }
  return { runs, wrong };
}

test('whatever happens at whatever step, a saga is done whole or undone whole, and a lock has one holder', () => {
  const { runs, wrong } = judge(walkAll(steps));
  assert.deepEqual(wrong, []);
  assert.ok(runs > 300, `${runs} runs`);
});

test('and so it is where two things happen, in the scenario that the commit picks', { skip: untilNight }, () => {
  const scenario = scenarios[SAMPLE % scenarios.length] ?? assert.fail();
  assert.deepEqual(judge(walkByTwo(scenario, Math.floor(SAMPLE / scenarios.length))).wrong, []);
});

test('one of the samples of a long scenario finds a failure that needs two certain faults', () => {
  const play: Scenario['play'] = (faults) => {
    const isHit = faults.map(({ step, kind }) => `${kind} ${step}`).join() === 'lost 23,late 31';
    return { steps: 40, hasDied: () => false, wrong: isHit ? 'it broke' : undefined };
  };
  const scenario: Scenario = { name: 'long', invariant: 'LIN', parties: [], shipped: [], play };
  assert.equal([0, 1, 2, 3].flatMap((sample) => judge(walkByTwo(scenario, sample)).wrong).length, 1);
});
