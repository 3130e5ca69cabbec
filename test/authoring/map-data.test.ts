// `mapDataOf` completes a plain grid, and names the row or object of each mistake.
import assert from 'node:assert/strict';
import test from 'node:test';
import { mapDataOf } from '../../src/authoring/maps/map-data.ts';

const rows = ['###', '#.~'];
const spawn = { type: 'spawn', x: 1.5, y: 1.5 };

test('a plain grid gets defaults, and a checked map stays as it is', () => {
  const map = mapDataOf({ rows, objects: [spawn] }, 'cell');
  assert.deepEqual(map.objects, [{ ...spawn, id: 1, name: '', width: 0, height: 0, properties: {} }]);
  assert.deepEqual(mapDataOf(map, 'other'), map);
});

for (const [what, given, message] of [
  ['a path', './cell.tmj', /"cell" is ".\/cell.tmj", which is no map.*import/],
  ["a copy of a Tiled map's JSON", { layers: [], tilewidth: 16 }, /Pass the import itself/],
  ['a whole LDtk project', { Town: { kind: 'map' } }, /holds several maps/],
  ['an empty grid', { rows: [] }, /"cell" has no tiles/],
  ['a short row', { rows: ['###', '#.'] }, /rows\[1\] has 2 tiles, but the first row has 3/],
  ['an unknown letter', { rows: ['# #'] }, /rows\[0\] has " " at x 1/],
  ['a wide grid', { rows: ['.'.repeat(2049)] }, /at most 2048/],
  ['an object without y', { rows, objects: [{ type: 'spawn', x: 1 }] }, /objects\[0\]\.y must be a number/],
  ['an unknown field', { rows, objects: [{ ...spawn, hp: 3 }] }, /"hp".*properties/],
  ['a nested property', { rows, objects: [{ ...spawn, properties: { a: [] } }] }, /properties\.a must be/],
  ['a repeated ID', { rows, objects: [spawn, { ...spawn, id: 1 }] }, /object 1 \(spawn\): another object/],
  [
    'an object beside an imported map',
    { kind: 'map', file: 'a.tmj', rows, objects: [{ ...spawn, name: 'east', x: 3 }] },
    /a\.tmj, object 1 \(spawn "east"\): .*outside the 3 by 2 tiles/,
  ],
] as const) {
  test(`${what} is refused by name`, () => {
    assert.throws(() => mapDataOf(given, 'cell'), message);
  });
}
