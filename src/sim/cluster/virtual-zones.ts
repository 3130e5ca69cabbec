// Says which log of a simulated region has a place, once the region has zones.
//
// `cluster.ts`, `virtual-space.ts` and `virtual-stays.ts` ask it. Like a gateway, it goes by the topology.
import type { TileOwners } from '../../base/zone-tiles.ts';
import { findRegion, namedRegions, tileOwnersOf } from '../../services/topology/growth.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { regionAt } from '../../world/space/region-map.ts';

export type ZonedTopology = Pick<Topology, 'regions' | 'tiles'>;

/** A topology never changes, so the owners of each region are indexed once. */
const OWNERS = new WeakMap<ZonedTopology, ReadonlyMap<number, TileOwners>>();

/** Returns the number of the region or zone that has this place. */
export function logAt(topology: ZonedTopology, place: Place): number | undefined {
  const owners =
    OWNERS.get(topology) ??
    new Map(namedRegions(topology).map(({ number }) => [number, tileOwnersOf(topology, number)]));
  OWNERS.set(topology, owners);
  return owners.get(regionAt(topology.regions, place)?.number ?? 0)?.logAt(place);
}

/** Whether the place lies in this log's region. All logs of a region see each other's players. */
export function isInRegionOf(topology: ZonedTopology, log: number, place: Place): boolean {
  return regionAt(topology.regions, place)?.number === (findRegion(topology, log)?.zoneOf ?? log);
}
