import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { InvalidInputError } from '../../../src/base/errors.ts';
import { LEVEL_CM_MAX, type Mesh } from '../../../src/base/levels/level.ts';
import { packLevel, unpackLevel } from '../../../src/base/levels/packed-level.ts';

const NONE: Mesh = { points: new Int32Array(), corners: new Uint32Array() };
const RAMP: Mesh = { points: Int32Array.of(0, 0, 0, 0, 0, 500, 400, -75, 0), corners: Uint32Array.of(0, 1, 2) };
const STORED = 'AQMBAQECwAwBAQKuAgMA0A8AAQAFAgAAAQEBAZBK6tY';

const coordinate = fc.oneof(fc.integer({ min: -LEVEL_CM_MAX, max: LEVEL_CM_MAX }), fc.constantFrom(0, 100));
const meshes = fc
  .tuple(
    fc.array(fc.tuple(coordinate, coordinate, coordinate), { minLength: 1 }),
    fc.array(fc.tuple(fc.nat(), fc.nat(), fc.nat())),
  )
  .map(([points, corners]) => ({
    points: Int32Array.from(points.flat()),
    corners: Uint32Array.from(corners.flat(), (corner) => corner % points.length),
  }));

test('a packed level unpacks to the same numbers in the same order', async () => {
  const property = fc.property(meshes, meshes, (solids, floor) => {
    assert.deepEqual(unpackLevel(packLevel({ solids, floor })), { solids, floor });
  });
  await fc.assert(property, { seed: 1 });
});

test('a text of the first version stays readable', () => {
  assert.deepEqual(unpackLevel(STORED), { solids: RAMP, floor: NONE });
});

test('a grid of hills takes under a character for each triangle', () => {
  const side = 100;
  const [points, corners]: [number[], number[]] = [[], []];
  for (let at = 0; at < side * side; at++) {
    const [x, z] = [at % side, Math.floor(at / side)];
    points.push(200 * x, Math.round(300 * Math.sin(x / 11) * Math.cos(z / 7)), 200 * z);
    if (x + 1 < side && z + 1 < side) corners.push(at, at + side, at + 1, at + 1, at + side, at + side + 1);
  }
  const solids = { points: Int32Array.from(points), corners: Uint32Array.from(corners) };
  assert.ok(packLevel({ solids, floor: NONE }).length < corners.length / 3);
});

test('a text that is cut off or has another character is refused', () => {
  for (let at = 0; at < STORED.length; at++) {
    const changed = STORED.slice(0, at) + (STORED[at] === 'A' ? 'B' : 'A') + STORED.slice(at + 1);
    for (const text of [STORED.slice(0, at), changed]) assert.throws(() => unpackLevel(text), InvalidInputError);
  }
});

test('a corner without a point, and a point outside a level, are refused', () => {
  const far = { ...RAMP, points: RAMP.points.with(0, LEVEL_CM_MAX + 1) };
  for (const solids of [far, { ...RAMP, corners: Uint32Array.of(0, 1, 3) }]) {
    assert.throws(() => unpackLevel(packLevel({ solids, floor: NONE })), /out of range/);
  }
});
