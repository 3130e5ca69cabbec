// Finds the region that takes the calls of players without a position. It's the same at every gateway.
//
// Each region has its own rows. So with the gateway's region, a reconnect would show other rows, and repeat a gift.
// Stock features keep nothing of that kind in regions. A world with only those uses each gateway's own region.
import type { Feature } from '../../world/core/feature.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import { regionAt } from '../../world/space/region-map.ts';
import { MAPS_ORIGIN } from '../../world/terrain/terrain.ts';
import { namedRegions } from './growth.ts';
import type { Topology } from './topology.ts';

/** Each push to a region asks, so the answer is kept for each list of features. */
const knownLists = new WeakMap<readonly Feature[], boolean>();

/** Returns the name of the region that holds longitude 0, or `undefined` if no studio's feature is regional. */
export function commonRegionOf(topology: Topology, features: readonly Feature[]): string | undefined {
  const hasOwn = knownLists.get(features) ?? features.some(isOwnRegional);
  knownLists.set(features, hasOwn);
  return hasOwn ? (regionAt(topology.regions, MAPS_ORIGIN) ?? namedRegions(topology)[0])?.name : undefined;
}

/** The engine's helpers begin with a dollar. */
function isOwnRegional(feature: Feature): boolean {
  return feature.promise === 'regional' && isOwnFeature(feature) && !feature.name.startsWith('$');
}
