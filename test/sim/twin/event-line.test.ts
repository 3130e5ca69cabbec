// An event that waits for an unpaid row may be overtaken. The twin test must still find each other fault of its feature.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { done } from '../../../src/base/errors.ts';
import { textOf } from '../../../src/sim/twin/effects.ts';
import { EventLine } from '../../../src/sim/twin/event-line.ts';
import type { RuleRun } from '../../../src/sim/twin/rule-run.ts';

const [ECONOMY, REGION] = [2, 101];

function lineOf(...values: readonly number[]): EventLine {
  const line = new EventLine();
  for (const value of values)
    line.sent({ name: 'won', value: textOf(value), from: REGION, owner: undefined }, ECONOMY, 'bank');
  return line;
}

function faultOf(line: EventLine, args: number, mayOvertake?: true): string | undefined {
  const handler = { name: 'bank on won', feature: 'bank', event: 'won', context: { origin: REGION } };
  const run = { ...handler, args, effects: { decision: done(null) }, mayOvertake };
  return line.taken(run as unknown as RuleRun, ECONOMY, true)?.kind;
}

test('an event may overtake another only after one has waited', () => {
  assert.deepEqual([faultOf(lineOf(1, 2), 2), faultOf(lineOf(1, 2), 2, true)], ['order', undefined]);
});

test('after a wait, an event that runs twice or never is still a difference', () => {
  const line = lineOf(1, 2);
  assert.deepEqual([faultOf(line, 2, true), faultOf(line, 2, true)], [undefined, 'count']);
  assert.equal(line.lost().length, 1);
});
