// Keeps the edited tiles of one layer in a table, hundreds to a row.
//
// A map is divided into blocks of 256 by 256 tiles. A block begins as one row, and a full row splits into two halves.
// So scattered edits share a row's overhead, and a write among dense edits copies little.
// 1. `x` and `y` count from the plot's origin, so a shifted map changes no row.
// 2. A split row stays as a marker. So a tile always leads to the same rows, whichever of them a restore keeps.
import { octetsOf, octetText } from '../../base/bytes.ts';
import type { LatLon } from '../../base/earth.ts';
import type { Point } from '../../base/tile-grid.ts';
import type { LayerColumn, TileValue } from '../../base/tile-layers.ts';
import { cornerOf, type MapOnPlot } from '../terrain/plot-grid.ts';
import { type HiddenAs, hiddenIn, type HiddenValue } from '../tables/hidden-values.ts';
import type { Table } from '../tables/table.ts';
import {
  numberAt,
  packNumber,
  packValues,
  type Splice,
  spliced,
  spliceValues,
  unpackValues,
  valueAt,
} from './packed-values.ts';
import { indexIn, type Tile, type TileForm } from './tile-form.ts';

// Stored keys and rows depend on these figures, so they stay as they are.
const ROW_TILES_MAX = 1_024;
const BLOCK_SIDE = 256;
/** A shifted map begins up to this many tiles before its plot's origin. */
const MARGIN_TILES = 2_048;
const BLOCKS_PER_SIDE = 80;
/** A block's first row has the number 1. The halves of row n have 2n and 2n + 1. */
const BLOCK_KEYS = 256;
const MAP_KEYS: number = BLOCKS_PER_SIDE * BLOCKS_PER_SIDE * BLOCK_KEYS;
const OFFSET_BYTES = 2;
const OFFSET_BITS = 16;

/** A row also has the packed values of each column of its layer, under that column's name. */
export interface EditsRow extends Readonly<Record<string, unknown>> {
  readonly $key: number;
  /** Ties the row to its plot, for zones and closing maps. */
  readonly $place: LatLon;
  /** Lists the offsets of the edited tiles within the block, in rising order. It's empty in a split row. */
  readonly $tiles: string;
}

/** Returns the ID of the map whose edits a row holds. */
export function mapOfKey(key: number): number {
  return Math.floor(key / MAP_KEYS);
}

/** Returns `undefined` unless the table holds the edits of a layer. */
export function editedTilesIn(table: Table): number | undefined {
  if (!Object.hasOwn(table.plan.columns, '$tiles')) return undefined;
  let tiles = 0;
  for (const row of table) tiles += (row as EditsRow).$tiles.length / OFFSET_BYTES;
  return tiles;
}

/** A hidden column keeps the offsets of its tiles, because its row may gain and lose tiles until it returns. */
export function hiddenTiles(column: LayerColumn): HiddenAs {
  const offsetsIn = (tiles: string): readonly number[] =>
    Array.from({ length: tiles.length / OFFSET_BYTES }, (_, at) => numberAt(tiles, at * OFFSET_BYTES, OFFSET_BYTES));
  return {
    hide: (packed, row) => [row['$tiles'], packed],
    show(hidden, row, initial) {
      const [tiles, packed] = hidden as readonly [string, string];
      const known = new Map(offsetsIn(tiles).map((offset, at) => [offset, valueAt(packed, at)]));
      const other = typeof initial === 'string' ? valueAt(initial, 0) : undefined;
      const values = offsetsIn(row['$tiles'] as string).map((offset) => known.get(offset) ?? other);
      return values.every((value) => indexIn(column, value) >= 0)
        ? packValues(column, values as TileValue[])
        : undefined;
    },
  };
}

export class LayerEdits {
  readonly #rows: Table<EditsRow, number>;
  readonly #form: TileForm;

  constructor(rows: Table<EditsRow, number>, form: TileForm) {
    this.#rows = rows;
    this.#form = form;
  }

