// Finds the region of a world's maps. All players of a realm stand there, whichever of its gateways they use.
import type { NodeId } from '../../base/id.ts';
import type { Feature } from '../../world/core/feature.ts';
import { hasMaps } from '../../world/maps/plots.ts';
import { MAPS_ORIGIN } from '../../world/terrain/terrain.ts';
import { regionAt } from '../../world/space/region-map.ts';
import { findRegion } from './growth.ts';
import { realmOfNode } from './realms.ts';
import type { RegionPlan, Topology } from './topology.ts';

/** Returns `undefined` for a world without maps. Without `gateway`, it returns the first realm's region. */
export function mapsRegionOf(
  { topology, features }: { readonly topology: Topology; readonly features: readonly Feature[] },
  gateway?: NodeId,
): RegionPlan | undefined {
  if (!hasMaps(features)) return undefined;
  const realm = gateway && realmOfNode(topology, gateway);
  return realm ? findRegion(topology, realm.region) : regionAt(topology.regions, MAPS_ORIGIN);
}
