// Describes which parts of an imported map block, and how `tilemaps` asks an imported map for those tiles.
//
// An import runs before `tilemaps` has its options. So the rows of an imported map carry a function that reads the map
// again. Kept code has the answers instead, by the JSON of `Blocks`. That JSON must never change for the same option.
import type { MapEdge, Side } from './tile-edges.ts';

/** Picks tiles or objects of a map file. All its fields must fit. Names ignore letter case, and `*` stands for any text. */
export interface MapPick {
  /** The name of their layer, or of a group around it. */
  readonly layer?: string;
  /** The class of the tile or object. */
  readonly class?: string;
  /** A custom property of the tile or object. Without `value`, it must not be false, 0 or empty. */
  readonly property?: string;
  /** The value of `property`. It's compared as text. */
  readonly value?: string | number | boolean;
  /** The name of the tile's tileset. */
  readonly tileset?: string;
  /** The tile's ID in its tileset. */
  readonly tile?: number;
  /** The tile has a shape in Tiled's collision editor. */
  readonly hasShape?: boolean;
}

/** Names the properties that list a tile's open sides, and picks the ledges by their direction. */
export interface OneWay<Picks> extends Readonly<Partial<Record<Side, Picks>>> {
  /** The property that lists the sides from which one may enter, as in `up,left`. */
  readonly enter?: string;
  /** The property that lists the sides by which one may leave. */
  readonly exit?: string;
}

/** The part of `blocks` that concerns the edges between tiles. */
export interface EdgeBlocks extends Readonly<Record<'thinWalls' | 'fences', readonly MapPick[]>> {
  readonly oneWay: OneWay<readonly MapPick[]>;
  /** The option says nothing about whole tiles, so the names of layers decide them. */
  readonly isAlone: boolean;
}

/** The option `blocks`, without its short forms. */
export interface Blocks extends Readonly<Record<'walls' | 'water' | 'ground', readonly MapPick[]>> {
  readonly edges?: EdgeBlocks;
}

/** All that blocks on one map. */
export interface Obstacles {
  readonly rows: readonly string[];
  readonly edges: readonly MapEdge[];
}

/** A reader reports this about one map, because only the whole world shows whether it's a fault. Kept code reports nothing. */
export interface ReadReport {
  /** Has a sentence for each part of `blocks` that fits nothing on this map, by the part's name. */
  readonly misfits: Readonly<Record<string, string>>;
  /** Says why the names of the layers may give the wrong walls. */
  readonly doubt?: string | undefined;
}

/** An imported `.json` file of Tiled has a function under this key, which returns its `MapData`. */
export const READ_MAP: unique symbol = Symbol.for('bluemarble.read-map');

/** The key of a `ReadRows` on the rows of an imported map. Kept code has this text. */
export const READ_ROWS = 'bluemarble.read-rows';

/** Returns the rows with these blocks, or `undefined` if the imported rows apply. Throws `InvalidInputError`. */
export type ReadRows = (blocks: Blocks | undefined, reports: ReadReport[]) => readonly string[] | Obstacles | undefined;
