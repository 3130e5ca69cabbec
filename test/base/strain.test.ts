import assert from 'node:assert/strict';
import test from 'node:test';
import { Strain, STRAIN_MEMORY_MS } from '../../src/base/strain.ts';

function allowanceAfter(...delays: (readonly [lateMs: number, atMs: number])[]): number {
  const strain = new Strain();
  for (const [lateMs, atMs] of delays) strain.note(lateMs, atMs);
  return strain.allowanceMs;
}

test('a single pause earns a peer nothing, even with smaller delays in its wake', () => {
  assert.equal(allowanceAfter([60_000, 1_000], [200, 1_300], [90, 1_900], [0, 5_000]), 0);
});

test('the small delays of an idle machine earn nothing', () => {
  assert.equal(allowanceAfter([40, 1_000], [40, 3_000], [500, 5_000], [35, 7_000]), 0);
});

test('the second longest pause sets the allowance', () => {
  assert.equal(allowanceAfter([50, 1_000], [900, 3_000]), 160);
  assert.equal(allowanceAfter([50, 1_000], [900, 3_000], [100, 5_000]), 960);
});

test('a pause is forgotten after 20 seconds', () => {
  assert.equal(allowanceAfter([100, 1_000], [100, 3_000], [0, STRAIN_MEMORY_MS + 999]), 960);
  assert.equal(allowanceAfter([100, 1_000], [100, 3_000], [0, STRAIN_MEMORY_MS + 1_000]), 0);
});
