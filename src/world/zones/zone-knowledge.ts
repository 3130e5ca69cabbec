// Says whether one log of a region knows the true result of a read.
//
// `authoring/zones` asks for a studio's rules. Each answer depends only on the log's state.
import { cosine, type LatLon, UNITS_PER_METRE } from '../../base/earth.ts';
import { TILE_SHIFT_MIN } from '../../base/zone-tiles.ts';
import { WAY_METRES_MAX } from '../../wire/spot.ts';
import { birthLog } from './birth-logs.ts';
import { rowId } from './pointers.ts';
import type { Zone } from './zone.ts';
import { isDivided } from './zoned-rule-changes.ts';

const TILE_UNITS: number = 2 ** TILE_SHIFT_MIN;
/** Closer to a pole, a circle covers too many tiles to visit them. */
const COSINE_MIN = 0.05;

/** Returns whether this log has all rows of its region. */
export function hasAllRows(zone: Zone): boolean {
  return zone.isRegion && !isDivided(zone.state, zone.here);
}

/** Returns whether this log has every row within that radius. A walking row lives where its way began, which may be farther. */
export function hasRowsAround(zone: Zone, { lat, lon }: LatLon, metres: number): boolean {
  const north = Math.ceil((metres + WAY_METRES_MAX) * UNITS_PER_METRE);
  if (cosine(lat) < COSINE_MIN) return hasAllRows(zone);
  const east = Math.ceil(north / cosine(Math.abs(lat) + north));
  for (let y = -north; y < north + TILE_UNITS; y += TILE_UNITS)
    for (let x = -east; x < east + TILE_UNITS; x += TILE_UNITS)
      if (!zone.serves({ lat: lat + Math.min(y, north), lon: lon + Math.min(x, east) })) return false;
  return true;
}

/** Returns whether a row with a `t.id`, which this log lacks, exists in no other log either. */
export function isGone(zone: Zone, table: string, key: string): boolean {
  const id = rowId(table, key);
  if (zone.state.pointers.has(id)) return false;
  if (birthLog(zone, id) === undefined || hasAllRows(zone)) return true;
  // The log lists its deleted rows only at the end of the entry.
  return zone.zoned.some(({ feature, state }) =>
    feature.zoning?.removed?.(state).some((row) => row.table === table && row.key === key),
  );
}
