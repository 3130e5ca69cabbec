// Counts how often the doors of a table have come, gone or moved on each plot.
//
// `placed-rows.ts` asks, so that the primary lists a map's doors again only then, and not when a door opens.
// Copies count differently, so the counts serve only caches. Each follows its table, because a table outlives `$plots`.
import type { LatLon } from '../../base/earth.ts';
import { isSamePlace } from '../../base/height.ts';
import type { Table } from '../tables/table.ts';
import { plotAt } from './plot-grid.ts';

type Row = Readonly<Record<string, unknown>>;

const movesByTable = new WeakMap<object, Map<number, number>>();

/** Returns the counts by plot. They begin with the first call. Read them between entries. */
export function doorMovesOf(table: Table<Row>, column: string): ReadonlyMap<number, number> {
  const known = movesByTable.get(table);
  if (known !== undefined) return known;
  const moves = new Map<number, number>();
  const placeOf = (row: object | undefined) => (row as Row | undefined)?.[column] as LatLon | null | undefined;
  table.onWrite = (before, after) => {
    const [from, to] = [placeOf(before), placeOf(after)];
    if (from && to && isSamePlace(from, to)) return;
    for (const place of [from, to]) if (place) moves.set(plotAt(place), (moves.get(plotAt(place)) ?? 0) + 1);
  };
  movesByTable.set(table, moves);
  return moves;
}
