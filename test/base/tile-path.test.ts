// Paths on tiles. Replays depend on their exact results.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import test from 'node:test';
import { Random } from '../../src/base/random.ts';
import { gridOf, type Point } from '../../src/base/tile-grid.ts';
import { NO_DOORS, TileMap } from '../../src/base/tile-map.ts';
import { findPath, firstLeg, type PathLimits } from '../../src/base/tile-path.ts';
import { randomMaze, reachableFrom } from '../support/mazes.ts';

const PLOT = { origin: { lat: 50_000, lon: -1_000 }, unitsPerTile: 180 };

function legs(rows: readonly string[], from: Point, to: Point, limits: Partial<PathLimits> = {}) {
  const map = new TileMap(gridOf(rows), PLOT);
  const ends = findPath(map, map.placeOf(from), map.placeOf(to), { closed: NO_DOORS, visitsMax: 2_048, ...limits });
  return ends?.map((end) => Object.values(map.pointOf(end)).join(' '));
}

const ROOMS = ['..#..', '..#..', '.....'];
const [LEFT, RIGHT] = [
  { x: 0.5, y: 0.5 },
  { x: 4.5, y: 0.5 },
];

test('a free line is one leg, and a wall makes a detour', () => {
  assert.deepEqual(legs(ROOMS, LEFT, { x: 1.25, y: 2.75 }), ['1.25 2.75']);
  assert.deepEqual(legs(ROOMS, LEFT, RIGHT), ['1.5 2.5', '4.5 1.5', '4.5 0.5']);
});

test('no path leads through a closed door, over water, between two corners or off the map', () => {
  assert.equal(legs(ROOMS, LEFT, RIGHT, { closed: new Set([12]) }), undefined);
  assert.equal(legs(['..~..'], LEFT, RIGHT), undefined);
  assert.equal(legs(['.#', '#.'], LEFT, { x: 1.5, y: 1.5 }), undefined);
  assert.equal(legs(ROOMS, LEFT, { x: 2.5, y: 0.5 }), undefined);
  assert.equal(legs(ROOMS, LEFT, { x: 5.5, y: 0.5 }), undefined);
  assert.equal(legs(['.#.', '.#.'], { x: 2.5, y: 0.5 }, { x: 0.5, y: 1.5 }), undefined);
});

test('a path can begin in a closed door', () => {
  assert.deepEqual(legs(ROOMS, { x: 2.5, y: 2.5 }, { x: 3.5, y: 0.5 }, { closed: new Set([12]) })?.at(-1), '3.5 0.5');
});

test('a search gives up after its visits', () => {
  assert.equal(legs(ROOMS, LEFT, RIGHT, { visitsMax: 5 }), undefined);
});

test('in random mazes, free legs lead to every tile that can be reached, and the results never change', () => {
  const digest = createHash('sha256');
  for (let seed = 1; seed <= 60; seed++) {
    const random = new Random(`paths ${seed}`);
    const { map, closed, anywhere } = randomMaze(random);
    const from = anywhere();
    const reachable = reachableFrom(map, from, closed);
    for (let count = 0; count < 20; count++) {
      const to = anywhere();
      const ends = findPath(map, from, to, { closed, visitsMax: 2_048 });
      assert.equal(ends !== undefined, reachable.has(map.tileAt(to)), `seed ${seed}`);
      assert.ok(ends?.every((end, at) => map.canStep(ends[at - 1] ?? from, end, closed)) ?? true, `seed ${seed}`);
      assert.deepEqual(ends?.at(-1) ?? to, to);
      assert.deepEqual(firstLeg(map, from, to, { closed, visitsMax: 2_048, accepts: () => true }), ends?.[0]);
      digest.update(JSON.stringify([ends, findPath(map, from, to, { closed, visitsMax: 40 })]));
    }
  }
  assert.equal(digest.digest('hex').slice(0, 16), '98005600dd97bee4', 'stored worlds would replay differently');
});
