import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { SortedRuns } from '../../src/protocols/session-table.ts';

test('whatever is added and taken, it is the sorted list that a plain one would be', async () => {
  const anyStep = fc.oneof(
    { weight: 20, arbitrary: fc.record({ add: fc.integer({ min: 0, max: 10_000 }) }) },
    fc.record({ takeBelow: fc.integer({ min: 0, max: 10_000 }) }),
  );
  await fc.assert(
    fc.property(fc.array(anyStep, { minLength: 0, maxLength: 900, size: 'max' }), (steps) => {
      const runs = new SortedRuns<number>((one, other) => one < other);
      let plain: number[] = [];
      for (const step of steps) {
        if ('add' in step) {
          if (plain.includes(step.add)) continue;
          runs.add(step.add);
          plain = [...plain, step.add].toSorted((one, other) => one - other);
        } else {
          const holds = (item: number): boolean => item < step.takeBelow;
          assert.deepEqual(runs.takeWhile(holds), plain.filter(holds));
          plain = plain.filter((item) => !holds(item));
        }
      }
      assert.deepEqual([...runs.all()], plain);
    }),
    { numRuns: 60 },
  );
});

test('a walk sees the moment at which it began, though items come and go meanwhile', () => {
  const runs = new SortedRuns<number>((one, other) => one < other);
  for (let item = 0; item < 1_000; item++) runs.add(2 * item);
  const walk = runs.all()[Symbol.iterator]();
  assert.equal(walk.next().value, 0);
  for (let item = 0; item < 1_000; item++) runs.add(2 * item + 1);
  runs.takeWhile((item) => item < 700);
  const seen: unknown[] = [];
  for (let step = walk.next(); step.done !== true; step = walk.next()) seen.push(step.value);
  assert.deepEqual(
    seen,
    Array.from({ length: 999 }, (_, place) => 2 * place + 2),
  );
});
