// Works out from a topology which nodes one node stays linked to, and which relays serve which gateways.
//
// A gateway's relays are the members of the placement group of its site. So a site that is cut off keeps its own
// pushes.
import type { NodeId } from '../../base/id.ts';
import { storeHolders } from '../topology/store-plan.ts';
import { holdersOf } from '../topology/growth.ts';
import { worldGroupOf } from '../topology/sites.ts';
import type { GroupPlan, Topology } from '../topology/topology.ts';
import { type RealmRelays, realmRelaysIn, type RelayGroup } from './realm-relays.ts';

/** Beside its relays, a node compares its clock with this many of the nodes that share its logs. */
const CLOCK_COMPANIONS_MAX = 4;

export interface Neighbours {
  /** By number. Only groups with gateways are listed. */
  readonly groups: ReadonlyMap<number, RelayGroup>;
  /** The relays of this node's own site. */
  readonly relays: readonly NodeId[];
  /** The nodes to which this one keeps a link, even if neither has anything to say. */
  readonly lasting: ReadonlySet<NodeId>;
  readonly clocks: readonly NodeId[];
  /** The regions of which this node has a copy, or a copy of a zone. */
  readonly heldRegions: readonly number[];
  /** The region of each zone. */
  readonly zoneRegions: ReadonlyMap<number, number>;
  /** It's absent in a world that is one realm. */
  readonly realms?: RealmRelays | undefined;
}

export function neighboursIn(topology: Topology, self: NodeId): Neighbours {
  const { groups, nodes, regions, lost = [] } = topology;
  const world = worldGroupOf(topology);
  const bySite = new Map(groups.flatMap((group) => (group.site === undefined ? [] : [[group.site, group] as const])));
  const groupAt = (site: string | undefined): GroupPlan | undefined => bySite.get(site ?? '') ?? world;
  const relaysOf = (group: GroupPlan | undefined): readonly NodeId[] =>
    group?.members.filter((node) => !lost.includes(node)) ?? [];
  const gateways = nodes.filter(({ kind }) => kind === 'region');
  const relayGroups = Array.from(
    Map.groupBy(gateways, ({ site }) => groupAt(site)),
    ([group, served]): RelayGroup => ({
      number: group?.number ?? 0,
      relays: relaysOf(group),
      gateways: new Set(served.map(({ id }) => id)),
    }),
  );
  const relays = relaysOf(groupAt(nodes.find(({ id }) => id === self)?.site));
  const shared = [...[...groups, ...regions].map(holdersOf), storeHolders(topology)].filter((all) =>
    all.includes(self),
  );
  const lasting = new Set([...relays, ...shared.flat()].filter((node) => node !== self && !lost.includes(node)));
  const held = regions.filter((plan) => holdersOf(plan).includes(self));
  const realms = realmRelaysIn(topology, self, { groups: relayGroups, ofWorld: relaysOf(world) });
  const far = realms?.directory.gateways.has(self) ? realms.directory.relays.filter((node) => node !== self) : [];
  return {
    realms,
    groups: new Map(relayGroups.map((group) => [group.number, group])),
    relays,
    lasting: new Set([...lasting, ...far]),
    clocks: [...lasting].slice(0, relays.length + CLOCK_COMPANIONS_MAX),
    heldRegions: held.map(({ number, zoneOf }) => zoneOf ?? number),
    zoneRegions: new Map(regions.flatMap(({ number, zoneOf }) => (zoneOf === undefined ? [] : [[number, zoneOf]]))),
  };
}
