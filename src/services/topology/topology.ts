// The world's machines as data: which processes there are, which groups and regions they hold.
//
// `npm start` runs `seedTopology` on one machine; every node is given the same file. A topology whose
// promises can't be kept is refused at start with a sentence that says what to change
// (`topology-rules.ts`).
import { invariant } from '../../base/errors.ts';
import { type NodeId, nodeId } from '../../base/id.ts';
import { stated } from '../../base/json-text.ts';
import { COPY_DEFAULTS } from '../../protocols/primary/state.ts';
import type { Foundation } from '../../wire/placement.ts';
import { integer, list, nullable, object, oneOf, type Schema, text } from '../../wire/schema.ts';
import { type FeatureVersions, featureVersions } from '../../world/feature-versions.ts';
import { type Engines, engines } from './engines.ts';
import { type Rewind, rewind } from './rewind.ts';
import { SIGHT_METRES_MAX, SIGHT_METRES_MIN } from '../../world/space/cells.ts';
import { DEFAULT_SIGHT_METRES, DEFAULT_TICK_MS } from '../../world/space/region.ts';

const DEGREE = 10_000_000;
const HALF_GLOBE: number = 180 * DEGREE;
/** Of nodes, groups, regions and of each list in them. */
const NODES_MAX = 64;
const RETIRED_MAX = 10_000;
/** Shorter ticks than 50 a second, or longer ones than a second, serve nobody. */
const TICK_MS_MIN = 20;
const TICK_MS_MAX = 1_000;
/** Longer than what fails usually needs to come back and stay. */
export const DEFAULT_HOME_AFTER_MS = 60_000;
const HOME_AFTER_MS_MIN = 1_000;
const HOME_AFTER_MS_MAX = 86_400_000;
/** One entry is always under way to a copy; so many behind, nobody would call it a copy. */
const LAG_ENTRIES_MIN = 2;
const LAG_ENTRIES_MAX = 1_000_000;
/** Clocks that run apart by more have no business in a group, and leave nothing of a lease. */
const LEASE_DRIFT_PER_MILLE_MAX = 300;
/** Every read asks the leader, and the leader a majority. */
const READ_DEFAULTS = { reads: 'leader', leaseDriftPerMille: 0 } as const;
const TUNABLE = {
  homeAfterMs: DEFAULT_HOME_AFTER_MS,
  lagEntriesMax: COPY_DEFAULTS.lagEntriesMax,
} as const;
/** Below all ports of the default world. */
export const OPERATOR_PORT = 7_399;
const LOG_DEFAULTS = { began: [] } as const;
const SPACE_DEFAULTS = { tickMs: DEFAULT_TICK_MS, sightMetres: DEFAULT_SIGHT_METRES };

/** A node as the topology describes it. */
export interface NodePlan {
  readonly id: NodeId;
  readonly name: string;
  readonly kind: 'global' | 'region';
  readonly host: string;
  /** Links between nodes. */
  readonly peerPort: number;
  /** Players (`/v1/ws`) and operators (`/healthz`, `/readyz`, `/v1/status`, `/metrics`). */
  readonly httpPort: number;
}

/** A replicated group: at least three members on different nodes, and the features it holds. */
export interface GroupPlan {
  /** On the wire and in the journal; never reused for another group. */
  readonly number: number;
  readonly name: string;
  readonly members: readonly NodeId[];
  /** Who the members were when the group was founded: never changed. Absent: the members. */
  readonly founders?: readonly NodeId[];
  /** In order of need: a feature comes after those it works on. */
  readonly features: readonly string[];
  /** The features and rules that its log began with, once they have changed. Absent: those of today. */
  readonly began?: FeatureVersions;
  /**
   * Who answers queries: the leader, or any member after it has asked the leader how far it must be;
   * linearizable both. The leader by default.
   */
  readonly reads?: 'leader' | 'any';
  /**
   * The leader reads by a lease where the clocks of two members run apart by no more than so many
   * thousandths; 0, the default, for no lease.
   */
  readonly leaseDriftPerMille?: number;
  /** Who keeps the log: the members themselves unless it says otherwise, or the engine of the door `log`. */
  readonly log?: 'embedded' | 'etcd';
}

