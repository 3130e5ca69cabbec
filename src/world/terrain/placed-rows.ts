// Finds the rows that stand on a plot, and the doors among them, in all tables of a region.
//
// In a world with maps, each table with a place has the indexes of `plotIndexes`. A table keeps its indexes through
// writes, rollbacks, restores and publishes. So the closed tiles are never stored, and can't differ from the rows.
import type { LatLon } from '../../base/earth.ts';
import { hasHeight } from '../../base/height.ts';
import { BLANK_SIDE_TILES_MAX, SIDE_TILES_MAX } from '../../base/tile-grid.ts';
import type { Spot } from '../../wire/spot.ts';
import type { Table } from '../tables/table.ts';
import type { UndoLog } from '../tables/undo-log.ts';
import { OBJECT_IDS } from './atlas.ts';
import { doorMovesOf } from './door-moves.ts';
import { type MapOnPlot, originOf, plotAt } from './plot-grid.ts';

type Row = Readonly<Record<string, unknown>>;

// No column has these names.
const ON_PLOT = '$plot';
const CLOSES = '$closes';
const NAMES_PLOT = '$names';

/** A shifted map reaches up to `SIDE_TILES_MAX` beyond an unshifted one, in each direction. */
const REACH = BLANK_SIDE_TILES_MAX + 2 * SIDE_TILES_MAX;
/** On a level, closed doors are found by squares of four metres, whatever the size of the world's tiles. */
const SQUARE_UNITS = 360;
const MOVES_PER_ADDITION: number = 2 ** 32;

/** The columns that put a table's rows on maps. */
export interface PlacedColumns {
  /** A row stands at this place. */
  readonly place: string;
  /** The further places that a closing map clears. Each is optional, or the table has an `owner`. */
  readonly morePlaces: readonly string[];
  readonly optional: readonly string[];
  /** Names the player whose row it is. */
  readonly owner?: string | undefined;
  /** These key columns may hold an object's ID. */
  readonly objectKeys: readonly string[];
  /** Whether rows stay when their map closes. If so, `place` is optional, or the table has an `owner`. */
  readonly outlivesMap: boolean;
  /** A row closes its tile while one of these is true. */
  readonly blocking: readonly string[];
}

/** Says which rows of a table keep their channel open. */
export interface LastingRows {
  readonly table: Table<Row>;
  /** These columns may name players. */
  readonly naming: readonly string[];
  /** Whether a timer or `.met` has rules for the rows, as for creatures and loot. */
  readonly isLively: boolean;
}

export interface PlacedTable extends PlacedColumns, LastingRows {
  readonly undoLog: UndoLog;
}

/** Describes a row that can close tiles. */
export interface Door {
  readonly place: LatLon;
  /** These parts of its key may be an object's ID. */
  readonly keys: readonly unknown[];
  /** Returns whether players know it by this table and key. */
  isShownAs(of: string, key: unknown): boolean;
}

/** Returns the functions for the `many` of a table's plan. */
export function plotIndexes(
  { place, morePlaces, blocking }: PlacedColumns,
  unitsPerTile: number,
): Readonly<Record<string, (row: Row) => readonly number[]>> {
  const onPlot = (row: Row): readonly number[] => (row[place] === null ? [] : [plotAt(row[place] as LatLon)]);
  const closes = (row: Row): readonly number[] =>
    row[place] !== null && blocking.some((column) => row[column] === true)
      ? closingKeysAt(row[place] as LatLon, unitsPerTile)
      : [];
  const names = (row: Row): readonly number[] =>
    morePlaces.flatMap((column) => (row[column] === null ? [] : [plotAt(row[column] as LatLon)]));
  return {
    [ON_PLOT]: onPlot,
    ...(blocking.length > 0 && { [CLOSES]: closes }),
    ...(morePlaces.length > 0 && { [NAMES_PLOT]: names }),
  };
}

