// Plans the changes that the operator of `fault chaos --grow` makes.
//
// `run.ts` draws the plan before the players come, because their histories depend on it. The seed orders the tasks.
// Each step chooses its nodes when its turn comes, because earlier steps and replacements change them.
import { invariant } from '../base/errors.ts';
import type { NodeId } from '../base/id.ts';
import { Random } from '../base/random.ts';
import type { AddNodes } from '../services/changes/added-nodes.ts';
import type { TopologyChange } from '../services/changes/changes.ts';
import { confirmedOf, type LogPlan } from '../services/changes/unfinished-changes.ts';
import { atlasOf } from '../world/maps/maps-change.ts';
import { isZone } from '../services/topology/growth.ts';
import { mapsRegionOf } from '../services/topology/maps-region.ts';
import { shardsOf, withShardAdded, withShards } from '../services/topology/shards.ts';
import { nodeName, type RegionPlan, type Topology } from '../services/topology/topology.ts';
import type { Place } from '../wire/calls/calls.ts';
import { placeInside, tracksPlayers } from '../world/test-players/standing-players.ts';
import type { Feature } from '../world/core/feature.ts';
import { shardsForbidden } from '../world/findings/findings.ts';
import { zonedFeatures } from '../world/zones/zoned-features.ts';
import { homesIn } from './residents.ts';
import { shuffled } from './schedule.ts';
import { canHoldGroups } from '../wire/topology/node-kinds.ts';
import { listFaults } from '../services/topology/list-faults.ts';

const SITE = 'north';
const ZONE_METRES = 10_000;
/** All kinds of players register at once, so this range has some of each kind. */
const MOVED_PLAYERS = { from: 1, upTo: 14 } as const;

export interface MovePlayers {
  readonly kind: 'move';
  readonly from: number;
  readonly upTo: number;
  readonly shard: string;
}

export interface GrowthStep {
  /** The operator's command, in short. */
  readonly words: string;
  readonly change: TopologyChange | MovePlayers;
  /** Selects the nodes that carry the change out. The drill may kill one of them meanwhile. */
  readonly workers: readonly string[];
}

type NextStep = (now: Topology) => GrowthStep;

export interface GrowthPlan {
  readonly steps: readonly NextStep[];
  readonly addsShard: boolean;
  /** The region that gets a zone, and the features that run in both. */
  readonly split: { readonly region: string; readonly features: readonly string[] } | undefined;
  /** Lists the changes that this world's rules don't allow, each with its reason. */
  readonly leftOut: readonly string[];
}

/** `versions` has all features of each version of the world's code, the first one first. */
export function planGrowth(topology: Topology, versions: readonly (readonly Feature[])[], seed: number): GrowthPlan {
  const random = new Random(seed).split('growth');
  const [features = []] = versions;
  const region = mapsRegionOf({ topology, features }) ?? oneOf(topology.regions, random);
  const zonings = versions.map((each) =>
    zonedFeatures(
      each,
      each.flatMap(({ name, promise }) => (promise === 'regional' ? name : [])),
    ),
  );
  const [noZone] = zonings.flatMap(({ faults }) => faults);
  const grown = shardsForbidden(versions.flat()) ?? withShardAdded(topology, { count: shardsOf(topology).length + 1 });
  const noShard = typeof grown === 'string' ? grown : listFaults(grown, versions.flat())[0];
  const tasks = [
    exchange('global', (now) => oneOf(now.groups, random), random),
    exchange('region', (now) => now.regions.find(({ name }) => name === region.name) ?? region, random),
    [add('new-gateway', 'gateway'), () => drain('new-gateway')],
    [(now: Topology) => addSite(now, region)],
    typeof grown === 'string' || noShard !== undefined ? [] : addShard(shardsOf(grown).map(({ name }) => name)),
    noZone === undefined ? splitAndMerge(region, features) : [],
  ];
  const zoned = zonings.flatMap((each) => each.zoned.map(({ name }) => name));
  return {
    steps: shuffled(tasks, random).flat(),
    addsShard: noShard === undefined,
    split: noZone === undefined ? { region: region.name, features: zoned } : undefined,
    leftOut: [
      ...(noShard === undefined ? [] : [`a new shard, because \`shard add\` refuses it: ${noShard}`]),
      ...(noZone === undefined ? [] : [`zones, because ${noZone}`]),
    ],
  };
}

