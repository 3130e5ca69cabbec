// Describes the tile layers of a map as servers and clients share them: columns, codes and chunks.
//
// A tile's code holds all its columns in one number of 32 bits. The first column has the lowest bits.

/** A chunk is a square with this many tiles a side. */
export const CHUNK_SIDE = 32;
export const CHUNK_TILES: number = CHUNK_SIDE * CHUNK_SIDE;
/** The columns of a layer fit into this many bits together. */
export const CODE_BITS_MAX = 32;
/** A world has at most this many layers. */
export const LAYERS_MAX = 8;

/** These bits say what the layers stop on a tile. */
export const STOPS_STEPS = 1;
export const STOPS_SIGHT = 2;

export type TileValue = string | number | boolean;

/** A code holds the index of a word, 1 for true, or the distance of an integer from `min`. */
export type LayerColumn =
  | { readonly name: string; readonly kind: 'word'; readonly words: readonly string[] }
  | { readonly name: string; readonly kind: 'flag' }
  | { readonly name: string; readonly kind: 'integer'; readonly min: number; readonly max: number };

/** A layer as players see it. */
export interface LayerDescription {
  /** Names the feature and the part, as in `building.land`. */
  readonly name: string;
  readonly columns: readonly LayerColumn[];
}

/** A chunk as players see it. Each array has `CHUNK_TILES` entries, row by row. Tiles beyond the map's edge have 0. */
export interface LayerChunk {
  /** Holds `STOPS_STEPS` and `STOPS_SIGHT` of all layers together. */
  readonly stops: Uint8Array;
  /** Holds the codes of each described layer. */
  readonly codes: readonly Uint32Array[];
}

/** Says what the layers stop on each tile of a map. */
export interface TileCover {
  /** Returns `STOPS_STEPS` and `STOPS_SIGHT` for a tile that lies on the map. */
  stopsAt(x: number, y: number): number;
}

/** Returns how many bits of a code the column takes. */
export function bitsOf(column: LayerColumn): number {
  if (column.kind === 'flag') return 1;
  const highest = column.kind === 'word' ? column.words.length - 1 : column.max - column.min;
  return highest === 0 ? 0 : highest.toString(2).length;
}

/** Returns the values that a code holds, by column. */
export function tileOf(columns: readonly LayerColumn[], code: number): Record<string, TileValue> {
  const tile: Record<string, TileValue> = {};
  let rest = code;
  for (const column of columns) {
    const size = 2 ** bitsOf(column);
    tile[column.name] = valueOf(column, rest % size);
    rest = Math.floor(rest / size);
  }
  return tile;
}

/** Returns the value for which a column's bits stand. */
export function valueOf(column: LayerColumn, index: number): TileValue {
  if (column.kind === 'flag') return index === 1;
  return column.kind === 'word' ? (column.words[index] ?? '') : column.min + index;
}
