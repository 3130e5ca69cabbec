// What a page shows of a world: its regions, nodes and features, what players can do at this moment, and what is under way.
//
// `page-broadcaster.ts` sends the facts first, and again when the world has another topology; the rest each second. Pure.
import type { NodeId } from '../../base/id.ts';
import { type GroupCall, groupCalls } from '../../services/calls/group-calls.ts';
import { isZone, namedRegions, zonesOf } from '../../services/topology/growth.ts';
import { nodeName, type RegionPlan, type Topology } from '../../services/topology/topology.ts';
import { isPlace, placesFor } from '../../wire/calls/parcel-arguments.ts';
import { formOf } from '../../wire/schema.ts';
import type { GroupAudit, NodeStatus } from '../../wire/status/status.ts';
import type { CallFacts, FeatureFacts, RegionStanding, PendingWork, WorldFacts } from '../../wire/page/watch.ts';
import type { Feature } from '../../world/core/feature.ts';
import { hasMaps } from '../../world/maps/plots.ts';
import { sagasIn } from '../status/audits.ts';
import { leaderStatus, type Sample } from '../status/view.ts';
import { zoneTiles } from '../status/zone-view.ts';
import { centresOf } from '../faults/wan.ts';
import { studioFeatures } from '../../world/core/stock-mark.ts';
import { nodesOfRealm, realmOfLog } from '../../services/topology/realms.ts';

/** Where players are is no feature of a log, and waits all the same when nobody holds a region. */
const POSITIONS: FeatureFacts = { name: 'position', promise: 'ephemeral', isOwn: false };

/** So many tiles of all zones together fit into a page's queue, beside a look. */
const TILES_DRAWN_MAX = 8_192;

export interface WorldFeatures {
  readonly all: readonly Feature[];
  /** A studio's, among them. */
  readonly own: readonly Feature[];
}

export function factsOf(topology: Topology, features: WorldFeatures, build: string): WorldFacts {
  return {
    kind: 'world',
    build,
    world: topology.world,
    regions: namedRegions(topology).map(({ name, westLon, eastLon }) => ({ name, westLon, eastLon })),
    ...zoneFactsOf(topology),
    nodes: [...centresOf(topology)].map(([name, place]) => ({ name, ...place })),
    features: [...featuresOf(topology, features), POSITIONS],
    calls: callsOf(topology, features),
    ...(hasMaps(features.all) && { hasMaps: true }),
    ...(topology.realms && { realms: topology.realms.flatMap(({ name, state }) => (state === 'merged' ? [] : name)) }),
    // Without the rest of the address, in which passwords may stand.
    engines: Object.fromEntries(
      Object.entries(topology.engines ?? {}).map(([server, address]) => [server, address.split(':')[0] ?? '']),
    ),
  };
}

function zoneFactsOf(topology: Topology): Pick<WorldFacts, 'zones'> {
  const zones = topology.regions.filter(isZone);
  if (zones.length === 0) return {};
  const each = Math.ceil(TILES_DRAWN_MAX / zones.length);
  return {
    zones: zones.map((plan) => {
      const tiles = zoneTiles(topology, plan);
      return {
        name: plan.name,
        tiles: tiles.slice(0, each),
        ...(tiles.length > each && { omitted: tiles.length - each }),
      };
    }),
  };
}

/** Lists the features that players can ask something, and those of the studio that have tables. */
function featuresOf(topology: Topology, { all, own }: WorldFeatures): readonly FeatureFacts[] {
  const asked = playerCallsOf(topology, all);
  const promises = new Map(asked.map(({ feature }) => [feature.name, feature.promise]));
  for (const { name, promise, shownTables = {} } of studioFeatures(own))
    if (Object.keys(shownTables).length > 0) promises.set(name, promise);
  return [...promises].map(([name, promise]) => {
    const isOwned = topology.realms && all.some((each) => each.name === name && (each.slots?.owned.length ?? 0) > 0);
    return {
      name,
      promise,
      isOwn: own.some((feature) => feature.name === name),
      ...(isOwned && { hasOwnedRows: true }),
    };
  });
}

function callsOf(topology: Topology, { all, own }: WorldFeatures): readonly CallFacts[] {
  const isOwn = ({ feature }: GroupCall): boolean => own.some(({ name }) => name === feature.name);
  const calls = playerCallsOf(topology, all);
  return [...calls.filter(isOwn), ...calls.filter((call) => !isOwn(call))].map((call) => {
    const {
      name,
      mode: kind,
      feature: { promise },
      args,
      isSurveyed = false,
    } = call;
    const isRegional = promise === 'regional';
    const form = formOf(args);
    const places = isSurveyed && form.kind === 'object' ? placesFor(form) : {};
    const said = form.kind === 'object' ? { ...form, fields: { ...form.fields, ...places } } : form;
    // The page fills in `at` with the place where the player stands.
    return { name, kind, promise, isRegional, args: said, isSurveyed: isPlace(places['at']), isOwn: isOwn(call) };
  });
}

function playerCallsOf(topology: Topology, features: readonly Feature[]): readonly GroupCall[] {
  return [...groupCalls(topology, features).values()].filter(
    ({ by, isRequest }) => by === 'player' && isRequest !== true,
  );
}

