// Describes a map as its author drew it: a grid of ground, water and walls, with objects on it.
//
// A Tiled file and a plain grid both become a `MapData`. Worlds keep these values with their code, so the shape can only grow.

/** The values of `TileGrid.tiles`. Water stops steps, and a wall stops sight too. */
export const GROUND = 0;
export const WATER = 1;
export const WALL = 2;

/** The letter of each value in `MapData.rows`. */
export const TILE_LETTERS = '.~#';
/** No drawn map is wider or higher. */
export const SIDE_TILES_MAX = 2_048;
/** A blank map has only a width and a height, each up to this many tiles. */
export const BLANK_SIDE_TILES_MAX = 16_384;

/** A position on a map, in tiles from its top left corner. The middle of the first tile is `{ x: 0.5, y: 0.5 }`. */
export interface Point {
  /** The distance from the left edge. */
  readonly x: number;
  /** The distance from the top edge. */
  readonly y: number;
}

/** An object as the map's author placed it. `x` and `y` are its middle. */
export interface MapObjectData extends Point {
  /** Unique within the map, and the same after the map is edited. */
  readonly id: number;
  readonly name: string;
  /** Tiled calls it the class, or the type. */
  readonly type: string;
  /** In tiles. A point has 0. */
  readonly width: number;
  readonly height: number;
  readonly properties: Readonly<Record<string, string | number | boolean>>;
}

/** The default export of a `.tmx` or `.tmj` file, or a level of an `.ldtk` file. Pass it to `tilemaps`. */
export interface MapData {
  readonly kind: 'map';
  /** The file's path, for messages. */
  readonly file: string;
  /** One text for each row from the top, with a letter for each tile: `.` is ground, `~` water and `#` a wall. */
  readonly rows: readonly string[];
  /** The objects of all layers. */
  readonly objects: readonly MapObjectData[];
}

/** The tiles of a map. All instances of a map share one grid. */
export interface TileGrid {
  readonly width: number;
  readonly height: number;
  /** Row by row from the top. A tile's number is its index here: `y * width + x`. It's empty for a blank map. */
  readonly tiles: Uint8Array;
  /** A byte for each tile, as `tile-edges.ts` describes. It's absent if only whole tiles block. */
  readonly edges?: Uint8Array | undefined;
}

/** A blank map has no drawing, and is ground everywhere. */
export function isBlank({ tiles }: TileGrid): boolean {
  return tiles.length === 0;
}

/** Returns the tile as it's drawn, without layers and doors. A number beyond the map is a wall. */
export function drawnAt({ width, height, tiles }: TileGrid, tile: number): number {
  if (tiles.length > 0) return tiles[tile] ?? WALL;
  return tile >= 0 && tile < width * height ? GROUND : WALL;
}

/** The rows must be equally long, and hold only `TILE_LETTERS`. */
export function gridOf(rows: readonly string[]): TileGrid {
  const width = rows[0]?.length ?? 0;
  const tiles = new Uint8Array(width * rows.length);
  for (const [y, row] of rows.entries()) {
    for (let x = 0; x < width; x++) tiles[y * width + x] = TILE_LETTERS.indexOf(row.charAt(x));
  }
  return { width, height: rows.length, tiles };
}

/** Names an object in a message, such as `object 7 (door "north")`. Tiled finds an object by this ID. */
export function objectLabel({ id, type, name }: Pick<MapObjectData, 'id' | 'type' | 'name'>): string {
  const words = [type, name === '' ? '' : `"${name}"`].filter((word) => word !== '');
  return words.length === 0 ? `object ${id}` : `object ${id} (${words.join(' ')})`;
}
