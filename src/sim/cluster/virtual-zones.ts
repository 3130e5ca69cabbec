// Says which log of a simulated region has a place, once the region has zones.
//
// `cluster.ts`, `virtual-space.ts` and `virtual-stays.ts` ask it. Like a gateway, it goes by the topology.
import type { TileOwners } from '../../base/zone-tiles.ts';
import { findRegion, namedRegions, tileOwnersOf } from '../../services/topology/growth.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { regionAt } from '../../world/space/region-map.ts';
import { realmOfLog, regionsOfRealm } from '../../services/topology/realms.ts';

export type ZonedTopology = Pick<Topology, 'regions' | 'tiles' | 'realms'>;

/** A topology never changes, so the owners of each region are indexed once. */
const OWNERS = new WeakMap<ZonedTopology, ReadonlyMap<number, TileOwners>>();

/** Returns the number of the region or zone that has this place. `beside` is any log of the same realm. */
export function logAt(topology: ZonedTopology, place: Place, beside: number = 0): number | undefined {
  const owners =
    OWNERS.get(topology) ??
    new Map(namedRegions(topology).map(({ number }) => [number, tileOwnersOf(topology, number)]));
  OWNERS.set(topology, owners);
  return owners.get(regionWith(topology, place, beside) ?? 0)?.logAt(place);
}

/** Whether the place lies in this log's region. All logs of a region see each other's players. */
export function isInRegionOf(topology: ZonedTopology, log: number, place: Place): boolean {
  return regionWith(topology, place, log) === (findRegion(topology, log)?.zoneOf ?? log);
}

function regionWith(topology: ZonedTopology, place: Place, beside: number): number | undefined {
  return regionAt(regionsOfRealm(topology, realmOfLog(topology, beside)), place)?.number;
}
