// Gives each zone the features that follow from those of its region.
//
// A publish doesn't change the topology, and its host may not know every zone. So nodes never trust a zone's stored
// list.
import type { Feature } from '../../world/core/feature.ts';
import { zonedFeatures } from '../../world/zones/zoned-features.ts';
import type { RegionPlan, Topology } from './topology.ts';

/** `features` has all features of the world. */
export function zoneFeatureNames(ofRegion: readonly string[], features: readonly Feature[]): readonly string[] {
  return zonedFeatures(features, ofRegion).features.map(({ name }) => name);
}

/** Returns the same object if the world has no zones. */
export function withZoneFeatures(topology: Topology, features: readonly Feature[]): Topology {
  const zoned = new Set(topology.regions.flatMap(({ zoneOf }) => zoneOf ?? []));
  if (zoned.size === 0) return topology;
  const regions = topology.regions.filter(({ number }) => zoned.has(number));
  const lists = new Map<number, readonly string[]>();
  for (const alike of Map.groupBy(regions, (region) => region.features.join()).values()) {
    const names = zoneFeatureNames(alike[0]?.features ?? [], features);
    for (const { number } of alike) lists.set(number, names);
  }
  const renewed = (plan: RegionPlan): RegionPlan => {
    const names = lists.get(plan.zoneOf ?? 0) ?? plan.features;
    const isSame = names.length === plan.features.length && names.every((name, at) => name === plan.features[at]);
    return isSame ? plan : { ...plan, features: names };
  };
  return { ...topology, regions: topology.regions.map(renewed) };
}
