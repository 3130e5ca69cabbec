// Shows a game the layers of its player's map: the tiles' columns, and the areas that the client has.
//
// The client builds on it, and so do the players of `simulate`, who read their tiles from the log.
import type { KnownOffer } from './world-calls.ts';
import type { Point } from '../base/tile-grid.ts';
import { CHUNK_SIDE, type LayerDescription, tileOf, type TileValue } from '../base/tile-layers.ts';

/** A rectangle of whole tiles. `x` and `y` name its top left tile. */
export interface TileArea extends Point {
  /** The number of tiles in a row. */
  readonly width: number;
  /** The number of rows. */
  readonly height: number;
}

/** A layer as the player sees it. It always shows the newest tiles of their current map. */
export interface MapLayer<Tile = Readonly<Record<string, TileValue>>> {
  /** Returns the `.seen` columns of the tile under a point. It's `undefined` outside `map.areas`, or without that layer. */
  get(point: Point): Tile | undefined;
}

/** Says which tiles of the player's map a game must draw again. */
export interface TilesChange {
  readonly kind: 'tiles';
  /** These areas have come near. */
  readonly loaded: readonly TileArea[];
  /** These tiles have other values now, or block differently. */
  readonly changed: readonly Point[];
  /** These areas are too far away now. */
  readonly forgotten: readonly TileArea[];
}

interface LayerMethod<Name, Tile> {
  /** Returns a layer by its feature and name, with typed tiles: `layer('building.land')`. */
  layer(name: Name): MapLayer<Tile>;
}
type TakersIn<Name, Offer> = Offer extends { readonly layers: infer Layers }
  ? {
      [Part in keyof Layers]: (method: LayerMethod<`${Name & string}.${Part & string}`, Layers[Part]>) => void;
    }[keyof Layers]
  : never;
type Takers<Offers> = { [Name in keyof Offers]: TakersIn<Name, Offers[Name]> }[keyof Offers];

/** The method of `position` that knows your layers. Each layer adds an overload, as each table does for `thingsOf`. */
export type TypedLayers<World> = Takers<KnownOffer<World>> extends (method: infer All) => void ? All : unknown;

type Size = Pick<TileArea, 'width' | 'height'>;

/** Gives layers the tiles of one map. */
export interface LayerSource extends Size {
  readonly layers: readonly LayerDescription[];
  /** Takes an index of `layers`, and a tile of the map. Returns `undefined` if the player is too far away. */
  codeAt(layer: number, x: number, y: number): number | undefined;
}

export function layerOf(name: string, mapNow: () => LayerSource | undefined): MapLayer {
  return {
    get({ x, y }) {
      const map = mapNow();
      if (map === undefined || !(x >= 0 && y >= 0 && x < map.width && y < map.height)) return undefined;
      const at = map.layers.findIndex((layer) => layer.name === name);
      const code = at < 0 ? undefined : map.codeAt(at, Math.floor(x), Math.floor(y));
      return code === undefined ? undefined : tileOf(map.layers[at]?.columns ?? [], code);
    },
  };
}

/** Returns the tiles of each chunk, up to the map's edge. */
export function areasOf(chunks: Iterable<Point>, { width, height }: Size): readonly TileArea[] {
  return Array.from(chunks, (chunk) => {
    const [x, y] = [chunk.x * CHUNK_SIDE, chunk.y * CHUNK_SIDE];
    return { x, y, width: Math.min(CHUNK_SIDE, width - x), height: Math.min(CHUNK_SIDE, height - y) };
  });
}
