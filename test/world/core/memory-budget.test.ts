import assert from 'node:assert/strict';
import test from 'node:test';
import { BYTES_MAX, fitToHeap, ownBytesMax } from '../../../src/base/rule-memory.ts';
import { countBytes } from '../../../src/base/step-budget.ts';
import { feature, t, table, takes, world } from '../../../src/index.ts';
import { onlyThese } from '../../../src/world/core/feature-versions.ts';
import { PREVIOUS_REVISION, REVISION } from '../../../src/world/core/revision.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { AskedGroup } from '../../support/asked-group.ts';
import { DEMO_GOODS } from '../../support/demo-options.ts';

const HERE = { number: 2, name: 'economy', otherRegions: [], homeOf: () => undefined };
const dice = feature('linearizable', { rolls: table({ id: t.id }) }).commands({
  roll: takes({ megabytes: t.int }, (_, { megabytes }) => countBytes(megabytes * 1e6)),
});
const features = world({ dice }, DEMO_GOODS).filter(({ name }) => name === 'dice');

/** Returns a copy on a node that has these bytes for a rule. */
function copyWith(bytes: number, foundingRevision = REVISION): AskedGroup {
  const rules = { ...onlyThese(features), foundingRevision, ruleBytesMax: () => bytes };
  return new AskedGroup(features, HERE, () => createVersionedMachine(rules, HERE).machine);
}

function rolls(copy: AskedGroup, ...sizes: number[]): readonly string[] {
  return sizes.map((megabytes) => copy.ask(megabytes, 'dice.roll', { megabytes }).kind);
}

test("every copy goes by the budget that a leader has recorded, whatever the copy's own heap is", () => {
  const [small, large] = [copyWith(50e6), copyWith(BYTES_MAX)];
  assert.equal(large.machine.opening?.(), undefined);
  assert.deepEqual(rolls(small, 700, 900), ['done', 'rejected']);
  small.apply(small.machine.opening?.() ?? assert.fail());
  assert.equal(small.machine.opening?.(), undefined);
  large.machine.restore(small.machine.snapshot());
  for (const copy of [small, large]) assert.deepEqual(rolls(copy, 40, 60), ['done', 'rejected']);
  large.apply(large.machine.opening?.() ?? assert.fail());
  assert.deepEqual(rolls(large, 61), ['done']);
});

test("beside the previous release, a log records no budget, and a rule keeps that release's memory", () => {
  const copy = copyWith(50e6, PREVIOUS_REVISION);
  assert.equal(copy.machine.opening?.(), undefined);
  assert.deepEqual(rolls(copy, 900), ['done']);
});

test('a small heap gives a rule a fifth of its room', (context) => {
  context.after(() => fitToHeap(Infinity));
  const budgets = [100e6, 369e6, 1_174e6, 2_248e6].map((heap) => (fitToHeap(heap), ownBytesMax()));
  assert.deepEqual(budgets, [8e6, 53e6, 214e6, BYTES_MAX]);
});
