// Finds rows by where they stand: `wolves.near(place, 30)`.
//
// A table with a column t.place has an index of the cells in which its rows are, or through which they walk. Cells are those of
// `world/space/cells.ts`, whose exact numbers are the same on every copy.
import { distanceMm, mayBeWithin } from '../../base/earth.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { straightMm } from '../../base/height.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { placeAt, type Spot } from '../../wire/spot.ts';
import { Cells } from '../../world/space/cells.ts';
import type { Table } from '../../world/tables/table.ts';

type Row = Readonly<Record<string, unknown>>;

/** No column has this name. */
export const NEAR = '$near';
export const NEAR_METRES_MAX = 100;
/** A few cells hold all that is near, and the way of a creature leads through one or two. */
const CELL_METRES = 25;
const grid = new Cells(CELL_METRES);

/** The cells in which a thing is at some time, and perhaps some beside its way. */
export function cellsOf(spot: Spot | null): readonly number[] {
  if (spot === null) return [];
  const { way } = spot;
  if (!way) return [grid.at(spot)];
  const cells = new Set<number>();
  const stretches = 1 + Math.floor(distanceMm(spot, placeAt(spot, way.until)) / (CELL_METRES * 900));
  let from: Place = spot;
  for (let stretch = 1; stretch <= stretches; stretch++) {
    const to = placeAt(spot, way.since + Math.floor(((way.until - way.since) * stretch) / stretches));
    // Shorter than a cell, a stretch touches no other cells than the corners around it.
    for (const lat of [from.lat, to.lat]) for (const lon of [from.lon, to.lon]) cells.add(grid.at({ lat, lon }));
    from = to;
  }
  return [...cells];
}

export function cellsWithin(place: Place, metres: number): readonly number[] {
  return grid.within(place, metres);
}

/** Estimates how many cells `cellsWithin` returns. */
export function cellCountWithin(metres: number): number {
  const across = 1 + (2 * metres) / CELL_METRES;
  return across * across;
}

/** Those within so many metres at that time, the nearest first, and equally near ones in the order of all rows. */
export function rowsNear(
  table: Table<Row>,
  column: string,
  o: { readonly place: Spot; readonly metres: number; readonly nowMs: number },
): readonly Row[] {
  const { place, metres, nowMs } = o;
  if (!(metres >= 0 && metres <= NEAR_METRES_MAX)) {
    throw new InvalidInputError(
      `${table.name}.near() finds rows within ${NEAR_METRES_MAX} metres at most, and not ${metres}`,
    );
  }
  const from = placeAt(place, nowMs);
  const found = new Map<Row, number>();
  for (const cell of grid.within(from, metres)) {
    for (const row of table.by(NEAR, cell)) {
      const at = placeAt(row[column] as Spot, nowMs);
      if (!mayBeWithin(from, at, metres * 1_000)) continue;
      const mm = straightMm(from, at);
      if (mm <= metres * 1_000) found.set(row, mm);
    }
  }
  return [...found].sort(([, a], [, b]) => a - b).map(([row]) => row);
}
