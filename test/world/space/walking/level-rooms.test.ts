// What a new primary believes about a player on a level.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ANN, LevelPrimary } from '../../../support/level-primary.ts';
import { box, boxOf, meshesOf, ramp, SAMPLE_DOOR, SAMPLE_PLAN, SAMPLE_WATER } from '../../../support/levels.ts';

const SAMPLE = { ...(await meshesOf(SAMPLE_PLAN)), doors: [boxOf(SAMPLE_DOOR)], water: [boxOf(SAMPLE_WATER)] };

test('a player goes on upstairs, on a crate, and from a crate', () => {
  assert.ok(new LevelPrimary(SAMPLE, [2, 0, 3]).failOver([-9, 3, 6.5]));
  assert.ok(new LevelPrimary(SAMPLE, [-9, 3, 6.5]).failOver([6.5, 1, 12.5]));
  assert.ok(new LevelPrimary(SAMPLE, [6.5, 1, 12.5]).failOver([-9, 3, 6.5]));
});

test('a player in mid-jump goes on without a correction, also in another log', () => {
  for (const from of [undefined, [9, 0.8, 6] as const]) {
    const ann = new LevelPrimary(SAMPLE, [2, 0, 3]);
    assert.ok(ann.failOver([10, 1.2, 6], from));
    assert.deepEqual([ann.stands, ann.step([10.6, 1, 6])], [[10, 0, 6], 'taken']);
  }
});

test('a player in a jump over a chasm goes on from a ledge, and one who falls deep in it lands', async () => {
  const canyon = await meshesOf({
    solids: [
      box({ x: [-30, -10], y: [-10, -8], z: [-3, 3] }),
      ramp({ x: [-22, -10], y: [-8, 0], z: [-3, 3] }, '+x'),
      box({ x: [-10, 0], y: [-10, 0], z: [-3, 3] }),
      box({ x: [4, 10], y: [-10, 0], z: [-3, 3] }),
      box({ x: [0, 30], y: [-11, -10], z: [-3, 3] }),
    ],
  });
  for (const saved of [
    [-5, 0, 0],
    [-28, -8, 0],
  ] as const) {
    for (const from of [undefined, [1, 0.8, 0] as const]) {
      const ann = new LevelPrimary(canyon, saved);
      assert.ok(ann.failOver([1.5, 1, 0], from));
      assert.deepEqual([ann.stands, ann.step([2.1, 1, 0])], [[-0.5, 0, 0], 'taken']);
    }
  }
  const ann = new LevelPrimary(canyon, [-5, 0, 0]);
  assert.deepEqual([ann.failOver([20, 1, 0]), ann.stands], [false, [-5, 0, 0]]);
  assert.deepEqual([ann.failOver([2, -5, 0]), ann.stands], [true, [2, -10, 0]]);
});

test('a change of logs carries no jumper to a ledge that is out of their reach', async () => {
  const canyon = await meshesOf({
    solids: [
      box({ x: [-10, 0], y: [-10, 0], z: [-30, 3] }),
      box({ x: [7, 20], y: [-10, 0], z: [-3, 3] }),
      box({ x: [0, 7], y: [-11, -10], z: [-3, 3] }),
    ],
  });
  const ann = new LevelPrimary(canyon, [-1, 0, -25]);
  ann.failOver([4.2, 0.3, 0], [4, 0.5, 0]);
  assert.deepEqual(ann.stands, [-1, 0, -25]);
});

test('a claim gains no height, no roof, no closed room and no place in a wall', () => {
  const ann = new LevelPrimary(SAMPLE, [23, 0, 10]);
  for (const claimed of [
    [23, 3.3, 15],
    [23, 0, 15],
    [21, 0, 12.1],
    [23, -0.9, 10],
    [60, 0, 0],
  ] as const)
    assert.deepEqual([ann.failOver(claimed), ann.stands], [false, [23, 0, 10]], `${claimed}`);
  ann.failOver([23, 50, 10]);
  assert.deepEqual([ann.stands, ann.step([23, 49, 10])], [[23, 0, 10], 'blocked']);
});

test('a player in an open doorway goes on to either side', () => {
  assert.ok(new LevelPrimary(SAMPLE, [23, 0, 10]).failOver([23, 0, 12.1]));
  assert.ok(new LevelPrimary(SAMPLE, [23, 0, 12.1]).failOver([26, 0, 13]));
});

test('a flyer stays in the air, and a swimmer in the water', () => {
  for (const [movement, claimed] of [
    ['fly', [23, 9, 15]],
    ['swim', [-12, 2, -10]],
  ] as const) {
    const ann = new LevelPrimary(SAMPLE, [2, 0, 3]);
    ann.terrain.change(ANN, { movement });
    assert.ok(ann.failOver(claimed));
    ann.pass(5_000);
    assert.deepEqual(ann.stands, claimed);
  }
});
