// The types by which a studio declares and uses tile layers. `layer.ts` and `rule-layers.ts` implement them.
import type { Spot } from '../../wire/spot.ts';
import type { TileToGenerate } from '../../world/layers/generated-tiles.ts';
import type { LayerCode } from '../../world/layers/region-layers.ts';
import type { Impossible, Table } from '../core/table.ts';

declare const SHAPE: unique symbol;

/** A tile layer as a part of a regional feature. `layer()` makes one. */
export interface Layer<Tile = unknown, Seen = unknown> {
  readonly kind: 'layer';
  /** Describes the layer to BlueMarble. Your rules don't use it. */
  readonly '~layer': Pick<LayerCode, 'form' | 'generate'> & {
    readonly on: readonly string[] | undefined;
    readonly table: Table;
  };
  readonly [SHAPE]?: [Tile, Seen];
  /** Names the layer's former name in its feature. The layer keeps its edits. */
  was(name: string): Layer<Tile, Seen>;
}

/** Lists a feature's layers as clients see them: each with a tile of its `.seen` columns. */
export type LayersIn<Parts> = {
  readonly [
    Name in keyof Parts as Parts[Name] extends { readonly kind: 'layer' } ? Name : never
  ]: Parts[Name] extends Layer<infer Tile, infer Seen>
    ? { readonly [Column in Seen & keyof Tile]: Tile[Column] }
    : never;
};

type Matching<Tile> = { readonly [Name in keyof Tile]?: readonly Tile[Name][] };

/** The options of `layer`. */
export interface LayerOptions<Tile, Generated = Tile> {
  /**
   * Returns a tile that no rule has set. The result must depend only on the argument. Only servers run it, with 5,000
   * steps for each tile. You can leave out columns that have a default.
   */
  readonly generate?: (tile: TileToGenerate) => Generated;
  /** Lists the values that block, as in `{ steps: { kind: ['tree', 'wall'] } }`. One matching column is enough. */
  readonly blocks?: { readonly steps?: Matching<Tile>; readonly sight?: Matching<Tile> };
  /** Names the maps that have the layer. By default, all maps have it. */
  readonly on?: readonly string[];
}

/**
 * Names a tile by a place, or by `x` and `y`, which are rounded down. `map` is a map, its name or its ID. You can leave
 * it out if the layer lies on one map, which isn't instanced.
 */
export type TileAddress =
  | Spot
  | { readonly x: number; readonly y: number; readonly map?: { readonly id: number } | string | number };

/** A layer as a command sees it. */
export interface Tiles<Tile> {
  /** Returns a tile. Returns `undefined` outside the layer's maps, or if the place is missing. */
  get(at: TileAddress | null | undefined): Readonly<Tile> | undefined;
  /** Changes columns of a tile, stores all its columns, and returns it. Throws outside the layer's maps. */
  set(at: TileAddress, changes: Partial<Tile>): Readonly<Tile>;
  /** Makes a tile as `generate` returns it, and frees its memory. Returns whether a rule had set it. */
  reset(at: TileAddress): boolean;
}

/** A layer as a query sees it. */
export interface TilesToRead<Tile> extends Pick<Tiles<Tile>, 'get'> {
  set: Impossible<'a query only reads: make it a command'>;
  reset: Impossible<'a query only reads: make it a command'>;
}
