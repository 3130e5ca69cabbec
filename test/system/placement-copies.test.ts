// Placement in a growing world: copies that change by one node, and regions that come and go.
import assert from 'node:assert/strict';
import test from 'node:test';

import { at, EU, headed, Placed, REGIONS } from '../support/asked-placement.ts';

const ofPrimary = { region: EU, epoch: 2, node: 8 };

function follow(placed: Placed, version: number, more: object = {}, topology: object = {}): void {
  const facts = { above: 0, upTo: 104, kept: [], replaced: [], ...topology };
  assert.equal(placed.ask('follow', { version, regions: REGIONS, ...more, ...facts }), 'done');
}

test('a copy is added once majorities of the old and the new copies have promised', () => {
  const placed = new Placed();
  assert.equal(placed.ask('changeCopies', { ...ofPrimary, copies: [8, 9, 10] }), 'not-one-step');
  assert.equal(placed.ask('changeCopies', { ...ofPrimary, copies: [9, 6] }), 'is-primary');
  assert.equal(placed.ask('changeCopies', { ...ofPrimary, epoch: 1, copies: [8, 9, 6, 10] }), 'not-primary');
  assert.equal(placed.ask('changeCopies', { ...ofPrimary, copies: [8, 9, 6, 10] }), 'done');
  for (const node of [8, 9]) placed.promise(node, at(5, 2));
  assert.deepEqual(placed.eu, headed(8, 2, 3));
  placed.promise(10, at(5, 2));
  assert.deepEqual([placed.eu, placed.region().copies], [headed(8, 3), [8, 9, 6, 10]]);
});

test('the old copies go on if the new ones have no majority in time', () => {
  const placed = new Placed();
  placed.ask('changeCopies', { ...ofPrimary, copies: [8, 9, 6, 10] });
  for (const node of [8, 9]) placed.promise(node, at(5, 2));
  placed.group.timeMs += 3_000;
  placed.ask('changeCopies', { ...ofPrimary, node: 9, copies: [8, 9, 6] });
  assert.deepEqual([placed.eu, placed.region().copies], [headed(8, 3), [8, 9, 6]]);
});

test('a copy stays if the primary dies while it is removed, and only that copy has the newest entries', () => {
  const placed = new Placed();
  placed.ask('changeCopies', { ...ofPrimary, copies: [8, 9, 6, 10] });
  for (const node of [8, 9, 10]) placed.promise(node, at(5, 2));
  placed.ask('changeCopies', { ...ofPrimary, epoch: 3, copies: [8, 9, 10] });
  placed.say([1, 2, 3], 8, 'failed');
  for (const node of [9, 10, 6]) placed.promise(node, at(node === 6 ? 9 : 8, 3), { epoch: 4 });
  assert.deepEqual([placed.eu, placed.region().copies], [headed(6, 4), [8, 9, 6, 10]]);
});

test('the topology exchanges replaced nodes in the copies, and changes them in no other way', () => {
  const placed = new Placed();
  const regions = REGIONS.map(({ number }) => ({ number, copies: [20, 21, 22] }));
  follow(placed, 1, { regions }, { replaced: [{ from: 6, to: 11 }] });
  assert.deepEqual(placed.region().copies, [8, 9, 11]);
});

test('an older topology neither closes a new zone nor founds a closed one again', () => {
  const placed = new Placed();
  const zoned = { regions: [...REGIONS, { number: 105, copies: [6, 7, 8] }] };
  follow(placed, 2, zoned, { upTo: 105 });
  follow(placed, 1);
  assert.equal(placed.region(105).fence?.cause, 'founded');
  follow(placed, 3, {}, { upTo: 105 });
  follow(placed, 2, zoned, { upTo: 105 });
  assert.equal(placed.ask('begun', { region: 105, epoch: 2, node: 6 }), 'no-such-region');
});