  /** Returns `undefined` for a tile without an edit. */
  codeAt(map: MapOnPlot, x: number, y: number): number | undefined {
    const row = this.#rowFor(map, x, y);
    if (typeof row === 'number') return undefined;
    const { at, removed } = search(row, offsetOf(x, y));
    if (removed === 0) return undefined;
    let code = 0;
    for (const { column, unit } of this.#form.fields) code += indexIn(column, valueAt(textIn(row, column), at)) * unit;
    return code;
  }

  /** Stores a checked tile, or deletes the edit for `undefined`. Returns whether the tile had an edit. */
  write(map: MapOnPlot, { x, y }: Point, tile: Tile | undefined): boolean {
    const found = this.#rowFor(map, x, y);
    const row = typeof found === 'number' ? this.#emptyRow(found, cornerOf(map.plot)) : found;
    const offset = offsetOf(x, y);
    const splice = search(row, offset);
    if (tile === undefined && splice.removed === 0) return false;
    const added = tile === undefined ? '' : packNumber(offset, OFFSET_BYTES);
    const $tiles = spliced(row.$tiles, splice.at * OFFSET_BYTES, splice.removed * OFFSET_BYTES, added);
    this.#store(
      this.#filled({ $key: row.$key, $place: row.$place, $tiles }, (column) =>
        spliceValues(column, textIn(row, column), splice, tile?.[column.name]),
      ),
    );
    return splice.removed > 0;
  }

  /** Returns the first edited tile that matches. `matches` gets the ID of its map. */
  find(matches: (map: number, tile: Point) => boolean): Point | undefined {
    for (const { $key, $tiles } of this.#rows) {
      const block = Math.floor(($key % MAP_KEYS) / BLOCK_KEYS);
      for (let from = 0; from < $tiles.length; from += OFFSET_BYTES) {
        const offset = numberAt($tiles, from, OFFSET_BYTES);
        const x = (block % BLOCKS_PER_SIDE) * BLOCK_SIDE + (offset % BLOCK_SIDE) - MARGIN_TILES;
        const y = Math.floor(block / BLOCKS_PER_SIDE) * BLOCK_SIDE + Math.floor(offset / BLOCK_SIDE) - MARGIN_TILES;
        if (matches(mapOfKey($key), { x, y })) return { x, y };
      }
    }
    return undefined;
  }

  /** Returns the row that would hold the tile, or its key if the row doesn't exist. */
  #rowFor({ id }: MapOnPlot, x: number, y: number): EditsRow | number {
    const block =
      Math.floor((y + MARGIN_TILES) / BLOCK_SIDE) * BLOCKS_PER_SIDE + Math.floor((x + MARGIN_TILES) / BLOCK_SIDE);
    const path = offsetOf(x, y) | (1 << OFFSET_BITS);
    for (let bits = OFFSET_BITS; ; bits--) {
      const key = id * MAP_KEYS + block * BLOCK_KEYS + (path >> bits);
      const row = this.#rows.get(key);
      if (row?.$tiles !== '') return row ?? key;
    }
  }

  /** A new half gets the `hidden` values of the row that it's split from. */
  #store(row: EditsRow, hidden: readonly HiddenValue[] = []): void {
    if (row.$tiles.length > ROW_TILES_MAX * OFFSET_BYTES) return this.#split(row, hidden);
    // An empty half is written too. That ties its later edits to the split, so a restore keeps both.
    this.#rows.put(row);
    if (row.$tiles === '') this.#rows.delete(row.$key);
    else if (hidden.length > 0) this.#rows.setHidden(row.$key, hidden);
  }

  #split(row: EditsRow, inherited: readonly HiddenValue[]): void {
    const { $key, $place, $tiles } = row;
    const hidden = [...inherited, ...hiddenIn(this.#rows.peek('$key', $key)[0] ?? {})];
    const number = $key % BLOCK_KEYS;
    const depth = 32 - Math.clz32(number);
    const { at, count } = search(row, ((2 * number + 1) << (OFFSET_BITS - depth)) - (1 << OFFSET_BITS));
    const storeHalf = (key: number, from: number, to: number): void => {
      // A slice would keep the whole text in memory, so this copies it.
      const offsets = octetText(octetsOf($tiles.slice(from * OFFSET_BYTES, to * OFFSET_BYTES)));
      const half = { $key: key, $place, $tiles: offsets };
      this.#store(
        this.#filled(half, (column) => packValues(column, unpackValues(textIn(row, column), count).slice(from, to))),
        hidden,
      );
    };
    storeHalf($key + number, 0, at);
    storeHalf($key + number + 1, at, count);
    // The marker comes last, so a rule that catches a failed write still finds the former edits.
    this.#rows.put(this.#emptyRow($key, $place));
  }

  #emptyRow($key: number, $place: LatLon): EditsRow {
    return this.#filled({ $key, $place, $tiles: '' }, (column) => packValues(column, []));
  }

  #filled(row: EditsRow, pack: (column: LayerColumn) => string): EditsRow {
    const filled: Record<string, unknown> = row;
    for (const { column } of this.#form.fields) filled[column.name] = pack(column);
    return row;
  }
}

function offsetOf(x: number, y: number): number {
  return ((y + MARGIN_TILES) % BLOCK_SIDE) * BLOCK_SIDE + ((x + MARGIN_TILES) % BLOCK_SIDE);
}

function textIn(row: EditsRow, { name }: LayerColumn): string {
  return row[name] as string;
}

/** Finds where an offset belongs. `removed` is 1 if the row has it. */
function search({ $tiles }: EditsRow, offset: number): Splice {
  const count = $tiles.length / OFFSET_BYTES;
  let at = 0;
  for (let end = count; at < end;) {
    const middle = (at + end) >> 1;
    const found = numberAt($tiles, middle * OFFSET_BYTES, OFFSET_BYTES);
    if (found === offset) return { count, at: middle, removed: 1 };
    if (found < offset) at = middle + 1;
    else end = middle;
  }
  return { count, at, removed: 0 };
}
