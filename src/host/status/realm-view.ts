// Sums each realm of a running world up: its players, its nodes, and the logs without which nobody plays there.
//
// `view.ts` calls it. It's pure.
import { findRegion } from '../../services/topology/growth.ts';
import { shardsOf } from '../../services/topology/homes.ts';
import { leftBehindIn, realmOfLog, realmOfNode, realmOfSite } from '../../services/topology/realms.ts';
import { groupOfSite } from '../../services/topology/sites.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { NodeStatus } from '../../wire/status/status.ts';
import type { RealmView, WorldView } from '../../wire/status/world-view.ts';
import type { RealmPlan } from '../../wire/topology/realms.ts';

type Logs = Pick<WorldView, 'groups' | 'regions' | 'nodes'>;

/** `realms` are those of the topology, or the only realm of a world that lists none. */
export function realmViews(given: Topology, realms: readonly RealmPlan[], view: Logs): readonly RealmView[] {
  const topology = { ...given, realms };
  const nodes = Map.groupBy(topology.nodes, ({ site }) => realmOfSite(topology, site));
  const shards = Map.groupBy(shardsOf(topology), ({ number }) => realmOfLog(topology, number));
  const regions = Map.groupBy(view.regions, ({ region, zone }) => zone?.of ?? region);
  const isLed = new Map(view.groups.map((each) => [each.group, each.leader !== undefined || each.mayHaveLeader]));
  const up = new Set(view.nodes.flatMap(({ name, condition }) => (condition === 'up' ? name : [])));
  return realms.map((realm) => {
    const { name, state, into, playersMax, site } = realm;
    const region = findRegion(topology, realm.region)?.name ?? '';
    const logs = (regions.get(region) ?? []).filter(({ zone }) => zone?.isSpare !== true);
    const homes = (shards.get(realm) ?? []).filter(({ number }) => number === (realm.shard ?? number));
    const witnesses = site === null ? [] : (groupOfSite(topology, site) ?? []);
    const groups = homes.concat(witnesses).map((plan) => plan.name);
    const names = (nodes.get(realm) ?? []).map((node) => node.name);
    const leftBehind = leftBehindIn(topology, realm);
    return {
      realm: name,
      state,
      ...(into !== null && { into }),
      ...(leftBehind.length > 0 && { leftBehind }),
      players: logs.reduce((sum, { players }) => sum + players, 0),
      playersMax,
      load: Math.max(0, ...logs.map(({ load = 0 }) => load)),
      region,
      zones: logs.flatMap((log) => (log.zone === undefined ? [] : log.region)),
      groups,
      nodes: names,
      nodesUp: names.filter((node) => up.has(node)).length,
      silentLogs: [
        ...logs.flatMap((log) => (log.isAnswering ? [] : log.region)),
        ...groups.filter((group) => isLed.get(group) !== true),
      ],
    };
  });
}

/** Each gateway keeps links to the directory's relays in the first realm, even if it has nothing to say. */
export function lacksHub(topology: Topology, { node, kind, peersConnected }: NodeStatus): boolean {
  const isInFirst = (id: NodeStatus['node']): boolean => realmOfNode(topology, id) === topology.realms?.[0];
  return kind === 'region' && !isInFirst(node) && !peersConnected.some(isInFirst);
}

/** A world that is one realm shows none. */
export function withRealmViews(topology: Topology, view: WorldView): WorldView {
  return topology.realms === undefined ? view : { ...view, realms: realmViews(topology, topology.realms, view) };
}
