import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { At, Mesh } from '../../../src/base/levels/level.ts';
import { type Shape, Solids } from '../../../src/base/levels/solids.ts';
import { Random } from '../../../src/base/random.ts';
import { box, hills, meshOf } from '../../support/levels.ts';

const CUBE: Shape = { half: 10, bottom: 0, height: 20 };
type Vector = readonly [bigint, bigint, bigint];

function scattered(random: Random, count: number, spanCm: number, edgeCm: number): Mesh {
  const points = Array.from({ length: count }, () => {
    const middle = [0, 0, 0].map(() => random.integer(-spanCm, spanCm));
    return [...middle, ...middle, ...middle].map((value) => value + random.integer(-edgeCm, edgeCm));
  });
  return { points: Int32Array.from(points.flat()), corners: new Uint32Array(3 * count).map((_, at) => at) };
}

function anywhere(random: Random, spanCm: number): At {
  return { x: random.integer(-spanCm, spanCm), y: random.integer(-spanCm, spanCm), z: random.integer(-spanCm, spanCm) };
}

function volume([ax, ay, az]: Vector, [bx, by, bz]: Vector, [cx, cy, cz]: Vector): bigint {
  return ax * (by * cz - bz * cy) + ay * (bz * cx - bx * cz) + az * (bx * cy - by * cx);
}

/** Tests each triangle, with integers of any size. */
function exactHit({ points }: Mesh, from: At, to: At): number {
  const seen = (x = 0, y = 0, z = 0): Vector => [BigInt(x - from.x), BigInt(y - from.y), BigInt(z - from.z)];
  const line = seen(to.x, to.y, to.z);
  let first = Infinity;
  for (let at = 0; at < points.length; at += 9) {
    const corner = (offset: number): Vector => seen(...points.subarray(at + offset, at + offset + 3));
    const [a, b, c] = [corner(0), corner(3), corner(6)];
    const sides = [volume(line, b, c), volume(line, c, a), volume(line, a, b)];
    if (sides.some((side) => side < 0) && sides.some((side) => side > 0)) continue;
    const share = Number(volume(a, b, c)) / Number(sides.reduce((sum, side) => sum + side));
    if (share >= 0 && share <= 1) first = Math.min(first, share + 0);
  }
  return first;
}

test('a line hits what exact arithmetic says, from a few centimetres up to the longest lines and edges', () => {
  const random = new Random('lines');
  for (const [spanCm, edgeCm] of [
    [6, 2],
    [300, 80],
    [14_000, 2_800],
  ] as const) {
    const mesh = scattered(random, 60, spanCm, edgeCm);
    const solids = new Solids(mesh);
    let hits = 0;
    for (let line = 0; line < 200; line++) {
      const [from, to] = [anywhere(random, spanCm), anywhere(random, spanCm)];
      assert.equal(solids.firstHit(from, to), exactHit(mesh, from, to));
      if (!solids.isClear(from, to)) hits += 1;
    }
    assert.ok(hits > 10 && hits < 190, `${hits} hits`);
  }
});

test('the ground below a point is what exact arithmetic says, also on edges and under several surfaces', () => {
  const random = new Random('ground');
  for (const [spanCm, edgeCm] of [
    [6, 2],
    [14_000, 3_500],
  ] as const) {
    const mesh = scattered(random, 100, spanCm, edgeCm);
    const solids = new Solids(mesh);
    let hits = 0;
    for (let line = 0; line < 200; line++) {
      const [at, depthCm] = [anywhere(random, spanCm), random.integer(0, 2 * spanCm)];
      const share = exactHit(mesh, at, { ...at, y: at.y - depthCm });
      assert.equal(solids.below(at, depthCm), share === Infinity ? undefined : Math.round(at.y - share * depthCm) + 0);
      if (share !== Infinity) hits += 1;
    }
    assert.ok(hits > 10, `${hits} hits`);
  }
});

test('a box stops no later than any line within it, and is free just before it stops', () => {
  const random = new Random('boxes');
  const solids = new Solids(scattered(random, 200, 400, 60));
  let stops = 0;
  for (let way = 0; way < 500; way++) {
    const [from, to] = [anywhere(random, 400), anywhere(random, 400)];
    const share = solids.sweep(from, to, CUBE);
    const inner = anywhere(random, 9);
    const moved = (at: At): At => ({ x: at.x + inner.x, y: at.y + 10 + inner.y, z: at.z + inner.z });
    assert.ok(share <= solids.firstHit(moved(from), moved(to)));
    if (share === 0 || share === Infinity) continue;
    const along = (axis: keyof At): number => Math.round(from[axis] + share * (to[axis] - from[axis]));
    const end = { x: along('x'), y: along('y'), z: along('z') };
    assert.equal(solids.sweep(end, end, { half: 9, bottom: 1, height: 18 }), Infinity);
    assert.equal(solids.sweep(end, end, { half: 11, bottom: -1, height: 22 }), 0);
    stops += 1;
  }
  assert.ok(stops > 100);
});

test('a box slides along a floor, and learns which way leads away from a wall', () => {
  const solids = new Solids(
    meshOf([box({ x: [-5, 5], y: [-1, 0], z: [-5, 5] }), box({ x: [2, 3], y: [0, 2], z: [-5, 5] })]),
  );
  assert.equal(solids.sweep({ x: 0, y: 0, z: 0 }, { x: 190, y: 0, z: 300 }, CUBE), Infinity);
  assert.equal(solids.sweep({ x: 0, y: 0, z: 0 }, { x: 380, y: 0, z: 300 }, CUBE), 0.5);
  assert.deepEqual(Object.values(solids.away).map(Math.abs), [1, 0, 0]);
  assert.equal(solids.away.x, -1);
  assert.equal(solids.below({ x: 250, y: 900, z: 0 }, 700), 200);
  assert.equal(solids.below({ x: 250, y: 900, z: 0 }, 699), undefined);
});

test('a level without triangles, or with many equal ones, answers too', () => {
  const [from, to] = [
    { x: 1, y: 50, z: 1 },
    { x: 1, y: -50, z: 1 },
  ];
  assert.ok(new Solids({ points: new Int32Array(), corners: new Uint32Array() }).isClear(from, to));
  const corners = new Uint32Array(3_000).map((_, at) => at % 3);
  assert.equal(new Solids({ points: Int32Array.of(0, 0, 0, 0, 0, 9, 9, 0, 0), corners }).firstHit(from, to), 0.5);
});

test('ten times the triangles take less than twice the visits, and earlier queries change no count', () => {
  const visitsAt = (spacing: number, rounds: number): number => {
    const solids = new Solids(
      meshOf([hills({ x: [0, 50], z: [0, 50] }, (x, z) => Math.sin(x / 5) + Math.cos(z / 7), spacing)]),
    );
    for (let round = 0; round < rounds; round++) {
      const random = new Random('visits');
      solids.visits = 0;
      for (let query = 0; query < 200; query++) {
        const at = { x: random.integer(0, 4_400), y: 210, z: random.integer(0, 4_400) };
        solids.below(at, 500);
        solids.sweep(at, { ...at, x: at.x + 600 }, CUBE);
      }
    }
    return solids.visits;
  };
  assert.equal(visitsAt(2, 1), visitsAt(2, 2));
  assert.ok(visitsAt(0.625, 1) < 2 * visitsAt(2, 1));
});
