// Finds the rows that stand on a plot, and the doors among them, in all tables of a region.
//
// In a world with maps, each table with a place has the indexes of `plotIndexes`. A table keeps its indexes through
// writes, rollbacks, restores and publishes. So the closed tiles are never stored, and can't differ from the rows.
import type { LatLon } from '../../base/earth.ts';
import { SIDE_TILES_MAX } from '../../base/tile-grid.ts';
import type { Table } from '../tables/table.ts';
import type { UndoLog } from '../tables/undo-log.ts';
import { originOf, plotAt } from './plot-grid.ts';

type Row = Readonly<Record<string, unknown>>;

// No column has these names.
const ON_PLOT = '$plot';
const CLOSES = '$closes';

/** The columns that put a table's rows on maps. */
export interface PlacedColumns {
  readonly place: string;
  /** A row closes its tile while one of these is true. */
  readonly blocking: readonly string[];
}

export interface PlacedTable extends PlacedColumns {
  readonly table: Table<Row>;
  readonly undoLog: UndoLog;
}

/** Returns the functions for the `many` of a table's plan. */
export function plotIndexes(
  { place, blocking }: PlacedColumns,
  unitsPerTile: number,
): Readonly<Record<string, (row: Row) => readonly number[]>> {
  const onPlot = (row: Row): readonly number[] => (row[place] === null ? [] : [plotAt(row[place] as LatLon)]);
  const closes = (row: Row): readonly number[] =>
    row[place] !== null && blocking.some((column) => row[column] === true)
      ? tileKeysAt(row[place] as LatLon, unitsPerTile)
      : [];
  return blocking.length === 0 ? { [ON_PLOT]: onPlot } : { [ON_PLOT]: onPlot, [CLOSES]: closes };
}

function tileKeysAt(place: LatLon, unitsPerTile: number): readonly number[] {
  const plot = plotAt(place);
  if (plot < 0) return [];
  const origin = originOf(plot);
  const x = Math.floor((place.lon - origin.lon) / unitsPerTile);
  const y = Math.floor((origin.lat - place.lat) / unitsPerTile);
  return Math.min(x, y) < 0 || Math.max(x, y) >= SIDE_TILES_MAX ? [] : [tileKey(plot, x, y)];
}

function tileKey(plot: number, x: number, y: number): number {
  return (plot * SIDE_TILES_MAX + y) * SIDE_TILES_MAX + x;
}

export class PlacedRows {
  /** Sorted by name, so that every copy deletes rows in the same order. */
  #tables: readonly PlacedTable[] = [];
  #doors: readonly PlacedTable[] = [];

  /** A feature's state adds its tables when it's created. They replace earlier tables of the same names. */
  add(added: PlacedTable): void {
    const others = this.#tables.filter(({ table }) => table.name !== added.table.name);
    this.#tables = [...others, added].sort((a, b) => (a.table.name < b.table.name ? -1 : 1));
    this.#doors = this.#tables.filter(({ blocking }) => blocking.length > 0);
  }

  isClosed(plot: number, x: number, y: number): boolean {
    for (let at = 0; at < this.#doors.length; at++) {
      if ((this.#doors[at] as PlacedTable).table.count(CLOSES, tileKey(plot, x, y)) > 0) return true;
    }
    return false;
  }

  /** Rises with each entry that may have changed a door. */
  get doorCommits(): number {
    let commits = 0;
    for (const { undoLog } of this.#doors) commits += undoLog.commits;
    return commits;
  }

  /** Returns the places of a plot's doors, open or closed. */
  doorsOn(plot: number): readonly LatLon[] {
    return this.#doors.flatMap(({ table, place }) => table.by(ON_PLOT, plot).map((row) => row[place] as LatLon));
  }

  /** Deletes up to `max` rows of a plot, and returns how many it deleted. */
  clear(plot: number, max: number): number {
    let deleted = 0;
    for (const { table } of this.#tables) {
      const rows = table.by(ON_PLOT, plot, { max: max - deleted });
      for (const row of rows) table.delete(table.keyOf(row));
      deleted += rows.length;
    }
    return deleted;
  }
}
