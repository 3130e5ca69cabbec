// Makes the topology of a real world's simulated copy. It keeps the world's shards, sites and zones.
//
// `copied-world.ts` calls it. The copy's logs begin on empty disks, so changes of members are left out. So are the
// nodes and members that would only cost time.
import type { LogPlan } from '../services/changes/unfinished-changes.ts';
import { holdersOf } from '../services/topology/growth.ts';
import { MOVES_MAX } from '../services/topology/growth-fields.ts';
import { storeCopies } from '../services/topology/store-plan.ts';
import type { RegionPlan, Topology } from '../services/topology/topology.ts';
import type { FeatureVersions } from '../world/core/feature-versions.ts';
import { ownerOf } from '../services/topology/log-places.ts';

const MEMBERS = 3;
/** The copied log has the real topology. The simulated nodes write theirs over it, because that has a later revision. */
const REVISIONS_AHEAD = 1_000_000;
/** A zone that begins empty gets this many of its tiles, the largest first. Each move takes time. */
const REFILLED_TILES_MAX = 32;

/** All realms run the same rules, and one process can't simulate hundreds. */
const REALMS_COPIED_MAX = 3;

export interface LogStart {
  readonly featureVersions: FeatureVersions;
  /** Whether the log begins with its real state, and not only with some rows. */
  readonly isWhole: boolean;
}

/** Leaves out the logs of all but the first open realms. Returns the topology itself if it has only a few realms. */
export function withFirstRealmsOnly(real: Topology): Topology {
  const { realms: all = [], tiles = [], moves = [] } = real;
  if (all.length <= REALMS_COPIED_MAX) return real;
  const realms = all.filter(({ state }) => state === 'open').slice(0, REALMS_COPIED_MAX);
  const isKept = (log: Pick<LogPlan, 'number' | 'site'>): boolean =>
    realms.some((realm) => realm === ownerOf(real, log));
  return {
    ...real,
    realms,
    groups: real.groups.filter(isKept),
    regions: real.regions.filter(isKept),
    tiles: tiles.filter(({ region }) => isKept({ number: region })),
    moves: moves.filter(({ region }) => isKept({ number: region })),
  };
}

/** `logs` has the copied logs by number. A region and its zones are all whole, or none of them is. */
export function copiedTopology(real: Topology, logs: ReadonlyMap<number, LogStart>): Topology {
  const begun = <Plan extends LogPlan>(plan: Plan): Plan => {
    const began = logs.get(plan.number)?.featureVersions;
    // A log that isn't copied begins with today's code, because the simulator lacks the code that it began with.
    return { ...omitted(plan, ['began', 'wanted', 'admitted']), ...(began && { began }) } as Plan;
  };
  const groups = real.groups.map((group) =>
    begun({ ...omitted(group, ['log', 'founders']), members: group.members.slice(0, MEMBERS) }),
  );
  const regions = real.regions.map(begun);
  const holders = new Set([...[...groups, ...regions].flatMap(holdersOf), ...storeCopies(real)]);
  const nodes = real.nodes
    .filter(({ id }) => holders.has(id))
    .map((node) => omitted(node, ['isDraining', 'handsOver', 'losesCertificate', 'endsKeys', 'replaces']));
  const revision = (real.revision ?? 0) + REVISIONS_AHEAD;
  const topology = { ...omitted(real, ['engines', 'storeWanted', 'storeChange']), revision, nodes, groups, regions };
  return withZonesRefilled(topology, (region) => logs.get(region)?.isWhole === true);
}

/** The zones of a region that isn't whole begin empty. The simulated nodes then move tiles into them, with their rows. */
function withZonesRefilled(topology: Topology, isWhole: (region: number) => boolean): Topology {
  const { regions, tiles = [], moves = [] } = topology;
  const empty = regions.filter(({ zoneOf }) => zoneOf !== undefined && !isWhole(zoneOf));
  if (empty.length === 0) return topology;
  const refills = empty.flatMap(({ number: to, isMerging }) =>
    tiles
      .filter(({ log }) => log === to && isMerging !== true)
      .toSorted((one, other) => other.shift - one.shift)
      .slice(0, REFILLED_TILES_MAX)
      .map(({ region, shift, x, y }) => ({ region, shift, x, y, to })),
  );
  const planned = [...moves.filter(({ region }) => isWhole(region)), ...refills].slice(0, MOVES_MAX);
  const emptied = (zone: RegionPlan): RegionPlan => ({
    ...omitted(zone, ['takes', 'isMerging']),
    ...(planned.every(({ to }) => to !== zone.number) && { isSpare: true }),
  });
  return {
    ...topology,
    regions: regions.map((plan) => (empty.includes(plan) ? emptied(plan) : plan)),
    tiles: tiles.filter(({ region }) => isWhole(region)),
    moves: planned,
  };
}

function omitted<Plan extends object, Key extends keyof Plan>(plan: Plan, keys: readonly Key[]): Omit<Plan, Key> {
  return Object.fromEntries(Object.entries(plan).filter(([key]) => !keys.includes(key as Key))) as Omit<Plan, Key>;
}
