// Remembers the last grid of each map, so that new code prepares only the maps that have changed.
//
// `blueprint.ts` calls it. The result depends only on the rows, and nothing writes to a grid.
import type { TileGrid } from '../../base/tile-grid.ts';
import { MAPS_MAX } from './atlas.ts';

export interface KnownGrid {
  readonly grid: TileGrid;
  /** Names the rows. */
  readonly digest: string;
}

/** The name that was used last comes last. */
const known = new Map<string, KnownGrid & { readonly rows: readonly string[] }>();

/** Calls `prepare` unless the map of this name had the same rows the last time. */
export function knownGrid(name: string, rows: readonly string[], prepare: () => KnownGrid): KnownGrid {
  const last = known.get(name);
  const isSame = last?.rows.length === rows.length && rows.every((row, y) => row === last.rows[y]);
  const found = isSame && rows.length > 0 ? last : { ...prepare(), rows };
  known.delete(name);
  known.set(name, found);
  // With less room, one renamed map would push out each following map just before its turn.
  if (known.size > 2 * MAPS_MAX) known.delete(known.keys().next().value ?? name);
  return found;
}

/** Call it before you measure what a load costs another process. */
export function forgetGrids(): void {
  known.clear();
}