/** From the western meridian (included) eastward to the eastern one (excluded), pole to pole. */
export interface RegionPlan {
  /** On the wire and in journals, among the numbers of groups; never reused for another region. */
  readonly number: number;
  readonly name: string;
  /** Units of 1e-7 degree. West may be greater than east: the region then crosses the antimeridian. */
  readonly westLon: number;
  readonly eastLon: number;
  /** Region nodes that hold a copy of its state. The first one is its primary when the world begins. */
  readonly copies: readonly NodeId[];
  /** Regional features, in order of need: the same ones in every region. */
  readonly features: readonly string[];
  /** As of a group. */
  readonly began?: FeatureVersions;
  /** How often a player gets updates of the others in sight, in ms; 100 by default. */
  readonly tickMs?: number;
  /** How far players see at least; 200 by default. */
  readonly sightMetres?: number;
  /** Where players can appear and own land: on the Earth's land, or everywhere, as on a map of the game's own. */
  readonly ground?: 'land' | 'everywhere';
}

/** All nodes, groups and regions of a world. */
export interface Topology {
  readonly world: string;
  readonly nodes: readonly NodePlan[];
  readonly groups: readonly GroupPlan[];
  readonly regions: readonly RegionPlan[];
  /** So long all must have been well before a region goes back to its first copy; 60,000 by default. */
  readonly homeAfterMs?: number;
  /** A copy that trails its region's primary by so many entries is unhealthy; 100 by default. */
  readonly lagEntriesMax?: number;
  /** Ids of nodes that were replaced: never used again. */
  readonly retired?: readonly NodeId[];
  /** Ids of members that the world goes on without, by `promote --accept-loss`. Nobody hears them any more. */
  readonly lost?: readonly NodeId[];
  /** When the world last began from a backup or accepted a loss. Earlier releases can't read a topology with it. */
  readonly rewind?: Rewind;
  readonly engines?: Engines;
  /** Where the supervisor of each machine hears the others, if there are several machines; 7399 by default. */
  readonly operatorPort?: number;
}

export interface SeedOptions {
  readonly world: string;
  /** Node `n` serves players and operators at `basePort + n`, other nodes at `basePort + 50 + n`. */
  readonly basePort?: number;
  readonly host?: string;
}

/**
 * The default world: five global nodes with four groups, four region nodes around the globe, each with
 * its own region's first copy and copies of two neighbours'.
 *
 * The meridians keep continents whole where they can: 90°W parts North America, 30°W runs down the
 * Atlantic, 60°E leaves Europe, Africa and Arabia to `eu` and everything from the Urals on to `asia`.
 */
export function seedTopology(options: SeedOptions): Topology {
  const { world, basePort = 7400, host = '127.0.0.1' } = options;
  const plan = (id: number, name: string, kind: NodePlan['kind']): NodePlan => ({
    id: nodeId(id),
    name,
    kind,
    host,
    peerPort: basePort + 50 + id,
    httpPort: basePort + id,
  });
  const group = (number: number, name: string, members: readonly number[], features: readonly string[]): GroupPlan => {
    const founders = members.map(nodeId);
    return { number, name, members: founders, founders, features, ...READ_DEFAULTS };
  };
  const region = (
    number: number,
    name: string,
    copies: readonly number[],
    [west, east]: readonly [number, number],
  ): RegionPlan => ({
    number,
    name,
    westLon: west * DEGREE,
    eastLon: east * DEGREE,
    copies: copies.map(nodeId),
    features: ['chat', 'crafting'],
    ...SPACE_DEFAULTS,
  });
  return {
    world,
    nodes: [
      ...[1, 2, 3, 4, 5].map((id) => plan(id, `global-${id}`, 'global')),
      plan(6, 'na-east', 'region'),
      plan(7, 'na-west', 'region'),
      plan(8, 'eu', 'region'),
      plan(9, 'asia', 'region'),
    ],
    groups: [
      group(1, 'auth', [1, 2, 3], ['accounts']),
      group(2, 'economy', [1, 2, 3, 4, 5], ['holdings', 'trade']),
      group(3, 'guild', [3, 4, 5], ['names']),
      group(4, 'world', [1, 2, 3, 4, 5], ['placement']),
    ],
    regions: [
      region(101, 'na-west', [7, 6, 9], [-180, -90]),
      region(102, 'na-east', [6, 8, 7], [-90, -30]),
      region(103, 'eu', [8, 9, 6], [-30, 60]),
      region(104, 'asia', [9, 7, 8], [60, 180]),
    ],
    ...TUNABLE,
    retired: [],
  };
}

