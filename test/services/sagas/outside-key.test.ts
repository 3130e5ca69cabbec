// An outside service gets the same key for a step whenever it is repeated, also across an upgrade.
import assert from 'node:assert/strict';
import test from 'node:test';
import { outsideKey } from '../../../src/services/sagas/outside-key.ts';
import type { StepToDo } from '../../../src/wire/calls/saga-calls.ts';
import { UNIQUE_KEYS } from '../../../src/world/sagas/feature.ts';
import type { SagaStates } from '../../../src/world/sagas/saga-states.ts';

const STEP = { key: 'shop/74/payment', began: null } as StepToDo;

function keyOf(feature: object, startedAtMs: number, crossedAtMs: number): string {
  const sagas = { crossedAtMs, find: () => ({ startedAtMs }) } as unknown as SagaStates;
  return outsideKey(STEP, { feature, sagas }, {});
}

test('a saga of former code keeps its short key through the crossing', () => {
  assert.deepEqual([keyOf({}, 1_000, Infinity), keyOf({}, 1_000, 2_000)], [STEP.key, STEP.key]);
});

test('a saga that starts after the crossing has its start in its key, whatever code runs it', () => {
  assert.equal(keyOf({}, 3_000, 2_000), 'shop/74-2bc/payment');
});

test('a saga of code with unique keys has its start in its key on both sides of the crossing', () => {
  for (const crossedAtMs of [Infinity, 2_000])
    assert.equal(keyOf(UNIQUE_KEYS, 1_000, crossedAtMs), 'shop/74-rs/payment');
});
