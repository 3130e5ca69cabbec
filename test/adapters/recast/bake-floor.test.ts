import assert from 'node:assert/strict';
import { test } from 'node:test';
import { closedDoorways, tilesOf } from '../../../src/adapters/recast/floor-tiles.ts';
import { islandAt } from '../../../src/base/levels/floor-connection.ts';
import { type Body, type Point3, USUAL_BODY } from '../../../src/base/levels/level.ts';
import { unpackLevel } from '../../../src/base/levels/packed-level.ts';
import { chase, openLevel } from '../../support/level-chase.ts';
import {
  atOf,
  box,
  hills,
  type LevelPlan,
  levelOf,
  meshesOf,
  type Shape,
  meshOf,
  ramp,
  stairs,
  turned,
  turnedPoint,
} from '../../support/levels.ts';
import { untilNight } from '../../support/nightly.ts';

const GROUND = box({ x: [-4, 4], y: [-1, 0], z: [-3, 3] });
const [WEST, EAST] = [
  { x: -3, y: 0, z: 0.4 },
  { x: 3, y: 0, z: -0.7 },
];

async function leads(plan: LevelPlan, from: Point3, to: Point3): Promise<boolean> {
  const { outcome, end, trespasses, offGroundCm } = chase(openLevel(await meshesOf(plan)), from, to);
  assert.equal(trespasses, 0);
  assert.ok(offGroundCm <= 30, `${offGroundCm} cm off the ground`);
  return outcome === 'stands' && Math.hypot(end.x - to.x, end.y - to.y, end.z - to.z) < 0.1;
}

function wallWithGap(from: number, to: number) {
  return [GROUND, box({ x: [0, 0.3], y: [0, 3], z: [-3, from] }), box({ x: [0, 0.3], y: [0, 3], z: [to, 3] })];
}

test('a doorway of 1 m stays open at any angle, and one of 50 cm is closed', async () => {
  for (const degrees of [0, 7, 22, 30, 45, 58, 81, 90]) {
    const solids = wallWithGap(degrees / 100, 1 + degrees / 100).map((shape) => turned(shape, degrees));
    assert.ok(await leads({ solids }, turnedPoint(WEST, degrees), turnedPoint(EAST, degrees)), `${degrees} degrees`);
  }
  assert.equal(await leads({ solids: wallWithGap(1, 1.5) }, WEST, EAST), false);
});

test('narrow and steep stairs without rails lead up', async () => {
  const top = { x: 3, y: 2, z: 0 };
  for (const [riser, degrees] of [
    [0.17, 0],
    [0.2, 33],
    [0.25, 45],
    [0.4, 0],
  ] as const) {
    const steps = stairs({ x: [-0.5, 2], y: [0, 2], z: [-0.6, 0.6] }, '+x', riser);
    const solids = [GROUND, steps, box({ x: [2, 4], y: [0, 2], z: [-1, 1] })].map((shape) => turned(shape, degrees));
    assert.ok(await leads({ solids }, turnedPoint(WEST, degrees), turnedPoint(top, degrees)), `steps of ${riser} m`);
  }
});

test('the measures say which steps and slopes are too much', async () => {
  const step = (y: number) => [GROUND, box({ x: [0, 4], y: [0, y], z: [-3, 3] })];
  assert.equal(await leads({ solids: step(0.4) }, WEST, { ...EAST, y: 0.4 }), true);
  assert.equal(await leads({ solids: step(0.5) }, WEST, { ...EAST, y: 0.5 }), false);
  const slope = (y: number) => [
    GROUND,
    ramp({ x: [0, 2], y: [0, y], z: [-3, 3] }, '+x'),
    box({ x: [2, 4], y: [0, y], z: [-3, 3] }),
  ];
  assert.equal(await leads({ solids: slope(2) }, WEST, { ...EAST, y: 2 }), true);
  assert.equal(await leads({ solids: slope(2.5) }, WEST, { ...EAST, y: 2.5 }), false);
  assert.equal(
    await leads({ solids: slope(2.5), measures: { ...USUAL_BODY, slope: 55 } }, WEST, { ...EAST, y: 2.5 }),
    true,
  );
});

