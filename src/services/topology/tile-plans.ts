// Describes what a topology says about the tiles of zones.
import type { TileOwner, ZoneTile } from '../../base/zone-tiles.ts';

/** Names the log from which a zone takes tiles. If `around` is `null`, it takes half of that log's players. */
export interface TakenArea {
  readonly from: number;
  readonly around: { readonly lat: number; readonly lon: number; readonly metres: number } | null;
  /** In a world with maps, this names one of them, which the zone takes instead. */
  readonly map?: string | null;
}

/** Names the log that got a tile of a region. */
export interface PlannedTile extends TileOwner {
  readonly region: number;
}

/** Names a tile of a region that has yet to move to the log `to`. */
export interface WantedMove extends ZoneTile {
  readonly region: number;
  readonly to: number;
}
