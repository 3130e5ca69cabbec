// Says what a region's log tells its primary about maps, and what the primary saves there.
//
// The feature `$plots` keeps the maps, instances, doors and stays. Steps stay outside the log: the primary checks them
// against this view, and saves where players are from time to time.
import type { LatLon } from '../../base/earth.ts';
import type { Movement } from '../../base/levels/level.ts';
import type { TileGrid } from '../../base/tile-grid.ts';
import type { LayerChunk, LayerDescription } from '../../base/tile-layers.ts';
import type { ClosedTiles, TileMap } from '../../base/tile-map.ts';
import { type Shape, shape } from '../../wire/calls/call-shape.ts';
import { integer, list, nothing, object } from '../../wire/schema.ts';
import type { DoorColumn } from '../../wire/space/map-calls.ts';
import type { Bounds } from '../../wire/space/chunks.ts';
import { withHeight } from '../../wire/heights.ts';
import type { Ground } from './ground.ts';
import type { OpenLevel } from './open-level.ts';

export const PLOTS = '$plots';
/** All plots lie in the region that holds this place. */
export const MAPS_ORIGIN: LatLon = { lat: 0, lon: 0 };

/** A map or an instance that is open now. */
export interface OpenMap {
  /** No other map or instance ever gets this number. */
  readonly id: number;
  readonly name: string;
  readonly isInstance: boolean;
  /** Each channel but the first lies on a plot for instances, and closes like one. */
  readonly isFurtherChannel?: boolean;
  /** Names the grid. It changes when a publish changes the tiles. */
  readonly hash: string;
  readonly ground: Ground;
  /** It's 1 on a level. */
  readonly metresPerTile: number;
  /** A level has no tiles. Its empty grid lies at its origin. */
  readonly tiles: TileMap;
  /** The tiles that doors close now. It follows the log. */
  readonly closed: ClosedTiles;
  /** The tiles that have a door, open or closed. They divide the map into rooms. */
  readonly doors: ReadonlySet<number>;
  /** A map without layers lacks it. `tiles` follows the layers by itself. */
  readonly layers?: MapLayers | undefined;
  /** A map of tiles lacks it. */
  readonly level?: OpenLevel | undefined;
}

/** Shows the layers of one map as players may see them. Read it between entries. */
export interface MapLayers {
  /** Lists the layers that have `seen` columns, with only those columns. */
  readonly described: readonly LayerDescription[];
  /** Builds a chunk. `x` and `y` count chunks from the map's top left corner. If a generator fails, its tiles stop all. */
  chunkAt(x: number, y: number): LayerChunk;
  /** Returns the code of one tile in each described layer. */
  codesAt(x: number, y: number): readonly number[];
}

/** Names a chunk by the ID of its map, and by the `x` and `y` of `chunkAt`. */
export interface ChunkAddress {
  readonly map: number;
  readonly x: number;
  readonly y: number;
}

/** Lists the chunks that rules have written. A write may have been rolled back, or have changed only hidden columns. */
export interface ChunkChanges {
  /** Rises with each write. */
  readonly count: number;
  /** Returns each chunk once that was written since `count` had this value, or `undefined` if it has forgotten some. */
  since(count: number): readonly ChunkAddress[] | undefined;
  /** Returns `undefined` if no tile has begun to stop steps since the last call. */
  takeWalls(): NewWalls | undefined;
}

/** Returns a rectangle around the tiles of a map that may have begun to stop steps. */
export type NewWalls = (map: number) => Bounds | undefined;

/** Where the log has a player. */
export interface Stay {
  readonly map: OpenMap;
  /** The place of the last `move`, or the last one that a primary has saved since. It's never in a drawn wall. */
  readonly place: LatLon;
  /** In metres per second. */
  readonly speed: number;
  /** Rises whenever the log puts the player somewhere. The primary then follows. New tiles don't raise it. */
  readonly moves: number;
  /** A publish has walled up the saved place, so `place` is the spawn point. The primary then saves a new one. */
  readonly isWalledUp?: boolean;
  /** Rules have allowed dashes of `mm` since that time, and the last had `lastMm`. It's absent once that one is over. */
  readonly dashes?: { readonly sinceMs: number; readonly mm: number; readonly lastMm: number } | undefined;
  /** The speed without the player's boost. It's absent without a boost. */
  readonly baseSpeed?: number | undefined;
  /** The last move was a shove, which the client shows over this time. */
  readonly glideMs?: number | undefined;
  /** It's absent for a player who may only walk. */
  readonly movement?: Movement | undefined;
}

/** The current state of the region's log. Ask for it anew after a restore or a change of rules. */
export interface Terrain {
  /** A newcomer stays at the start map's spawn point. */
  stayOf(player: number): Stay;
  mapAt(place: LatLon): OpenMap | undefined;
  /** Lists the maps, and then the instances. */
  all(): Iterable<OpenMap>;
  /** Lists the plots that must share a log: that of each list's first plot. */
  joinedPlots?(): readonly (readonly number[])[];
  /** Finds tiles in the world's code, whether or not a map with them is open. */
  gridWith?(hash: string): TileGrid | undefined;
  readonly doorColumns: readonly DoorColumn[];
  /** Whether `tilemaps` has the option `dashes`. The primary then checks each step against its own time. */
  readonly hasDashes?: boolean;
  /** Names players who have just got a boost, a dash or a shove. The primary empties the list. */
  readonly impulses?: { readonly changed: number[] };
  /** A world without layers lacks it. If it's another object than before, any chunk may have changed. */
  readonly chunkChanges?: ChunkChanges | undefined;
}

/**
 * A place that the primary has accepted. The log ignores it if the stay's `moves` has risen since. After a move into an
 * instance, it only says where the player goes back to.
 */
export interface SavedStay extends LatLon {
  readonly player: number;
  readonly moves: number;
}

export const SAVED_STAYS_MAX = 256;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const coordinate = integer(-1_800_000_000, 1_800_000_000);

/** The service command `$plots.save`, which the primary makes. */
export const saveStays: Shape<readonly SavedStay[], null, never> = shape(
  list(withHeight(object({ player: count, moves: count, lat: coordinate, lon: coordinate })), SAVED_STAYS_MAX),
  nothing,
  [],
);
