// The shape of the planet's world: its nodes, where its logs lie, and which zone has which map.
//
// The central logs lie in the first site, each on its own nodes. Every site has relays, a region and a gateway.
// All maps lie in the first site's region, so that site runs all zones.
import { type NodeId, nodeId } from '../../src/base/id.ts';
import { isInside, tileAt, tileName, type ZoneTile } from '../../src/base/zone-tiles.ts';
import { worldFeatures } from '../../src/presets/registry.ts';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import { shardsOf } from '../../src/services/topology/homes.ts';
import { withShards } from '../../src/services/topology/shards.ts';
import { HALF_GLOBE, type NodePlan, seedTopology, type Topology } from '../../src/services/topology/topology.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { originOf, PLOT_COUNT, PLOT_SHIFT } from '../../src/world/terrain/plot-grid.ts';
import { PLAYERS_PER_TOWN } from '../whole-game/towns.ts';

/** Sites take turns among these data centres of `--wan`. */
const CENTRES = ['eu', 'asia', 'na-east', 'na-west'];
const DEGREE = HALF_GLOBE / 180;
/** Zones share the plots of instances in tiles of 64 plots. */
const SHARE_SHIFT = PLOT_SHIFT + 3;

/** `shards` includes the hub. */
export type Size = Readonly<Record<'players' | 'sites' | 'shards' | 'zones', number>>;

export interface Site {
  readonly name: string;
  readonly centre: string;
  readonly gateway: NodeId;
}

export interface Zone {
  readonly region: number;
  /** The first one is the primary. */
  readonly copies: readonly NodeId[];
  readonly tiles: readonly ZoneTile[];
}

export interface Shape {
  /** The world starts with this topology, and then splits off its zones. */
  readonly topology: Topology;
  readonly sites: readonly Site[];
  readonly zones: readonly Zone[];
  siteOf(node: NodeId): Site;
}

export function shapeOf(size: Size, game: readonly Feature[]): Shape {
  const nodes: NodePlan[] = [];
  const siteNumbers = new Map<NodeId, number>();
  const centreOf = (site: number): string => CENTRES[site % CENTRES.length] as string;
  const nameOf = (site: number): string => `${centreOf(site)}-${Math.floor(site / CENTRES.length) + 1}`;
  const add = (kind: NodePlan['kind'], site?: number, more: Partial<NodePlan> = {}): NodeId => {
    const id = nodeId(nodes.length + 1);
    const address = { host: `host-${id}`, peerPort: 7450, httpPort: 7400 };
    nodes.push({
      id,
      name: `node-${id}`,
      kind,
      ...address,
      ...(site !== undefined && { site: nameOf(site) }),
      ...more,
    });
    siteNumbers.set(id, site ?? 0);
    return id;
  };
  const three = (kind: NodePlan['kind'], site?: number): NodeId[] => [1, 2, 3].map(() => add(kind, site));
  const newMembers = (site?: number) => {
    const members = three('global', site);
    return { members, founders: members };
  };
  const numbers = Array.from({ length: size.sites }, (_, site) => site);
  // The first region reaches from 100°W to 21°E, which holds all maps.
  const border = (site: number): number => (site % size.sites === 0 ? -100 : 20 + site) * DEGREE;

  const seed = seedTopology({ world: 'planet' });
  const central = seed.groups.map((group) => ({ ...group, ...newMembers() }));
  const relays = numbers.map((site) => ({
    number: central.length + 1 + site,
    name: `site-${nameOf(site)}`,
    site: nameOf(site),
    features: ['placement'],
    ...newMembers(site),
  }));
  const [usual] = seed.regions as [Topology['regions'][number]];
  const regions = numbers.map((site) => ({
    ...usual,
    number: usual.number + site,
    name: nameOf(site),
    site: nameOf(site),
    copies: three('region', site),
    westLon: size.sites > 1 ? border(site) : -HALF_GLOBE,
    eastLon: size.sites > 1 ? border(site + 1) : HALF_GLOBE,
  }));
  const [{ number: region, copies }] = regions as [(typeof regions)[number]];
  const zones = Array.from({ length: size.zones }, (_, zone) => ({
    region,
    copies: [add('region', 0), ...copies.slice(1)],
    tiles: tilesOf(zone, size),
  }));
  const sites = numbers.map((site) => ({
    name: nameOf(site),
    centre: centreOf(site),
    gateway: add('region', site, { isGateway: true }),
  }));
  const unsharded = withAllFeatures({ ...seed, nodes, groups: [...central, ...relays], regions, store: copies }, game);
  const sharded = withShards(unsharded, size.shards, worldFeatures(game));
  const homes = shardsOf(sharded).slice(1);
  const groups = sharded.groups.map((group) =>
    homes.includes(group) ? { ...group, ...newMembers(homes.indexOf(group) % size.sites) } : group,
  );
  const siteOf = (node: NodeId): Site => sites[siteNumbers.get(node) ?? 0] as Site;
  return { topology: { ...sharded, nodes: [...nodes], groups }, sites, zones, siteOf };
}

/** Zones take all maps, so the region's log only carries players. A town and its meadow lie in different zones. */
function tilesOf(zone: number, { players, zones }: Size): readonly ZoneTile[] {
  const towns = Math.ceil(players / PLAYERS_PER_TOWN);
  const tilesOfPlots = (length: number, shift: number): ZoneTile[] =>
    Array.from({ length }, (_, plot) => tileAt(originOf(plot), shift));
  const maps = tilesOfPlots(2 * towns, PLOT_SHIFT);
  const shares = [...new Map(tilesOfPlots(PLOT_COUNT, SHARE_SHIFT).map((tile) => [tileName(tile), tile])).values()];
  return [
    ...maps.filter((_, plot) => (plot < towns ? plot : plot - towns + 1) % zones === zone),
    ...shares.filter((share) => !maps.some((map) => isInside(map, share))).filter((_, at) => at % zones === zone),
  ];
}
