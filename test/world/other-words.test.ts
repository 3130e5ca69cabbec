// Features and sagas may be described in the usual words of the field, as well as in those of earlier releases.
import assert from 'node:assert/strict';
import test from 'node:test';
import { shape } from '../../src/wire/calls/call-shape.ts';
import { integer, nothing } from '../../src/wire/schema.ts';
import { asFeature, saga, spends, travelling } from '../../src/feature.ts';
import { hoard } from '../../src/sim/play/hoards.ts';

const cents = integer(0, 1_000);
const pay = { name: 'pay', ...shape(cents, nothing, []) };

test('a saga step that is external and parallel is the same as one that isOutside and isBeside', () => {
  const usual = saga('buy', 1, cents).step('payment', { ...pay, external: true }, ({ input }) => input, {
    undo: { name: 'refund', external: true },
    parallel: true,
  });
  const former = saga('buy', 1, cents).step('payment', { ...pay, isOutside: true }, ({ input }) => input, {
    undo: { name: 'refund', isOutside: true },
    isBeside: true,
  });
  const [step] = usual.steps;
  assert.deepEqual([step?.call.isOutside, step?.undo?.isOutside, step?.isBeside], [true, true, true]);
  assert.deepEqual({ ...step, args: undefined }, { ...former.steps[0], args: undefined });
});

test('a feature with a guarantee and the name that it was renamed from is read as one with a promise and a former name', () => {
  const { promise, formerly: _, ...rest } = hoard({ name: 'coffer', promise: 'linearizable', version: 1, rule: 3 });
  const feature = asFeature({ ...rest, guarantee: promise, renamedFrom: 'chest' });
  assert.deepEqual([feature.promise, feature.formerly, 'guarantee' in feature], [promise, 'chest', false]);
  assert.equal(asFeature(feature), feature);
});

test('spends is travelling', () => assert.equal(spends, travelling));