/** Returns up to `max` rows that have one of their places on a plot. */
function rowsOn({ table, morePlaces }: PlacedTable, plot: number, max: number): readonly Row[] {
  if (morePlaces.length === 0) return table.by(ON_PLOT, plot, { max });
  const rows = [ON_PLOT, NAMES_PLOT].flatMap((index) => table.by(index, plot, { max }));
  return [...new Map(rows.map((row) => [JSON.stringify(table.keyOf(row)), row])).values()].slice(0, max);
}

function columnsOn({ place, morePlaces }: PlacedColumns, row: Row, plot: number): readonly string[] {
  return [place, ...morePlaces].filter((column) => row[column] !== null && plotAt(row[column] as LatLon) === plot);
}

function isOfObject(placed: PlacedColumns, row: Row, map: MapOnPlot): boolean {
  return objectOf(placed, row, map) !== undefined;
}

function objectOf({ objectKeys }: PlacedColumns, row: Row, { id }: MapOnPlot): number | undefined {
  const key = objectKeys.find((name) => typeof row[name] === 'number' && Math.floor(row[name] / OBJECT_IDS) === id);
  return key === undefined ? undefined : Number(row[key]) % OBJECT_IDS;
}

function namesPlayer({ naming }: LastingRows, row: Row): boolean {
  return naming.some((column) => (Array.isArray(row[column]) ? row[column].length > 0 : row[column] !== null));
}

/** A row keeps its values if the table refuses the new ones. Each row commits by itself, so there may be any number. */
function commitUpdate({ table, undoLog }: PlacedTable, row: Row, changes: Row): void {
  try {
    table.update(table.keyOf(row), changes);
  } catch (cause) {
    // A table checks a row before it changes. A studio's `foundBy` may throw anything meanwhile.
    if (undoLog.isTorn) throw cause;
  }
  undoLog.commit();
}

function doorOf({ table, place, objectKeys }: PlacedTable, row: Row): Door {
  return {
    place: row[place] as LatLon,
    keys: objectKeys.map((column) => row[column]),
    isShownAs: (of, key) => of === table.name && key === table.factOf(table.keyOf(row), undefined).key,
  };
}

/** The keys of a level are negative. A row has one for its square, and one for its whole plot. */
function closingKeysAt(place: LatLon, unitsPerTile: number): readonly number[] {
  if (!hasHeight(place)) return tileKeysAt(place, unitsPerTile);
  return tileKeysAt(place, SQUARE_UNITS).flatMap((key) => [-key, levelKey(plotAt(place))]);
}

function levelKey(plot: number): number {
  return -tileKey(plot, -SIDE_TILES_MAX, -SIDE_TILES_MAX) - 1;
}

function tileKeysAt(place: LatLon, unitsPerTile: number): readonly number[] {
  const plot = plotAt(place);
  if (plot < 0) return [];
  const origin = originOf(plot);
  const x = Math.floor((place.lon - origin.lon) / unitsPerTile);
  const y = Math.floor((origin.lat - place.lat) / unitsPerTile);
  return Math.min(x, y) < -SIDE_TILES_MAX || Math.max(x, y) >= REACH - SIDE_TILES_MAX ? [] : [tileKey(plot, x, y)];
}

function tileKey(plot: number, x: number, y: number): number {
  return (plot * REACH + y + SIDE_TILES_MAX) * REACH + x + SIDE_TILES_MAX;
}

export class PlacedRows {
  /** Sorted by name, so that every copy deletes rows in the same order. */
  #tables: readonly PlacedTable[] = [];
  #doors: readonly PlacedTable[] = [];
  #additions = 0;
  /** These tables have no place, but their key may be an object's ID. */
  readonly #keyed = new Map<string, LastingRows>();

  /** A feature's state adds its tables when it's created. They replace earlier tables of the same names. */
  add(added: PlacedTable): void {
    this.#additions += 1;
    const others = this.#tables.filter(({ table }) => table.name !== added.table.name);
    this.#tables = [...others, added].sort((a, b) => (a.table.name < b.table.name ? -1 : 1));
    this.#doors = this.#tables.filter(({ blocking }) => blocking.length > 0);
  }

