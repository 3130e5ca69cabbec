import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BodyRoom } from '../../../src/base/levels/body-room.ts';
import { USUAL_BODY } from '../../../src/base/levels/level.ts';
import { Solids } from '../../../src/base/levels/solids.ts';
import { atOf, box, boxOf, meshOf, ramp, SAMPLE_DOOR, SAMPLE_PLAN, SAMPLE_POINTS } from '../../support/levels.ts';

const CLIFF = ramp({ x: [-2, 0], y: [0, 6], z: [-14, -10] }, '+x');
const LOW_ROOF = box({ x: [10, 14], y: [1, 1.2], z: [16, 20] });
const solids = new Solids(meshOf([...SAMPLE_PLAN.solids, CLIFF, LOW_ROOF]));
const open = new BodyRoom(solids, USUAL_BODY);
const closed = new BodyRoom(solids, USUAL_BODY, { near: () => [boxOf(SAMPLE_DOOR)] });
const at = (x: number, y: number, z: number): ReturnType<typeof atOf> => atOf({ x, y, z });

test('a body lands on the floor below it, and feet just under the floor are lifted', () => {
  assert.deepEqual(open.landing(at(18, 30, -8)), atOf(SAMPLE_POINTS.onBridge));
  assert.deepEqual(open.landing(at(18, 1, -8)), atOf(SAMPLE_POINTS.underBridge));
  assert.deepEqual(open.landing(at(2, -0.3, 3)), atOf(SAMPLE_POINTS.spawn));
  assert.equal(open.landing(at(18, 30, -8), 2_000), undefined);
});

test('a body lands nowhere beside the level, on a cliff, in a wall or under a low roof', () => {
  for (const start of [at(50, 1, 0), at(-1, 9, -12), at(19.7, 0, 15), at(12, 0, 18), at(2, 0, 3_000)])
    assert.equal(open.landing(start), undefined, JSON.stringify(start));
});

test('a body may stand with its middle beyond an edge', () => {
  assert.deepEqual(open.landing(at(18, 3.9, -5.75)), at(18, 3.9, -5.75));
  assert.deepEqual(open.landing(at(18, 3.9, -5.5)), at(18, 0, -5.5));
});

test('a body fits in the air, but not in the floor or in a closed door', () => {
  assert.ok(open.fits(at(2, 9, 3)) && open.fits(at(23, 0, 12.1)));
  assert.ok(!open.fits(at(2, -0.3, 3)) && !open.fits(at(2, -1, 3)) && !closed.fits(at(23, 0, 12.1)));
});

test('a shove follows a ramp and stairs, and drops off a bridge', () => {
  assert.deepEqual(open.shoved(at(4, 0, -8), at(18, 0, -8)), atOf(SAMPLE_POINTS.onBridge));
  assert.deepEqual(open.shoved(atOf(SAMPLE_POINTS.stairsFoot), at(-14.5, 0, 11)), atOf(SAMPLE_POINTS.stairsTop));
  assert.deepEqual(open.shoved(at(18, 4, -8), at(18, 4, -2)), at(18, 0, -2));
  assert.deepEqual(open.shoved(at(18, 4, -8), at(18, 4, -2), true), at(18, 4, -2));
});

test('a shove stops before a wall, a crate, a closed door and the end of the world', () => {
  const [from, to] = [atOf(SAMPLE_POINTS.beforeDoor), at(23, 0, 25)];
  assert.deepEqual(open.shoved(from, to), at(23, 0, 17.5));
  assert.deepEqual(closed.shoved(from, to), at(23, 0, 11.5));
  assert.deepEqual(open.shoved(at(3, 0, 12.5), at(9, 0, 12.5)), at(5.5, 0, 12.5));
  assert.deepEqual(open.shoved(at(30, 0, 0), at(45, 0, 0)), at(34, 0, 0));
});

test('a body that rounding has put a little into a closed door is not shoved through it', () => {
  const before = SAMPLE_DOOR.z[0] - closed.core.half / 100;
  for (const cm of [0, 1, 2]) {
    assert.ok(closed.shoved(at(23, 0, before + cm / 100), at(23, 0, 15)).z < 100 * SAMPLE_DOOR.z[0]);
    assert.deepEqual(closed.shoved(at(23, 0, before + cm / 100), at(23, 0, 10)), at(23, 0, 10));
  }
});
