// Makes random lines on random maps, and says what the server's geometry makes of a line.
import * as fc from 'fast-check';
import type { LatLon } from '../../../src/base/earth.ts';
import { gridOf } from '../../../src/base/tile-grid.ts';
import { type Plot, TileMap } from '../../../src/base/tile-map.ts';
import type { Fields } from './files.ts';

/** A vector of `tile-lines.json`. */
export interface TileLine extends Plot {
  readonly rows: readonly string[];
  readonly edges?: readonly number[];
  readonly closed: readonly number[];
  readonly from: LatLon;
  readonly to: LatLon;
}

const SIDE = 6;
const letter = fc.constantFrom('.', '.', '.', '.', '.', '.', '~', '#');
const row = fc.array(letter, { minLength: SIDE, maxLength: SIDE }).map((letters) => letters.join(''));
const coordinate = fc.integer({ min: -1_000_000, max: 1_000_000 });

/** Small tiles make many lines touch edges and corners. A line may begin or end just outside the map. */
export const anyLine: fc.Arbitrary<TileLine> = fc
  .record({
    rows: fc.array(row, { minLength: SIDE, maxLength: SIDE }),
    closed: fc.array(fc.nat(SIDE * SIDE - 1), { maxLength: 2 }),
    origin: fc.record({ lat: coordinate, lon: coordinate }),
    unitsPerTile: fc.constantFrom(1, 2, 3, 4, 90, 9_000),
  })
  .chain((map) => {
    const units = fc.integer({ min: -1, max: SIDE * map.unitsPerTile });
    const place = fc.tuple(units, units).map(([x, y]) => ({ lat: map.origin.lat - y, lon: map.origin.lon + x }));
    return fc.tuple(place, place).map(([from, to]) => ({ ...map, from, to }));
  });

const sides = fc
  .array(fc.constantFrom(0, 0, 0, 0, 1, 2), { minLength: 4, maxLength: 4 })
  .map((values) => values.reduce((byte: number, value) => byte * 4 + value, 0));

export const anyLineWithEdges: fc.Arbitrary<TileLine> = fc
  .tuple(anyLine, fc.array(sides, { minLength: SIDE * SIDE, maxLength: SIDE * SIDE }))
  .map(([line, edges]) => ({ ...line, edges }));

export function judgedLine(line: TileLine): Fields {
  const { from, to } = line;
  const map = new TileMap({ ...gridOf(line.rows), edges: line.edges && Uint8Array.from(line.edges) }, line);
  const closed = new Set(line.closed);
  return {
    canStep: map.canStep(from, to, closed),
    canSee: map.canSee(from, to, closed),
    reach: map.reach(from, to, closed),
    slide: map.slide(from, to, closed),
  };
}