  addKeyed(added: LastingRows): void {
    this.#keyed.set(added.table.name, added);
  }

  /** Whether a closing would lose a row that names a player, or one that neither `.opened` nor a timer looks after. */
  hasLastingRows(map: MapOnPlot): boolean {
    const isLasting = (placed: PlacedTable, row: Row): boolean =>
      namesPlayer(placed, row) || (!placed.isLively && !isOfObject(placed, row, map));
    const ofObjects = { from: map.id * OBJECT_IDS, below: (map.id + 1) * OBJECT_IDS };
    return (
      this.#tables.some((placed) => rowsOn(placed, map.plot, Infinity).some((row) => isLasting(placed, row))) ||
      this.#keyed
        .values()
        .some((keyed) => keyed.table.inOrder(undefined, ofObjects).some((row) => namesPlayer(keyed, row)))
    );
  }

  /** Deletes the doors and creatures of these objects, by the IDs in the map's file. Other rows may hold players' work. */
  deleteOfObjects(map: MapOnPlot, objects: ReadonlySet<number>): void {
    for (const placed of this.#tables) {
      if ((placed.blocking.length === 0 && !placed.isLively) || placed.table.plan.bags !== undefined) continue;
      for (const row of placed.table.by(ON_PLOT, map.plot))
        if (objects.has(objectOf(placed, row, map) ?? -1) && !namesPlayer(placed, row))
          placed.table.delete(placed.table.keyOf(row));
    }
  }

  /** `x` and `y` count tiles from the plot's origin. */
  isClosed(plot: number, x: number, y: number): boolean {
    return this.#hasClosed(tileKey(plot, x, y));
  }