const name = text(1, 32);
const node = integer(1, 65_535) as Schema<NodeId>;
const port = integer(0, 1_000_000);
const kind: Schema<NodePlan['kind']> = oneOf(['global', 'region']);
const reads: Schema<NonNullable<GroupPlan['reads']>> = oneOf(['leader', 'any']);
const keptBy: Schema<NonNullable<GroupPlan['log']>> = oneOf(['embedded', 'etcd']);
const ground: Schema<NonNullable<RegionPlan['ground']>> = oneOf(['land', 'everywhere']);
const meridian = integer(-HALF_GLOBE, HALF_GLOBE);
const topology: Schema<Omit<Topology, 'rewind'> & { readonly rewind: Rewind | null }> = object({
  world: name,
  nodes: list(
    object({
      id: node,
      name,
      kind,
      host: text(1, 255),
      peerPort: port,
      httpPort: port,
    }),
    NODES_MAX,
  ),
  groups: list(
    object({
      number: integer(1, 1_000),
      name,
      members: list(node, NODES_MAX),
      founders: list(node, NODES_MAX),
      features: list(text(1, 32), NODES_MAX),
      began: featureVersions,
      reads,
      leaseDriftPerMille: integer(0, LEASE_DRIFT_PER_MILLE_MAX),
      log: keptBy,
    }),
    NODES_MAX,
  ),
  regions: list(
    object({
      number: integer(1, 1_000),
      name,
      westLon: meridian,
      eastLon: meridian,
      copies: list(node, NODES_MAX),
      features: list(text(1, 32), NODES_MAX),
      began: featureVersions,
      tickMs: integer(TICK_MS_MIN, TICK_MS_MAX),
      sightMetres: integer(SIGHT_METRES_MIN, SIGHT_METRES_MAX),
      ground,
    }),
    NODES_MAX,
  ),
  homeAfterMs: integer(HOME_AFTER_MS_MIN, HOME_AFTER_MS_MAX),
  lagEntriesMax: integer(LAG_ENTRIES_MIN, LAG_ENTRIES_MAX),
  retired: list(node, RETIRED_MAX),
  lost: list(node, RETIRED_MAX),
  rewind: nullable(rewind),
  engines,
  operatorPort: port,
});

/** A topology out of JSON from outside; throws `InvalidInputError` that names the wrong field. */
export function parseTopology(input: unknown): Topology {
  const {
    engines: named,
    operatorPort,
    lost = [],
    rewind: last,
    ...parsed
  } = topology.parse(filled(input), 'topology');
  const used = named !== undefined && Object.keys(named).length > 0 ? { engines: named } : {};
  const heard = operatorPort === undefined || operatorPort === OPERATOR_PORT ? {} : { operatorPort };
  const plans = {
    groups: parsed.groups.map(unmoved).map(unchanged),
    regions: parsed.regions.map(onLand).map(unchanged),
  };
  const past = { ...(lost.length === 0 ? {} : { lost }), ...(last === null ? {} : { rewind: last }) };
  return { ...parsed, ...plans, ...used, ...heard, ...past };
}

/** What never changed is not mentioned: an older release then reads the topology too. */
function unchanged<Plan extends { readonly began?: FeatureVersions }>(plan: Plan): Plan {
  if (plan.began?.length !== 0) return plan;
  const { began: _, ...rest } = plan;
  return rest as Plan;
}

function onLand(region: RegionPlan): RegionPlan {
  const { ground: _, ...rest } = region;
  return region.ground === 'land' ? rest : region;
}

