// Moves the rows of a large map in portions, so that no entry and no letter grows with the map.
//
// `tile-moves.ts` begins and ends such a move. The source sends the next portion when the target has confirmed the last.
// 1. No log serves the map from its seal to its last portion.
// 2. Meanwhile both logs list the map, and their rules wait if they use it. So no rule sees a part of its rows.
import type { LatLon } from '../../base/earth.ts';
import { tileAt, tileName, type ZoneTile } from '../../base/zone-tiles.ts';
import { plotShiftAt } from '../terrain/plot-grid.ts';
import { hasCopies } from './copied-news.ts';
import type { Zone } from './zone.ts';
import type { Portion } from '../partitions/zoning.ts';

/** An entry takes or puts this much without holding up the log's other maps for long. */
export const PORTION: Readonly<Portion> = { rows: 2_000, bytes: 1_000_000 };

/** Returns whether this tile is one map, which can't move in quarters. */
export function movesInPortions(zone: Zone, { shift, x, y }: ZoneTile): boolean {
  return hasCopies(zone) && shift <= plotShiftAt({ lat: y * 2 ** shift, lon: x * 2 ** shift });
}

/** Returns the log that gets the map at this place, while this log sends or takes its portions. */
export function movingTo({ state: { moving } }: Zone, place: LatLon): number | undefined {
  return moving.size === 0 ? undefined : moving.get(tileName(tileAt(place, plotShiftAt(place))))?.owner.log;
}
