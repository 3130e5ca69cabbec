// Describes the maps in a world's code. `tilemaps` makes an atlas, and `$plots` lays its maps on plots.
import type { Barriers } from '../../base/levels/boxes.ts';
import type { Footing } from '../../base/levels/footing.ts';
import type { Body, Box } from '../../base/levels/level.ts';
import type { Openings } from '../../base/levels/openings.ts';
import type { MapObjectData, Point, TileGrid } from '../../base/tile-grid.ts';
import type { MapPoint } from './ground.ts';
import type { KnownLevel } from './known-level.ts';

export const MAPS_MAX = 256;
/** No region has this many players, so a map of this size keeps one channel. */
export const CHANNEL_SIZE_MAX = 100_000;
/** Released clients predict nothing faster, in metres per second. */
export const PLAYER_SPEED_MAX = 15;
/** An object's ID in the world is its map's ID times this number, plus its ID in the file. */
export const OBJECT_IDS: number = 2 ** 20;

/** On a level, its position and its size are in metres, and it has `z` and `depth`. */
export interface BlueprintObject extends MapObjectData, MapPoint {
  readonly depth?: number;
  readonly box?: Box;
}

/** The parts of a blueprint that only a level has. */
export interface LevelBlueprint {
  /** The file's path, for messages. */
  readonly file: string;
  readonly known: KnownLevel;
  readonly body: Body;
  readonly footing: Footing;
  readonly water: Barriers;
  readonly openings: Openings;
}

/** A map as the code has it. All its instances share it. */
export interface Blueprint {
  readonly name: string;
  readonly isInstanced: boolean;
  /** A map that is too wide for an ordinary plot lies on a large one. */
  readonly isLarge?: boolean;
  /** A level's grid has no tiles. */
  readonly grid: TileGrid;
  readonly level?: LevelBlueprint;
  readonly objects: readonly BlueprintObject[];
  /** The `spawn` object. On a map without one, it's the first tile of ground. */
  readonly spawn: MapPoint;
  /** How many tiles the drawing has moved within its grid. The grid lies that far left of and above its plot's origin. */
  readonly shift: Point;
  /** Names the tiles, their edges, their size and their shift. For a level, it names the triangles, water and body. */
  readonly hash: string;
  /** Names all that `hash` does, and the objects. */
  readonly edition: string;
}

export interface Atlas {
  /** In the order of the names. */
  readonly blueprints: ReadonlyMap<string, Blueprint>;
  readonly start: string;
  readonly metresPerTile: number;
  readonly unitsPerTile: number;
  /** The players' speed until a rule sets another, in metres per second. */
  readonly speed: number;
  /** The names of today's maps, by their former names. */
  readonly renamed: ReadonlyMap<string, string>;
  /** The author allows a change to delete these maps. */
  readonly removed: readonly string[];
  /** The author allows these edits, which `map-edits.ts` would refuse. */
  readonly acceptedEdits: readonly string[];
  /** Has the list of maps that stay in one zone, under each of their names. */
  readonly together?: ReadonlyMap<string, readonly string[]> | undefined;
  /** How many players fill a channel, by map. It's never empty. */
  readonly channels?: ReadonlyMap<string, number> | undefined;
  /** Whether rules may allow dashes. */
  readonly hasDashes?: boolean;
  /** Whether the world may have several realms. */
  readonly hasRealms?: boolean;
  /** Says why a map's walls may be wrong. Kept code has no doubts. */
  readonly doubt?: string | undefined;
}

/** Finds a map by today's name, or by its former one. */
export function blueprintFor({ blueprints, renamed }: Atlas, name: string): Blueprint | undefined {
  return blueprints.get(renamed.get(name) ?? name);
}
