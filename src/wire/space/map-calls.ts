// Describes what clients and gateways say in a world with maps.
//
// The gateway answers these calls by itself, like those of `position-calls.ts`. A world without maps refuses them.
import type { Body, Movement } from '../../base/levels/level.ts';
import { type Shape, shape } from '../calls/call-shape.ts';
import type { Place } from '../calls/calls.ts';
import { enter, type Entered } from './position-calls.ts';
import { boolean, integer, nullable, object, text } from '../schema.ts';

/** A world with layers or blank maps refuses `position.appear` for this reason, unless the call has `layers: true`. */
export const NEEDS_LAYERS = 'needs-layers';
/** A world with a level refuses `position.appear` for this reason, unless the call has `levels: true`. */
export const NEEDS_LEVELS = 'needs-levels';

/**
 * `position.appear` puts the player where the world has them. `MAP_PUSH` arrives before the answer. From then on,
 * this connection's corrections may have the reasons `moved` (byte 4) and `blocked` (byte 5).
 */
export const appear: Shape<
  { readonly layers: boolean | null; readonly levels: boolean | null } | null,
  Entered,
  'no-maps' | 'region-full' | typeof NEEDS_LAYERS | typeof NEEDS_LEVELS
> = shape(nullable(object({ layers: nullable(boolean()), levels: nullable(boolean()) })), enter.value, [
  'no-maps',
  'region-full',
  NEEDS_LAYERS,
  NEEDS_LEVELS,
]);

/** A thing of the table `of` closes its tile while its `column` is true. */
export interface DoorColumn {
  readonly of: string;
  readonly column: string;
}

/** The row of a closed door that covers several tiles has this further field. */
export const COVERS = '$covers';
/** Names a rectangle of tiles. Its corner counts from the door's own tile. */
export type Covers = readonly [x: number, y: number, width: number, height: number];

/** Returns the numbers of the map's tiles that a door on this tile covers. */
export function coveredTiles(tile: number, covers: unknown, map: Pick<MapNews, 'width' | 'height'>): readonly number[] {
  if (tile < 0) return [];
  if (!Array.isArray(covers)) return [tile];
  const [across = 0, down = 0, width = 1, height = 1] = covers.map(Number);
  const [left, top] = [(tile % map.width) + across, Math.floor(tile / map.width) + down];
  const covered = [tile];
  for (let y = Math.max(0, top); y < Math.min(map.height, top + height); y++)
    for (let x = Math.max(0, left); x < Math.min(map.width, left + width); x++) covered.push(y * map.width + x);
  return covered;
}

/** A client gets it when it appears, when the world moves its player, and when the speed or the tiles change. */
export const MAP_PUSH = 'position.map';

/** No dash and no shove is longer. */
export const DASH_METRES_MAX = 20;
export const GLIDE_MS_MAX = 1_000;
/** On a map with dashes, one frame of a client walks for at most this long. */
export const STRIDE_MS_MAX = 100;

/** The value of `MAP_PUSH`. */
export interface MapNews {
  /** The number of the map or instance. */
  readonly id: number;
  readonly name: string;
  readonly isInstance: boolean;
  /** Names the tiles, for `position.tiles`. */
  readonly hash: string;
  /** Names the edges between tiles, for `position.tiles`. It's absent if only whole tiles block. */
  readonly edgesHash?: string | undefined;
  readonly width: number;
  readonly height: number;
  /** A blank map is ground everywhere, and has no tiles to fetch. */
  readonly isBlank?: boolean;
  /** The player gets `CHUNKS_PUSH` on this map. */
  readonly hasLayers?: boolean;
  readonly origin: Place;
  readonly unitsPerTile: number;
  readonly metresPerTile: number;
  readonly doors: readonly DoorColumn[];
  /** The player's top speed, in metres per second. */
  readonly speed: number;
  /** While a boost lasts, this is the speed without it. */
  readonly baseSpeed?: number;
  /** Rules may allow dashes, and each step must fit into the time since the last one. */
  readonly hasDashes?: boolean;
  /** A rule has shoved the player to `place`. The client shows that over this time. */
  readonly glideMs?: number | undefined;
  /** The map is a level, and this is the players' body. `origin` is where `x` and `z` are 0, and there are no tiles. */
  readonly body?: Body | undefined;
  /** It's absent for a player who may only walk. */
  readonly movement?: Movement | undefined;
  /** Where the player stands now. It's `null` if the player goes on from where they are. */
  readonly place: Place | null;
}

/** A page of `position.tiles` holds at most this many tiles. */
export const PAGE_TILES = 131_072;

/** Edges travel like a grid with this many values for each tile, one for each side. */
export const SIDES_PER_TILE = 4;
/** A map's `edgesHash` is its `hash` and this ending. */
export const EDGES_ENDING = '-edges';

/** Returns the page of edges that begins at side number `from`. A grid keeps them packed already. */
export function packEdges(all: Uint8Array, from: number): Uint8Array {
  return all.subarray(from / SIDES_PER_TILE, (from + PAGE_TILES) / SIDES_PER_TILE);
}

/** Packs the page that begins at tile number `from`. */
export function packTiles(all: Uint8Array, from: number): Uint8Array {
  const page = all.subarray(from, from + PAGE_TILES);
  const packed = new Uint8Array(Math.ceil(page.length / 4));
  for (let at = 0; at < page.length; at++)
    packed[at >> 2] = (packed[at >> 2] ?? 0) | ((page[at] ?? 0) << (2 * (at & 3)));
  return packed;
}

/** Returns the first `count` values of a page that `packTiles` or `packEdges` has made. */
export function unpackTiles(packed: Uint8Array, count: number): Uint8Array {
  const values = new Uint8Array(count);
  for (let at = 0; at < count; at++) values[at] = ((packed[at >> 2] ?? 0) >> (2 * (at & 3))) & 3;
  return values;
}

/** The value of `position.tiles`. */
export interface TilePage {
  /** Base64url. Without `stride`, a byte holds four tiles, the first in its lowest two bits. */
  readonly tiles: string;
  /** The `from` of the next page. */
  readonly next: number | null;
  /** If it's there, `coded-tiles.ts` has compressed the page in rows of this length. */
  readonly stride?: number | null;
}

/** `position.tiles` returns the tiles from number `from` on. */
export const tiles: Shape<{ readonly hash: string; readonly from: number }, Required<TilePage>, 'no-such-map'> = shape(
  object({ hash: text(1, 64), from: integer(0, 2 ** 24) }),
  object({
    tiles: text(0, PAGE_TILES),
    next: nullable(integer(0, 2 ** 24)),
    stride: nullable(integer(1, PAGE_TILES)),
  }),
  ['no-such-map'],
);
