import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { NumberMap } from '../../src/base/segmented-map.ts';

/** Around the ends of stretches, and far beyond them. */
const anyKey = fc.oneof(
  fc.integer({ min: 32_765, max: 32_770 }),
  fc.integer({ min: 0, max: 3 }),
  fc.constant(2 ** 50 + 1),
);

test('whatever comes and goes, it has what a plain map has', async () => {
  await fc.assert(
    fc.property(fc.array(fc.record({ key: anyKey, isRemoved: fc.boolean() }), { maxLength: 60 }), (steps) => {
      const [map, plain] = [new NumberMap<number>(), new Map<number, number>()];
      for (const [value, { key, isRemoved }] of steps.entries()) {
        if (isRemoved) assert.equal(map.delete(key), plain.delete(key));
        else {
          map.set(key, value);
          plain.set(key, value);
        }
        assert.deepEqual([map.get(key), map.has(key), map.size], [plain.get(key), plain.has(key), plain.size]);
      }
      for (const [key, value] of plain) assert.equal(map.get(key), value);
    }),
  );
});