/** Returns the topology with as many shards as it will have in the end. */
export function withPlannedShard(topology: Topology, plan: GrowthPlan | undefined): Topology {
  return plan?.addsShard === true ? withShards(topology, shardsOf(topology).length + 1) : topology;
}

/** Adds a node, gives it a member's place in a log, and then drains that member. */
function exchange(role: 'global' | 'region', logIn: (now: Topology) => LogPlan, random: Random): readonly NextStep[] {
  const added = `new-${role}`;
  let leaving = '';
  const setMembers: NextStep = (now) => {
    const log = logIn(now);
    const members = confirmedOf(log).map((id) => nodeName(now, id));
    leaving = oneOf(members, random);
    const nodes = members.map((name) => (name === leaving ? added : name));
    return {
      words: `members ${log.name} ${nodes.join()}`,
      change: { kind: 'set-members', log: log.name, nodes },
      workers: [added, leaving, `${role === 'global' ? 'leader' : 'primary'}:${log.name}`],
    };
  };
  return [add(added, role), setMembers, () => drain(leaving)];
}

function add(name: string, role: AddNodes['role']): NextStep {
  return ({ groups }) => {
    const site = groups.some((group) => group.site === SITE) ? SITE : null;
    const defaults = { host: null, httpPort: null, peerPort: null, url: null, playersMax: null, joins: [] };
    return {
      words: `node add ${name} --kind ${role}`,
      change: { kind: 'add-nodes', nodes: [name], role, site, ...defaults },
      workers: [name],
    };
  };
}

function drain(name: string): GrowthStep {
  return { words: `node drain ${name}`, change: { kind: 'drain-nodes', nodes: [name] }, workers: [name] };
}

/** The site gets the region with its zones. Most other regions stay outside, so both kinds of placement run. */
function addSite(now: Topology, region: RegionPlan): GrowthStep {
  const logs = now.regions.filter(({ number, zoneOf }) => (zoneOf ?? number) === region.number);
  const holds = (id: NodeId): boolean => logs.some(({ copies }) => copies.includes(id));
  const nodes = now.nodes.filter((node) => canHoldGroups(node) || holds(node.id)).map(({ name }) => name);
  return {
    words: `site add ${SITE} ${nodes.join()}`,
    change: { kind: 'add-site', name: SITE, nodes },
    workers: [`leader:site-${SITE}`, `primary:${region.name}`],
  };
}

/** The last of `shards` is the new one. A rule that lacks `spends` fails there, as it does with `--shards`. */
function addShard(shards: readonly string[]): readonly NextStep[] {
  const [hub, shard = ''] = [shards[0], shards.at(-1)];
  const workers = [`leader:${hub}`, `leader:${shard}`];
  const { from, upTo } = MOVED_PLAYERS;
  return [
    () => ({
      words: `shard add ${shard}`,
      change: { kind: 'add-shard', shard, nodes: null, acceptsMissingSpends: true },
      workers,
    }),
    () => ({ words: `move ${from}-${upTo} ${shard}`, change: { kind: 'move', from, upTo, shard }, workers }),
  ];
}

/** Each split moves a place with players. The second one stays, so later changes meet a zone. */
function splitAndMerge(region: RegionPlan, features: readonly Feature[]): readonly NextStep[] {
  const [from, on] = [region.name, 'new-zone'];
  const workers = [`primary:${from}`, on];
  const map = atlasOf(features)?.start ?? null;
  const edge = homesIn(region).find(({ lon }) => lon === region.westLon) ?? placeInside(region);
  const split = (place: Place, nonce: number): GrowthStep => {
    const around = map === null ? { ...place, metres: ZONE_METRES } : null;
    return { words: `zone split ${from}`, change: { kind: 'split-zone', from, on, around, map, nonce }, workers };
  };
  const merge: NextStep = ({ regions }) => {
    const zone = regions.find(isZone)?.name ?? '';
    return { words: `zone merge ${zone}`, change: { kind: 'merge-zone', zone }, workers };
  };
  const busy = tracksPlayers(features) ? placeInside(region) : edge;
  return [add(on, 'region'), () => split(busy, 1), merge, () => split(edge, 2)];
}

function oneOf<Item>(items: readonly Item[], random: Random): Item {
  const item = random.pick(items);
  invariant(item !== undefined, 'a new world has groups and regions, each with members');
  return item;
}
