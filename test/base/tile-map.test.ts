import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import type { LatLon } from '../../src/base/earth.ts';
import { gridOf } from '../../src/base/tile-grid.ts';
import { NO_DOORS, TileMap } from '../../src/base/tile-map.ts';
import { anyLine, type TileLine } from '../support/vectors/tile-lines.ts';

/** Checks a claim about lines that begin on a free tile. */
async function forFreeStarts(check: (map: TileMap, line: TileLine, closed: Set<number>) => void): Promise<void> {
  const property = fc.property(anyLine, (line) => {
    const map = new TileMap(gridOf(line.rows), line);
    const closed = new Set(line.closed);
    fc.pre(map.isFree(map.tileAt(line.from), closed));
    check(map, line, closed);
  });
  await fc.assert(property, { numRuns: 300 });
}

/** Another method than the map's: whether the line between the middles of two units touches a tile's square. */
function touches({ origin, unitsPerTile, from, to }: TileLine, x: number, y: number): boolean {
  const inHalves = ({ lat, lon }: LatLon): [number, number] => [2 * (lon - origin.lon) + 1, 2 * (origin.lat - lat) + 1];
  const [[u, v], [endU, endV]] = [inHalves(from), inHalves(to)];
  const side = 2 * unitsPerTile;
  const [left, right, top, bottom] = [x * side, (x + 1) * side, y * side, (y + 1) * side];
  if (Math.max(u, endU) < left || Math.min(u, endU) > right) return false;
  if (Math.max(v, endV) < top || Math.min(v, endV) > bottom) return false;
  const sides = [left, right].flatMap((a) => [top, bottom].map((b) => (endU - u) * (b - v) - (endV - v) * (a - u)));
  return Math.min(...sides) <= 0 && Math.max(...sides) >= 0;
}

test('a step is free exactly if its line touches no obstacle, not even at a corner', async () => {
  await forFreeStarts((map, line, closed) => {
    const { width, tiles } = map.grid;
    const isHit = tiles.some(
      (_, tile) => !map.isFree(tile, closed) && touches(line, tile % width, Math.floor(tile / width)),
    );
    assert.equal(map.canStep(line.from, line.to, closed), !isHit && map.tileAt(line.to) >= 0);
  });
});

test('a line and its reverse agree, for steps and for sight', async () => {
  await forFreeStarts((map, { from, to }, closed) => {
    fc.pre(map.isFree(map.tileAt(to), closed));
    assert.equal(map.canStep(from, to, closed), map.canStep(to, from, closed));
    assert.equal(map.canSee(from, to, closed), map.canSee(to, from, closed));
  });
});

test('slide and reach end on a free tile, after a free step that is no longer than the wanted one', async () => {
  await forFreeStarts((map, { from, to }, closed) => {
    for (const end of [map.slide(from, to, closed), map.reach(from, to, closed)]) {
      assert.ok(map.isFree(map.tileAt(end), closed));
      assert.ok(map.canStep(from, end, closed));
      assert.ok(Math.abs(end.lat - from.lat) <= Math.abs(to.lat - from.lat));
      assert.ok(Math.abs(end.lon - from.lon) <= Math.abs(to.lon - from.lon));
      if (map.canStep(from, to, closed)) assert.deepEqual(end, to);
    }
  });
});

test('nobody steps, slides or sees between two walls that meet at a corner', () => {
  const map = new TileMap(gridOf(['.#', '#.']), { origin: { lat: 0, lon: 0 }, unitsPerTile: 4 });
  const unitsFrom = (first: number): LatLon[] =>
    Array.from({ length: 16 }, (_, at) => ({ lat: -first - (at >> 2), lon: first + (at & 3) }));
  for (const from of unitsFrom(0)) {
    for (const to of unitsFrom(4)) {
      assert.ok(!map.canStep(from, to, NO_DOORS) && !map.canSee(from, to, NO_DOORS));
      assert.equal(map.tileAt(map.slide(from, to, NO_DOORS)), 0);
    }
  }
});

test('a place is the same after it was converted to tiles and back', async () => {
  await forFreeStarts((map, { to }) => assert.deepEqual(map.placeOf(map.pointOf(to)), to));
});

test('the free share of a line ends at the edge of the first obstacle', () => {
  const map = new TileMap(gridOf(['...#.', '.....', '#....']), { origin: { lat: 0, lon: 0 }, unitsPerTile: 100 });
  const shareTo = (x: number, y: number): number =>
    Math.round(100 * map.freeShare(map.placeOf({ x: 0.5, y: 0.5 }), map.placeOf({ x, y }), NO_DOORS));
  assert.deepEqual([shareTo(2.5, 1.5), shareTo(4.5, 0.5), shareTo(0.5, 2.5), shareTo(-1.5, 0.5)], [100, 62, 75, 25]);
});
