import assert from 'node:assert/strict';
import test from 'node:test';
import { ShownPast } from '../../src/wire/space/shown-past.ts';

const at = (lat: number) => ({ lat, lon: 0 });

test('a figure is forgotten once its last change is too old, and then begins at its newest spot', () => {
  const past = new ShownPast<string>(1_000);
  const latOf = (id: string, atMs: number) => past.shownAt(id, { atMs, metresPerSecond: 5 })?.lat;
  past.note('bat', at(0), at(1), 0);
  past.note('wolf', at(10), at(20), 500);
  past.note('bat', at(1), at(2), 1_500);
  assert.equal(latOf('wolf', 1_500), 20);
  past.note('bat', at(2), at(3), 1_501);
  assert.equal(latOf('wolf', 1_501), undefined);
  past.note('wolf', at(30), at(40), 1_600);
  assert.deepEqual([latOf('wolf', 1_599), latOf('wolf', 2_600)], [30, 40]);
});
