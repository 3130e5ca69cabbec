import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import {
  RuleMeter,
  RULES_MAX,
  SAMPLE_EVERY,
  SLOW_SHOWN_MS,
  TIMED_RUNS_MAX,
} from '../../src/adapters/node/processes/rule-meter.ts';
import { duringRule, ruleUnderWay, timeRules } from '../../src/base/rule-guard.ts';
import { slowRules } from '../../src/host/status/long-pauses.ts';
import { problemsOf } from '../../src/wire/status/troubles.ts';

function metered(t: TestContext) {
  const clock = { elapsedMs: 0, processorMs: 0, reads: 0 };
  const read = (which: 'elapsedMs' | 'processorMs') => (): number => {
    assert.equal(ruleUnderWay(), '', 'a guard would refuse the clock');
    clock.reads += 1;
    return clock[which];
  };
  const meter = new RuleMeter({ elapsedMs: read('elapsedMs'), processorMs: read('processorMs') });
  timeRules(meter);
  t.after(() => timeRules(undefined));
  const run = (rule: string, elapsedMs: number, processorMs = elapsedMs): void =>
    duringRule(rule, () => {
      clock.elapsedMs += elapsedMs;
      clock.processorMs += processorMs;
    });
  const problems = () =>
    problemsOf({ nodes: [], troubles: slowRules(new Map([['eu', { ruleCosts: meter.costs() }]])) });
  return { clock, meter, run, problems };
}

test("a rule's time includes the rules that it runs, also if it throws", (t) => {
  const { meter, run } = metered(t);
  const stumble = (): never => {
    run('inn.nod', 3);
    throw new RangeError('no bed');
  };
  assert.throws(() => duringRule('inn.stumble', stumble), RangeError);
  assert.deepEqual(meter.costs(), [{ rule: 'inn.stumble', runs: 1, totalMs: 3, slowMs: undefined }]);
});

test('a frequent rule rarely reads the clock, and its time is still about right', (t) => {
  const { clock, meter, run } = metered(t);
  for (let runs = 0; runs < 10_000; runs++) run('inn.nod', runs % 2 === 0 ? 0.01 : 0.03);
  assert.ok(clock.reads <= 2 * (TIMED_RUNS_MAX + 10_000 / SAMPLE_EVERY));
  const [cost] = meter.costs();
  assert.equal(cost?.runs, 10_000);
  assert.ok(Math.abs(cost.totalMs - 200) < 2);
});

test('status names a rule from its third slow run, until it has been quick for a minute', (t) => {
  const { clock, run, problems } = metered(t);
  for (let runs = 0; runs < 3; runs++) {
    assert.deepEqual(problems(), []);
    run('inn.brood', 120);
    run('inn.nod', 1);
  }
  assert.equal(problems().length, 1);
  assert.match(problems()[0]?.text ?? '', /^eu: inn\.brood takes 120 ms/);
  assert.equal(problems()[0]?.entry, 'The world is slow');
  clock.elapsedMs += SLOW_SHOWN_MS;
  assert.deepEqual(problems(), []);
});

test('a busy machine makes no rule slow', (t) => {
  const { run, problems } = metered(t);
  for (let runs = 0; runs < 10; runs++) run('inn.nod', 500, 1);
  assert.deepEqual(problems(), []);
});

test('rules beyond the limit are counted together', (t) => {
  const { meter, run } = metered(t);
  for (let rule = 0; rule < RULES_MAX + 7; rule++) run(`inn.rule${rule}`, 1);
  assert.deepEqual(meter.costs().slice(RULES_MAX), [{ rule: 'other rules', runs: 7, totalMs: 7, slowMs: undefined }]);
});
