// Describes which parts of a Tiled map block, and how `tilemaps` asks an imported map for those tiles.
//
// An import runs before `tilemaps` has its options. So the rows of an imported map carry a function that reads the map
// again. Kept code has the answers instead, by the JSON of `Blocks`. That JSON must never change for the same option.

/** Picks tiles or objects of a Tiled map. All its fields must fit. Names ignore letter case, and `*` stands for any text. */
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

/** The option `blocks`, without its short forms. */
export type Blocks = Readonly<Record<'walls' | 'water' | 'ground', readonly MapPick[]>>;

/** The key of a `ReadRows` on the rows of an imported map. Kept code has this text. */
export const READ_ROWS = 'bluemarble.read-rows';

/** Returns the rows with these blocks, or `undefined` if the imported rows apply. Throws `InvalidInputError`. */
export type ReadRows = (blocks: Blocks | undefined) => readonly string[] | undefined;
