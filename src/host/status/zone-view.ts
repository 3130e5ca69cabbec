// Reads from a world's topology which tiles each zone has.
//
// `view.ts` names some of them each second, and `page-facts.ts` hands them to the dashboard's globe.
import { tileName, type ZoneTile } from '../../base/zone-tiles.ts';
import { findRegion, tileOwnersOf } from '../../services/topology/growth.ts';
import type { RegionPlan, Topology } from '../../services/topology/topology.ts';
import type { RegionView } from '../../wire/status/world-view.ts';
import { tilesOf } from '../../world/zones/tile-moves.ts';

const TILES_NAMED_MAX = 16;

/** A topology never changes, so each zone's tiles are worked out once. */
const TILES = new WeakMap<Topology, Map<number, readonly ZoneTile[]>>();

/** Returns nothing for a region's own log. */
export function zoneView(topology: Topology, plan: RegionPlan): Pick<RegionView, 'zone'> {
  const region = plan.zoneOf === undefined ? undefined : findRegion(topology, plan.zoneOf);
  if (region === undefined) return {};
  const all = zoneTiles(topology, plan);
  const tiles = all.slice(0, TILES_NAMED_MAX).map(tileName);
  return { zone: { of: region.name, isSpare: plan.isSpare === true, tileCount: all.length, tiles } };
}

/** Returns the tiles that a zone has whole, the largest first. */
export function zoneTiles(topology: Topology, { number, zoneOf }: RegionPlan): readonly ZoneTile[] {
  if (zoneOf === undefined) return [];
  const known = TILES.get(topology) ?? new Map<number, readonly ZoneTile[]>();
  const tiles =
    known.get(number) ??
    tilesOf(tileOwnersOf(topology, zoneOf), number)
      .map(({ shift, x, y }) => ({ shift, x, y }))
      .toSorted((a, b) => b.shift - a.shift);
  TILES.set(topology, known.set(number, tiles));
  return tiles;
}