function unmoved(group: GroupPlan): GroupPlan {
  const { log, ...rest } = group;
  return log === 'embedded' ? rest : group;
}

/** Fills in the defaults. `failbackAfterMs` is another name of `homeAfterMs`. */
function filled(input: unknown): unknown {
  if (typeof input !== 'object' || input === null) return input;
  const { failbackAfterMs, ...rest } = stated({ ...input });
  const said = failbackAfterMs === undefined ? rest : { homeAfterMs: failbackAfterMs, ...rest };
  const groups = each(said['groups'], groupDefaults);
  const regions = each(said['regions'], () => ({ ...LOG_DEFAULTS, ...SPACE_DEFAULTS, ground: 'land' }));
  return { ...TUNABLE, retired: [], lost: [], operatorPort: OPERATOR_PORT, ...said, groups, regions };
}

/** Each object of a list on top of its defaults; everything else as it is, to be refused by its name. */
function each(list: unknown, defaultsOf: (item: object) => object): unknown {
  if (!Array.isArray(list)) return list;
  return list.map((item: unknown) =>
    typeof item === 'object' && item !== null ? { ...defaultsOf(item), ...stated({ ...item }) } : item,
  );
}

function groupDefaults(group: object): object {
  const founders = 'members' in group ? { founders: group.members } : {};
  return { ...founders, ...LOG_DEFAULTS, ...READ_DEFAULTS, log: 'embedded' };
}

/** The names of the features that each log has, by its number. */
export type LogFeatures = ReadonlyMap<number, readonly string[]>;

export function logFeaturesOf({ groups, regions }: Pick<Topology, 'groups' | 'regions'>): LogFeatures {
  return new Map([...groups, ...regions].map(({ number, features }) => [number, features]));
}

export function withLogFeatures(topology: Topology, logs: LogFeatures): Topology {
  const now = <Plan extends GroupPlan | RegionPlan>(plan: Plan): Plan => ({
    ...plan,
    features: logs.get(plan.number) ?? plan.features,
  });
  return { ...topology, groups: topology.groups.map(now), regions: topology.regions.map(now) };
}

/** The groups whose queries any member answers, by number. */
export function readAnywhere({ groups }: Topology): ReadonlySet<number> {
  return new Set(groups.filter(({ reads }) => reads === 'any').map(({ number }) => number));
}

/** Who holds players and copies of regions, and ought to beat. */
export function regionNodesOf({ nodes }: Topology): readonly NodeId[] {
  return nodes.filter(({ kind }) => kind === 'region').map(({ id }) => id);
}

/** How many nodes were given up or replaced so far: of two topologies of one world, the later one has the higher age. */
export function ageOf({ retired = [], lost = [] }: Pick<Topology, 'retired' | 'lost'>): number {
  return retired.length + lost.length;
}

/** The nodes that the world goes on without, and that are not replaced yet. */
export function lostIn({ nodes, lost = [] }: Pick<Topology, 'nodes' | 'lost'>): readonly NodePlan[] {
  return nodes.filter(({ id }) => lost.includes(id));
}

/** With only the members that the world counts on. A group that has none of them left is not there. */
export function withoutLost(topology: Topology): Topology {
  const { groups, lost = [] } = topology;
  const rest = groups.map((group) => ({ ...group, members: group.members.filter((node) => !lost.includes(node)) }));
  return { ...topology, groups: rest.filter(({ members }) => members.length > 0) };
}

/** What `placement` knows of a world: every global node that is not lost is a witness. */
export function foundationOf(topology: Topology): Foundation {
  const { lost = [], nodes } = topology;
  return {
    version: ageOf(topology),
    witnesses: nodes.filter(({ id, kind }) => kind === 'global' && !lost.includes(id)).map(({ id }) => id),
    regions: topology.regions.map(({ number, copies }) => ({ number, copies })),
  };
}

/** The plan of a node by its id. Throws `InvariantError` for an id outside a validated topology. */
export function nodePlan(of: Topology, id: NodeId): NodePlan {
  const found = of.nodes.find((plan) => plan.id === id);
  invariant(found !== undefined, `node ${id} is in the topology`);
  return found;
}