/**
 * What the players of each region can do at this moment: which features decide their calls, and which have to wait. Players come
 * through a gateway, so that node's own links count.
 * 1. `linearizable`: the gateway reaches who leads the feature's group, and that one a majority of its members.
 * 2. `regional`: it reaches the region's primary, which is sure to be the only one and reaches a majority of the copies.
 * 3. `ephemeral`: it reaches the node that holds the region's space.
 * 4. `convergent`, `tunable`: its own copy answers.
 * A feature also waits if a zone that runs it fails the second or third test.
 */
export function standingsOf(
  topology: Topology,
  features: readonly FeatureFacts[],
  sample: Pick<Sample, 'statuses'>,
): readonly RegionStanding[] {
  const reach = reachIn(topology, sample);
  const groups = topology.groups.map((plan) => {
    const leader = leaderStatus(sample, plan.name)?.node;
    return { plan, leader: leader !== undefined && reach.most(leader, plan.members) ? leader : undefined };
  });
  const living = namedRegions(topology).filter(({ number }) => realmOfLog(topology, number)?.state !== 'merged');
  return living.map((region) => {
    const gateway = gatewayOf(topology, region, sample);
    if (gateway === undefined) return { region: region.name, gateway, waiting: features.map(({ name }) => name) };
    const shard = realmOfLog(topology, region.number)?.shard;
    const home = groups.find(({ plan }) => plan.number === shard);
    const zones = zonesOf(topology, region.number).filter(({ isSpare }) => isSpare !== true);
    const isServed = (log: RegionPlan, promise: FeatureFacts['promise']): boolean => {
      const primary = primaryOf(topology, log, gateway);
      if (primary === undefined || !reach.one(gateway.name, primary)) return false;
      const status = sample.statuses.get(primary);
      if (promise === 'ephemeral') return status?.spaces.some((space) => space.region === log.name) === true;
      const copy = status?.copies.find((each) => each.region === log.name);
      return copy?.isServing === true && reach.most(primary, log.copies);
    };
    const answersIn = (feature: FeatureFacts): boolean => {
      const { name, promise } = feature;
      if (promise === 'convergent' || promise === 'tunable') return gateway.store !== undefined;
      if (promise === 'linearizable') {
        const isAtHome = home !== undefined && (feature.hasOwnedRows ?? home.plan.features.includes(name));
        const leader = (isAtHome ? home : groups.find(({ plan }) => plan.features.includes(name)))?.leader;
        return leader !== undefined && reach.one(gateway.name, leader);
      }
      const logs = [region, ...zones.filter((zone) => promise === 'ephemeral' || zone.features.includes(name))];
      return logs.every((log) => isServed(log, promise));
    };
    const waiting = features.filter((feature) => !answersIn(feature)).map(({ name }) => name);
    return { region: region.name, gateway: gateway.name, waiting };
  });
}

interface Reach {
  one(from: string, to: string): boolean;
  /** Whether it reaches most of these nodes, itself among them. */
  most(from: string, nodes: readonly NodeId[]): boolean;
}

function reachIn(topology: Topology, { statuses }: Pick<Sample, 'statuses'>): Reach {
  const one: Reach['one'] = (from, to) => {
    const id = topology.nodes.find(({ name }) => name === to)?.id;
    const status = statuses.get(from);
    if (from === to || id === undefined || status === undefined) return from === to;
    if (status.peersDown === undefined) return status.peersConnected.includes(id);
    return statuses.has(to) && !status.peersDown.includes(id);
  };
  const most: Reach['most'] = (from, nodes) =>
    2 * nodes.filter((id) => one(from, nodeName(topology, id))).length > nodes.length;
  return { one, most };
}

/** The first of the region's nodes that answers, as its players' clients try them; else any gateway of its realm. */
function gatewayOf(
  topology: Topology,
  { number, copies }: RegionPlan,
  { statuses }: Pick<Sample, 'statuses'>,
): NodeStatus | undefined {
  const gateways = nodesOfRealm(topology, realmOfLog(topology, number)).filter(({ kind }) => kind === 'region');
  const nearest = copies.flatMap((id) => gateways.find((node) => node.id === id) ?? []);
  return [...nearest, ...gateways].map(({ name }) => statuses.get(name)).find((status) => status !== undefined);
}

/** As that node knows it; before any node does, it is the first copy. */
function primaryOf(topology: Topology, { number, copies }: RegionPlan, { placement }: NodeStatus): string | undefined {
  const placed = placement?.regions.find((region) => region.number === number);
  const primary = placed?.primary ?? copies[0];
  return primary === undefined ? undefined : nodeName(topology, primary);
}

/** What is being worked on across a world's logs and copies, in numbers: each comes to 0 by itself in a sound world. */
export function underWay(statuses: ReadonlyMap<string, NodeStatus>, audits: readonly GroupAudit[]): PendingWork {
  const all = [...statuses.values()];
  const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);
  const logs = all.flatMap(({ groups, copies }) => [...groups, ...copies]);
  const stores = all.flatMap(({ store }) => store ?? []);
  const sagas = sagasIn(audits).map(({ state }) => state);
  return {
    calls: sum([...logs, ...stores].map(({ waiting }) => waiting)),
    changes: sum(stores.flatMap(({ copies }) => copies.map(({ behind }) => behind))),
    errands: Math.max(0, ...stores.map(({ errands = 0 }) => errands)),
    sagas: {
      running: sagas.filter((state) => state === 'running').length,
      undoing: sagas.filter((state) => state === 'undoing').length,
      stuck: sagas.filter((state) => state === 'stuck').length,
    },
  };
}
