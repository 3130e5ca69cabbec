// Answers questions about a topology that grows: which nodes hold a log, which logs are zones, and which numbers are free.
import { type NodeId, nodeId } from '../../base/id.ts';
import { TileOwners } from '../../base/zone-tiles.ts';
import type { GroupPlan, RegionPlan, Topology } from './topology.ts';
import { RESERVED_LOG_NUMBERS } from '../../wire/topology/topology-calls.ts';

const LOG_NAME_MAX = 32;

const POLLERS_MAX = 64;

/** Whether anything has changed the topology since its first revision. Until then, no node or copy can have left. */
export function wasChanged({ revision = 0 }: Pick<Topology, 'revision'>): boolean {
  return revision > 1;
}

/** Stretches the period of a poll that every node makes, so that its log gets no more of them than from 64 nodes. */
export function spreadPollMs(everyMs: number, { nodes }: Pick<Topology, 'nodes'>): number {
  return everyMs * Math.ceil(nodes.length / POLLERS_MAX);
}

/** Returns the nodes that run a log now: its members or copies, and those that it's changing to. */
export function holdersOf(plan: GroupPlan | RegionPlan): readonly NodeId[] {
  const now = 'members' in plan ? plan.members : plan.copies;
  const { admitted } = plan;
  if (plan.wanted === undefined && admitted === undefined) return now;
  return [...new Set([...now, ...(plan.wanted ?? []), ...(admitted ?? [])])];
}

export function isZone({ zoneOf }: Pick<RegionPlan, 'zoneOf'>): boolean {
  return zoneOf !== undefined;
}

/** Returns the name of a new zone. It ends in the log's number, so no later zone meets the files of this one. */
export function zoneName(region: string, number: number): string {
  const end = `-${number}`;
  return region.slice(0, LOG_NAME_MAX - end.length) + end;
}

/** The topology forgets a merged zone, so only the name shows what that log was. */
export function isRegionOrZone(log: string, { groups, regions }: Pick<Topology, 'groups' | 'regions'>): boolean {
  if (groups.some(({ name }) => name === log)) return false;
  const number = Number(log.split('-').at(-1));
  return regions.some(({ name }) => log === name || log === zoneName(name, number));
}

/** Returns the regions that players know by name. `topology.regions` also lists their zones, after them. */
export function namedRegions({ regions }: Pick<Topology, 'regions'>): readonly RegionPlan[] {
  return regions.filter((plan) => !isZone(plan));
}

export function zonesOf({ regions }: Pick<Topology, 'regions'>, region: number): readonly RegionPlan[] {
  return regions.filter(({ zoneOf }) => zoneOf === region);
}

/** Returns the owners of a region's tiles, as far as the topology knows them. */
export function tileOwnersOf({ tiles = [] }: Pick<Topology, 'tiles'>, region: number): TileOwners {
  return new TileOwners(
    region,
    tiles.filter((tile) => tile.region === region),
  );
}

/** Returns the highest node ID and log number that the world ever had. */
export function highestOf(topology: Topology): NonNullable<Topology['highest']> {
  const { nodes, groups, regions, retired = [], highest = { node: 0, log: 0 } } = topology;
  return {
    node: Math.max(highest.node, ...retired, ...nodes.map(({ id }) => id)),
    log: Math.max(highest.log, ...[...groups, ...regions].map(({ number }) => number)),
  };
}

export function nextNodeId(topology: Topology): NodeId {
  return nodeId(highestOf(topology).node + 1);
}

export function nextLogNumber(topology: Topology): number {
  let number = highestOf(topology).log + 1;
  while (RESERVED_LOG_NUMBERS.includes(number)) number += 1;
  return number;
}

/** A list of regions never changes, so its index is made once. */
const REGIONS_BY_NUMBER = new WeakMap<Topology['regions'], ReadonlyMap<number, RegionPlan>>();

/** Finds a region or a zone without walking thousands of them. */
export function findRegion({ regions }: Pick<Topology, 'regions'>, number: number): RegionPlan | undefined {
  const byNumber = REGIONS_BY_NUMBER.get(regions) ?? new Map(regions.map((plan) => [plan.number, plan]));
  REGIONS_BY_NUMBER.set(regions, byNumber);
  return byNumber.get(number);
}
