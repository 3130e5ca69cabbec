// The things of a region: what a gateway is sent of a full cell.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { type CellNews, type Thing, thingId } from '../../../src/wire/space/things.ts';
import { Cells } from '../../../src/world/space/cells.ts';
import { Things } from '../../../src/world/space/things.ts';
import { degrees } from './earth.ts';

const SIGHT = 200;
const PLACE = degrees(48, 2);
const GATEWAY = nodeId(1);
const CELL = new Cells(SIGHT).at(PLACE);
const thing = (key: number, row: string = '{}'): Thing => ({
  of: 'woods.herbs',
  key: `${key}`,
  place: { ...PLACE, up: 0 },
  row,
});

test('a gateway gets all things of a full cell, and then only the changes', () => {
  const things = new Things(SIGHT, 1);
  const sent = (): CellNews | undefined => things.take(0).get(GATEWAY)?.[0];
  things.watched(GATEWAY, [{ cell: CELL, version: 0 }], 0);
  for (let key = 1; key <= 1_000; key++) things.put(thing(key), 0);
  assert.equal(sent()?.put.length, 1_000);
  things.put(thing(1, '{"is":"taken"}'), 0);
  assert.deepEqual(
    sent()?.put.map(({ key }) => key),
    ['1'],
  );
  things.put(thing(1_000, '{"is":"taken"}'), 0);
  assert.equal(sent()?.put[0]?.key, '1000');
  things.remove(thingId(thing(7)));
  const { put = [], gone = [], from } = sent() ?? {};
  assert.deepEqual([put.map(({ key }) => key), gone], [[], [thingId(thing(7))]]);
  assert.notEqual(from, undefined, 'only what has changed is sent');
  assert.equal(things.around(PLACE).length, 999);
});

test('a region shows more than 100,000 things', () => {
  const things = new Things(SIGHT, 1);
  for (let key = 0; key <= 100_000; key++) things.put(thing(key), 0);
  assert.equal(things.around(PLACE).length, 100_001);
});

test('a gateway gets no thing that looks the same and goes the same way', () => {
  const things = new Things(SIGHT, 1);
  things.watched(GATEWAY, [{ cell: CELL, version: 0 }], 0);
  const sent = [5_000, 5_000, 6_000].map((until, nowMs) => {
    things.put({ ...thing(1), place: { ...PLACE, way: { north: 1, east: 0, since: 0, until } } }, nowMs);
    return things.take(nowMs).size;
  });
  assert.deepEqual(sent, [1, 0, 1]);
});