  #hasClosed(key: number): boolean {
    for (let at = 0; at < this.#doors.length; at++) {
      if ((this.#doors[at] as PlacedTable).table.count(CLOSES, key) > 0) return true;
    }
    return false;
  }

  /** Changes when a door of the plot comes, goes or moves. Read it between entries, because a rollback may not change it. */
  doorsVersion(plot: number): number {
    let version = this.#additions * MOVES_PER_ADDITION;
    for (const { table, place } of this.#doors) version += doorMovesOf(table, place).get(plot) ?? 0;
    return version;
  }

  get hasDoors(): boolean {
    return this.#doors.length > 0;
  }

  /** Returns the rows for which `isClosed` is true. */
  closedAt(plot: number, x: number, y: number): readonly Door[] {
    return this.isClosed(plot, x, y) ? this.#doorsBy(CLOSES, tileKey(plot, x, y)) : [];
  }

  /** Returns at least the closed doors of a level that stand within a rectangle. It reads few others. */
  closedOnLevel(plot: number, northWest: LatLon, southEast: LatLon): readonly Door[] {
    const count = this.#doors.reduce((sum, { table }) => sum + table.count(CLOSES, levelKey(plot)), 0);
    if (count === 0) return [];
    const origin = originOf(plot);
    const columnOf = ({ lon }: LatLon): number => Math.floor((lon - origin.lon) / SQUARE_UNITS);
    const rowOf = ({ lat }: LatLon): number => Math.floor((origin.lat - lat) / SQUARE_UNITS);
    const [left, right, top, bottom] = [columnOf(northWest), columnOf(southEast), rowOf(northWest), rowOf(southEast)];
    if ((right - left + 1) * (bottom - top + 1) > 4 * count) return this.#doorsBy(CLOSES, levelKey(plot));
    const found: Door[] = [];
    for (let y = top; y <= bottom; y++) {
      for (let x = left; x <= right; x++) {
        const key = -tileKey(plot, x, y);
        if (this.#hasClosed(key)) found.push(...this.#doorsBy(CLOSES, key));
      }
    }
    return found;
  }

  /** Returns a plot's doors, open or closed. */
  doorsOn(plot: number): readonly Door[] {
    return this.#doorsBy(ON_PLOT, plot);
  }

  #doorsBy(index: string, value: number): readonly Door[] {
    return this.#doors.flatMap((placed) => placed.table.by(index, value).map((row) => doorOf(placed, row)));
  }

  /** Returns the plots of a row's places. */
  plotsOf(name: string, row: Row): readonly number[] {
    const placed = this.#tables.find(({ table }) => table.name === name);
    const columns = placed === undefined ? [] : [placed.place, ...placed.morePlaces];
    return columns.flatMap((column) => (row[column] ? [plotAt(row[column] as LatLon)] : []));
  }

  /** Finds a stored place on a map. It skips the rows of objects, which `.opened` looks after. */
  find(
    map: MapOnPlot,
    matches: (place: LatLon) => boolean,
  ): { readonly table: string; readonly place: LatLon } | undefined {
    for (const placed of this.#tables) {
      const rows = rowsOn(placed, map.plot, Infinity).filter((row) => !isOfObject(placed, row, map));
      const places = rows.flatMap((row) => columnsOn(placed, row, map.plot).map((column) => row[column] as LatLon));
      const place = places.find(matches);
      if (place !== undefined) return { table: placed.table.name, place };
    }
    return undefined;
  }

  /**
   * Replaces the places on a map for which `change` returns another, and commits that. The rows of objects keep theirs,
   * unless they are creatures or loot.
   */
  replacePlaces(map: MapOnPlot, change: (place: Spot, isOfObject: boolean) => Spot | undefined): void {
    for (const placed of this.#tables) {
      const { isLively, blocking } = placed;
      for (const row of rowsOn(placed, map.plot, Infinity)) {
        const isOwn = isOfObject(placed, row, map);
        if (isOwn && (!isLively || blocking.length > 0)) continue;
        const places = columnsOn(placed, row, map.plot).map(
          (name) => [name, change(row[name] as Spot, isOwn)] as const,
        );
        const changed = places.filter(([, place]) => place !== undefined);
        if (changed.length > 0) commitUpdate(placed, row, Object.fromEntries(changed));
      }
    }
  }

  /** Lists the rows of one table that stand on a map. `object` is the ID in the map's file of a row's object. */
  standingOn(map: MapOnPlot, name: string): readonly { row: Row; place: LatLon; object: number | undefined }[] {
    const placed = this.#tables.find(({ table }) => table.name === name);
    if (placed === undefined) return [];
    return placed.table
      .by(ON_PLOT, map.plot)
      .map((row) => ({ row, place: row[placed.place] as LatLon, object: objectOf(placed, row, map) }));
  }

  /**
   * Takes up to `max` rows off a closed map, and returns their number. It deletes the map's own things. In other rows,
   * an optional place becomes `null`, and a required one the owner's way back. With `sameSpot`, a player's own row keeps
   * its spot of a channel instead.
   */
  vacate(
    map: MapOnPlot,
    max: number,
    wayBack: (player: number) => LatLon,
    sameSpot?: (place: Spot) => Spot | undefined,
  ): number {
    let handled = 0;
    for (const placed of this.#tables) {
      const { table, place, optional, owner = '', outlivesMap } = placed;
      for (const row of rowsOn(placed, map.plot, max - handled)) {
        const columns = columnsOn(placed, row, map.plot);
        const kept = owner === '' ? undefined : sameSpot;
        const cleared = (column: string) =>
          [
            column,
            kept?.(row[column] as Spot) ?? (optional.includes(column) ? null : wayBack(Number(row[owner]))),
          ] as const;
        const ends = !outlivesMap && kept === undefined;
        if (columns.includes(place) && (ends || isOfObject(placed, row, map))) table.delete(table.keyOf(row));
        else table.update(table.keyOf(row), Object.fromEntries(columns.map(cleared)));
        handled += 1;
      }
    }
    return handled;
  }
}
