// Finds the region of a world's maps. All players stand there, whichever gateway they use.
import type { Feature } from '../../world/core/feature.ts';
import { hasMaps } from '../../world/maps/plots.ts';
import { MAPS_ORIGIN } from '../../world/terrain/terrain.ts';
import { regionAt } from '../../world/space/region-map.ts';
import type { RegionPlan, Topology } from './topology.ts';

/** Returns `undefined` for a world without maps. */
export function mapsRegionOf(world: {
  readonly topology: Topology;
  readonly features: readonly Feature[];
}): RegionPlan | undefined {
  return hasMaps(world.features) ? regionAt(world.topology.regions, MAPS_ORIGIN) : undefined;
}