test("a floor keeps its creatures' size, whatever the players' body is", async () => {
  const ends = async (solid: Shape, measures: Partial<Body>, y: number) => {
    const { packed } = await levelOf({ solids: [GROUND, solid], measures: { ...USUAL_BODY, ...measures } });
    const { end } = chase(openLevel(unpackLevel(packed)), WEST, { ...EAST, y });
    return [Math.round(end.x), end.y];
  };
  const tunnel = box({ x: [-1, 1], y: [0.5, 3], z: [-3, 3] });
  assert.deepEqual(await ends(tunnel, { radius: 0.1, height: 0.4, step: 0.1 }, 0), [3, 0]);
  assert.deepEqual(await ends(box({ x: [0, 4], y: [0, 1.2], z: [-3, 3] }), { step: 1.2 }, 1.2), [3, 1.2]);
});

test('a closed block has no floor inside, unless an object stands there', async () => {
  const solids = [GROUND, box({ x: [-2, 2], y: [0, 3], z: [-2, 2] })];
  const inside = { x: 0, y: 0, z: 0 };
  const level = openLevel(await meshesOf({ solids }));
  assert.equal(islandAt(level, atOf(inside)), undefined);
  assert.notEqual(islandAt(level, atOf({ ...inside, y: 3 })), undefined);
  const hall = openLevel(await meshesOf({ solids, objects: [{ type: 'spawn', at: inside }] }));
  assert.notEqual(islandAt(hall, atOf(inside)), undefined);
});

test('ground whose front faces down is a floor too, and a wall alone is none', async () => {
  const flipped = hills({ x: [-4, 4], z: [-4, 4] }, () => 0).map(([a, b, c]) => [a, c, b] as const);
  assert.ok(await leads({ solids: [flipped] }, WEST, EAST));
  const { floor } = await meshesOf({ solids: [box({ x: [0, 0.2], y: [0, 3], z: [0, 9] })] });
  assert.equal(floor.corners.length, 0);
});

test('in the largest level, only the tiles around a house have fine cells', () => {
  const land = hills({ x: [-2_000, 2_000], z: [-2_000, 2_000] }, () => 0, 500);
  const tiles = tilesOf(meshOf([land, box({ x: [10, 20], y: [0, 3], z: [10, 20] })]), USUAL_BODY);
  const fine = tiles.filter(({ cellCm }) => cellCm < 100);
  assert.deepEqual(
    fine.map(({ x, z, cellCm }) => [x, z, cellCm]),
    [[0, 0, 12.5]],
  );
  assert.deepEqual(closedDoorways(tiles), []);
});

test('a level with more houses than fine tiles says how many lose their doorways, and where', () => {
  const houses = Array.from({ length: 1_030 }, (_, at) => {
    const [x, z] = [32 * (at % 40) + 14, 32 * Math.floor(at / 40) + 14];
    return box({ x: [x, x + 4], y: [0, 3], z: [z, z + 4] });
  });
  assert.match(closedDoorways(tilesOf(meshOf(houses), USUAL_BODY)).join(), /In 6 of them, .* around x 784, z 816/);
});

test('a creature walks from coarse hills through a fine doorway', { skip: untilNight }, async () => {
  const heightAt = (x: number, z: number) => (Math.hypot(x, z) < 20 ? -0.1 : 3 * Math.sin((Math.hypot(x, z) - 20) / 9));
  const house = [...wallWithGap(0, 1), ...[-3.3, 3].map((z) => box({ x: [0, 4], y: [0, 3], z: [z, z + 0.3] }))];
  const solids = [
    hills({ x: [-300, 300], z: [-300, 300] }, heightAt, 4),
    ...house,
    box({ x: [4, 4.3], y: [0, 3], z: [-3.3, 3.3] }),
  ];
  assert.ok(await leads({ solids }, { x: 280, y: heightAt(280, 240), z: 240 }, EAST));
});
