// Answers which realm has a node or a log, and which regions a realm's players can reach.
//
// A topology lists realms only once it has a second one. Until then, `realmOf…` returns `undefined`.
import type { NodeId } from '../../base/id.ts';
import { DEFAULT_REALM_PLAYERS_MAX, heirOf, type RealmPlan, realmWithLog } from '../../wire/topology/realms.ts';
import { regionAt } from '../../world/space/region-map.ts';
import { MAPS_ORIGIN } from '../../world/terrain/terrain.ts';
import { findRegion } from './growth.ts';
import { findNode, type NodePlan, type RegionPlan, type Topology } from './topology.ts';

type Realms = Pick<Topology, 'realms'>;
type Regions = Pick<Topology, 'realms' | 'regions'>;
type Nodes = Pick<Topology, 'realms' | 'nodes'>;

/** Returns the realms of a world with maps. A world that lists none is one realm, named after its maps' region. */
export function realmsOf({ realms, regions }: Regions): readonly RealmPlan[] {
  if (realms !== undefined) return realms;
  const region = regionAt(regions, MAPS_ORIGIN);
  if (region === undefined) return [];
  const { name, number, playersMax = DEFAULT_REALM_PLAYERS_MAX } = region;
  return [{ ...newRealm({ name, region: number, shard: null, site: null }), playersMax }];
}

export function newRealm(logs: Pick<RealmPlan, 'name' | 'region' | 'shard' | 'site'>): RealmPlan {
  return { ...logs, state: 'open', into: null, acceptsLoss: false, playersMax: DEFAULT_REALM_PLAYERS_MAX, edition: 1 };
}

export function findRealm({ realms }: Realms, name: string | null): RealmPlan | undefined {
  return realms?.find((realm) => realm.name === name);
}

export function realmOfSite({ realms }: Realms, site: string | undefined): RealmPlan | undefined {
  return realms?.find((realm) => realm.site === site) ?? realms?.[0];
}

export function realmOfNode(topology: Nodes, node: NodeId): RealmPlan | undefined {
  return topology.realms && realmOfSite(topology, findNode(topology, node)?.site);
}

/** Returns the realm of a region, zone or shard. All other groups count as the first realm's. */
export function realmOfLog(topology: Regions, log: number): RealmPlan | undefined {
  return topology.realms && realmWithLog(topology.realms, findRegion(topology, log)?.zoneOf ?? log);
}

/** Returns the realm whose nodes hold a log. Unlike `realmOfLog`, it gives a realm the placement group of its site. */
export function realmHolding(topology: Regions & Pick<Topology, 'groups'>, log: number): RealmPlan | undefined {
  const site = topology.groups.find(({ number }) => number === log)?.site;
  return topology.realms?.find((realm) => realm.site === site) ?? realmOfLog(topology, log);
}

/** Returns the realm that takes new players in place of this one, which may be that realm itself. */
export function takingRealm({ realms = [] }: Realms, realm: RealmPlan): RealmPlan | undefined {
  const heir = heirOf(realms, realm, ['merging', 'merged']);
  return heir.state === 'open' ? heir : realms.find(({ state }) => state === 'open');
}

/** Returns a realm's regions and zones. Without `realm`, it returns the first realm's, which cover the Earth. */
export function regionsOfRealm({ realms, regions }: Regions, realm?: RealmPlan): readonly RegionPlan[] {
  if (realms === undefined) return regions;
  if (realm !== undefined && realm.site !== null)
    return regions.filter(({ number, zoneOf = number }) => zoneOf === realm.region);
  const added = new Set(realms.slice(1).map(({ region }) => region));
  return regions.filter(({ number, zoneOf = number }) => !added.has(zoneOf));
}

/** Returns the regions and zones in which the players of a gateway play. */
export function regionsServedBy(topology: Regions & Nodes, node: NodeId): readonly RegionPlan[] {
  return regionsOfRealm(topology, realmOfNode(topology, node));
}

/** Returns the groups without the homes and sites of other realms. */
export function groupsUsedBy(topology: Nodes & Pick<Topology, 'groups'>, node: NodeId): Topology['groups'] {
  const own = realmOfNode(topology, node);
  const foreign = new Set<unknown>(
    topology.realms?.flatMap((realm) => (realm === own ? [] : [realm.site, realm.shard])),
  );
  return topology.groups.filter(({ number, site }) => !foreign.has(number) && !foreign.has(site));
}

/** Returns the nodes of a realm. Without `realm`, it returns the first realm's. */
export function nodesOfRealm({ realms, nodes }: Nodes, realm?: RealmPlan): readonly NodePlan[] {
  if (realms === undefined) return nodes;
  if (realm !== undefined && realm.site !== null) return nodes.filter(({ site }) => site === realm.site);
  const added = new Set<unknown>(realms.map(({ site }) => site));
  return nodes.filter(({ site }) => !added.has(site));
}

/** Returns the gateways of a node's realm. */
export function gatewaysBeside(topology: Nodes, node: NodeId): readonly NodeId[] {
  return nodesOfRealm(topology, realmOfNode(topology, node)).flatMap(({ id, kind }) => (kind === 'region' ? id : []));
}

/** Whether the player came while the first realm was the only open one. They live there unless the hub lists a home. */
export function isNative(topology: Regions, player: number): boolean {
  return player <= (findRegion(topology, topology.realms?.[0]?.region ?? 0)?.lastNative ?? 0);
}

/** Returns a sentence for each table that a finished merge has left behind without the operator's consent. */
export function leftBehindIn(topology: Regions, { acceptsLoss, region }: RealmPlan): readonly string[] {
  const { isClosing = false, leftBehind = [] } = findRegion(topology, region) ?? {};
  return acceptsLoss || isClosing ? [] : leftBehind;
}

/** Changes one realm. Every change must go through here, because logs take only a later edition. */
export function withRealm(
  topology: Topology,
  name: string,
  changes: Partial<Pick<RealmPlan, 'state' | 'into' | 'acceptsLoss' | 'playersMax'>>,
): Topology {
  const realms = realmsOf(topology);
  const known = realms.find((realm) => realm.name === name);
  if (known === undefined || JSON.stringify({ ...known, ...changes }) === JSON.stringify(known)) return topology;
  const next = { ...known, ...changes, edition: known.edition + 1 };
  // A list of realms can't be taken back, so a world of one realm keeps its limit in its region.
  if (topology.realms === undefined)
    return withRegionOf(topology, known, (plan) => ({ ...plan, playersMax: next.playersMax }));
  return { ...topology, realms: realms.map((realm) => (realm === known ? next : realm)) };
}

/** Changes the plan of a realm's region. */
export function withRegionOf(
  now: Topology,
  { region }: RealmPlan,
  changed: (plan: RegionPlan) => RegionPlan,
): Topology {
  return { ...now, regions: now.regions.map((plan) => (plan.number === region ? changed(plan) : plan)) };
}
