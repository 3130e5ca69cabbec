// Where the test players of `sim` and `chaos` stand on a map, and in which order they know its things.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Point } from '../../../src/base/tile-grid.ts';
import { nearestFirst, standingPoint } from '../../../src/world/test-players/test-sight.ts';

const DOOR = { x: 5.5, y: 2.5 };
const isOutsideTheWall = ({ x }: Point): boolean => Math.floor(x) !== 5;

test('a test player stands on a free goal, and on their own side of a closed door', () => {
  const east = { x: 9, y: 9 };
  assert.deepEqual(standingPoint({ x: 2, y: 2 }, east, isOutsideTheWall), { x: 2, y: 2 });
  assert.deepEqual(standingPoint(DOOR, east, isOutsideTheWall), { x: 6.5, y: 2.5 });
  assert.deepEqual(standingPoint(DOOR, { x: 1, y: 1 }, isOutsideTheWall), { x: 4.5, y: 2.5 });
  assert.equal(
    standingPoint(DOOR, east, () => false),
    undefined,
  );
});

test('a test player stays if their goal is for the other kind of map', () => {
  const [onLevel, isFree] = [{ x: 1, y: 0, z: 2 }, () => true];
  assert.equal(standingPoint(DOOR, onLevel, isFree), undefined);
  assert.equal(standingPoint(onLevel, DOOR, isFree), undefined);
  assert.deepEqual(standingPoint(onLevel, { x: 0, y: 0, z: 0 }, isFree), onLevel);
});

test('a test player knows the nearest thing first', () => {
  const things = [9, 1, 4].map((x) => ({ of: 'field.monsters', key: x, row: {}, x, y: 0 }));
  assert.deepEqual(
    nearestFirst(things, { x: 3, y: 0 }).map(({ key }) => key),
    [4, 1, 9],
  );
});
