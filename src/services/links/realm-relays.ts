// Works out which relays serve which realm, and which know the players of all realms.
//
// `neighbours.ts` calls it. Without that directory, a push for a far player would have to go to every realm.
import type { NodeId } from '../../base/id.ts';
import { realmOfLog, realmOfNode, realmOfSite } from '../topology/realms.ts';
import type { Topology } from '../topology/topology.ts';

/** Numbers the directory among the groups of relays. No log has this number. */
export const DIRECTORY = 0;
/** Every gateway of the world keeps a link to each of these. */
const DIRECTORY_RELAYS_MAX = 3;

/** A placement group, as far as it carries pushes. */
export interface RelayGroup {
  readonly number: number;
  readonly relays: readonly NodeId[];
  readonly gateways: ReadonlySet<NodeId>;
}

export interface RealmRelays {
  /** Has members of `world` as its relays, and the gateways of all realms. */
  readonly directory: RelayGroup;
  /** The groups of this node's realm. Only the first realm can have several. */
  readonly own: readonly number[];
  /** Returns the groups of a region's realm. */
  ofRegion(region: number): readonly number[];
  /** Returns the groups of another group's realm, with that group. */
  beside(group: number): readonly number[];
}

export function realmRelaysIn(
  topology: Topology,
  self: NodeId,
  { groups, ofWorld }: { readonly groups: readonly RelayGroup[]; readonly ofWorld: readonly NodeId[] },
): RealmRelays | undefined {
  if (topology.realms === undefined) return undefined;
  const sites = new Map(topology.groups.map(({ number, site }) => [number, site]));
  const realms = new Map(groups.map(({ number }) => [number, realmOfSite(topology, sites.get(number))]));
  const byRealm = Map.groupBy(realms.keys(), (group) => realms.get(group));
  const gateways = new Set(groups.flatMap((group) => [...group.gateways]));
  const byRegion = new Map<number, readonly number[]>();
  return {
    directory: { number: DIRECTORY, relays: ofWorld.slice(0, DIRECTORY_RELAYS_MAX), gateways },
    own: byRealm.get(realmOfNode(topology, self)) ?? [],
    ofRegion(region) {
      const found = byRegion.get(region) ?? byRealm.get(realmOfLog(topology, region)) ?? [];
      byRegion.set(region, found);
      return found;
    },
    beside: (group) => byRealm.get(realms.get(group)) ?? [],
  };
}
