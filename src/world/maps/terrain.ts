// Says what a region's log tells its primary about maps, and what the primary saves there.
//
// The feature `$plots` keeps the maps, instances, doors and stays. Steps stay outside the log: the primary checks them
// against this view, and saves where players are from time to time.
import type { LatLon } from '../../base/earth.ts';
import type { TileGrid } from '../../base/tile-grid.ts';
import type { ClosedTiles, TileMap } from '../../base/tile-map.ts';
import { type Shape, shape } from '../../wire/calls/call-shape.ts';
import { integer, list, nothing, object } from '../../wire/schema.ts';
import type { DoorColumn } from '../../wire/space/map-calls.ts';

export const PLOTS = '$plots';
/** All plots lie in the region that holds this place. */
export const MAPS_ORIGIN: LatLon = { lat: 0, lon: 0 };

/** A map or an instance that is open now. */
export interface OpenMap {
  /** No other map or instance ever gets this number. */
  readonly id: number;
  readonly name: string;
  readonly isInstance: boolean;
  /** Names the grid. It changes when a publish changes the tiles. */
  readonly hash: string;
  readonly metresPerTile: number;
  readonly tiles: TileMap;
  /** The tiles that doors close now. It follows the log. */
  readonly closed: ClosedTiles;
  /** The tiles that have a door, open or closed. They divide the map into rooms. */
  readonly doors: ReadonlySet<number>;
}

/** Where the log has a player. */
export interface Stay {
  readonly map: OpenMap;
  /** The place of the last `move`, or the last one that a primary has saved since. It's never in a wall. */
  readonly place: LatLon;
  /** In metres per second. */
  readonly speed: number;
  /** Rises whenever the log puts the player somewhere. The primary then follows. New tiles don't raise it. */
  readonly moves: number;
  /** A publish has walled up the saved place, so `place` is the spawn point. The primary then saves a new one. */
  readonly isWalledUp?: boolean;
}

/** The current state of the region's log. Ask for it anew after a restore or a change of rules. */
export interface Terrain {
  /** A newcomer stays at the start map's spawn point. */
  stayOf(player: number): Stay;
  mapAt(place: LatLon): OpenMap | undefined;
  /** Lists the maps, and then the instances. */
  all(): Iterable<OpenMap>;
  /** Finds tiles in the world's code, whether or not a map with them is open. */
  gridWith?(hash: string): TileGrid | undefined;
  readonly doorColumns: readonly DoorColumn[];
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
  list(object({ player: count, moves: count, lat: coordinate, lon: coordinate }), SAVED_STAYS_MAX),
  nothing,
  [],
);
