// Describes how chunks of layers travel to clients and to the dashboard, and packs their tiles.
//
// A chunk has planes of `CHUNK_TILES` numbers: first its stops, and then the codes of each layer.
import { InvalidInputError } from '../../base/errors.ts';
import type { Point } from '../../base/tile-grid.ts';
import { CHUNK_SIDE, CHUNK_TILES, type LayerChunk, type LayerDescription } from '../../base/tile-layers.ts';

export const CHUNKS_PUSH = 'position.chunks';

/** A player has the chunks up to this many chunks from their middle one. */
export const REACH_CHUNKS = 3;

/** `null` leaves a tile as it is, and `-n` repeats the item before it `n` times. Tiles after the last item stay too. */
export type PackedPlane = readonly (number | null)[];

/** `x` and `y` count chunks. A whole chunk names every tile, and a change only some. */
export interface PackedChunk extends Point {
  readonly planes: readonly PackedPlane[];
}

/** Names the map and the layers of the following chunks. */
export interface ChunkSource {
  readonly map: number;
  readonly hash: string;
  readonly layers: readonly LayerDescription[];
}

/** A rectangle of chunks or tiles. It includes all four edges. */
export type Bounds = readonly [left: number, top: number, right: number, bottom: number];

/** The value of `CHUNKS_PUSH`. */
export interface ChunkNews {
  readonly source?: ChunkSource;
  /** The client forgets all other chunks. It stays the same until a push has another. */
  readonly keep?: Bounds;
  readonly chunks: readonly PackedChunk[];
}

export type Planes = readonly ArrayLike<number>[];

export function planesOf({ stops, codes }: LayerChunk): Planes {
  return [stops, ...codes];
}

/** Packs the tiles that differ from `before`, or else all tiles. */
export function packPlane(plane: ArrayLike<number>, before?: ArrayLike<number>): PackedPlane {
  const itemAt = (tile: number): number | null => (plane[tile] === before?.[tile] ? null : (plane[tile] ?? 0));
  const packed: (number | null)[] = [];
  for (let from = 0, to = 1; from < CHUNK_TILES; from = to++) {
    const item = itemAt(from);
    while (to < CHUNK_TILES && itemAt(to) === item) to++;
    if (item === null && to === CHUNK_TILES) break;
    packed.push(item);
    if (to - from > 1) packed.push(from + 1 - to);
  }
  return packed;
}

/** Calls `visit` for each tile that the plane names. Throws `InvalidInputError` if it has too many. */
export function visitPlane(packed: PackedPlane, visit: (tile: number, value: number) => void): void {
  let tile = 0;
  let value: number | null = null;
  for (const item of packed) {
    const isRepeat = item !== null && item < 0;
    const end = isRepeat ? tile - item : tile + 1;
    if (end > CHUNK_TILES) throw new InvalidInputError(`a chunk has only ${CHUNK_TILES} tiles`);
    if (!isRepeat) value = item;
    if (value === null) tile = end;
    else while (tile < end) visit(tile++, value);
  }
}

export function unpackPlane(packed: PackedPlane): Uint32Array {
  const plane = new Uint32Array(CHUNK_TILES);
  visitPlane(packed, (tile, value) => (plane[tile] = value));
  return plane;
}

/** Returns the chunk that holds a point of the map. */
export function chunkUnder({ x, y }: Point): Point {
  return { x: Math.floor(x / CHUNK_SIDE), y: Math.floor(y / CHUNK_SIDE) };
}

/** Returns a tile's index in the planes of its chunk. */
export function indexInChunk(x: number, y: number): number {
  return (y % CHUNK_SIDE) * CHUNK_SIDE + (x % CHUNK_SIDE);
}

/** Returns where a tile of a chunk lies on the map. */
export function tileInChunk({ x, y }: Point, index: number): Point {
  return { x: x * CHUNK_SIDE + (index % CHUNK_SIDE), y: y * CHUNK_SIDE + Math.floor(index / CHUNK_SIDE) };
}

/** Returns the chunks of a map that a player with this middle chunk has. */
export function chunksAround({ x, y }: Point, map: { readonly width: number; readonly height: number }): Bounds {
  const last = chunkUnder({ x: map.width - 1, y: map.height - 1 });
  return [
    Math.max(0, x - REACH_CHUNKS),
    Math.max(0, y - REACH_CHUNKS),
    Math.min(last.x, x + REACH_CHUNKS),
    Math.min(last.y, y + REACH_CHUNKS),
  ];
}

export function isInBounds({ x, y }: Point, [left, top, right, bottom]: Bounds, margin = 0): boolean {
  return x >= left - margin && x <= right + margin && y >= top - margin && y <= bottom + margin;
}

/** Lists a rectangle row by row. */
export function pointsIn([left, top, right, bottom]: Bounds): Point[] {
  const points: Point[] = [];
  for (let y = top; y <= bottom; y++) for (let x = left; x <= right; x++) points.push({ x, y });
  return points;
}
