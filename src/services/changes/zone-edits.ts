// Writes the goals and the progress of zones into the topology.
//
// `region zone split` and `region zone merge` write the goals, and `tile-mover.ts` records each finished step. Each
// edit may run again after it has been made, and then changes nothing.
import type { NodeId } from '../../base/id.ts';
import { isInside, tileName, type TileOwner, type ZoneTile } from '../../base/zone-tiles.ts';
import type { Feature } from '../../world/core/feature.ts';
import { namesJoinedWith } from '../../world/maps/joined-maps.ts';
import { atlasOf } from '../../world/maps/maps-change.ts';
import { MAPS_ORIGIN } from '../../world/terrain/terrain.ts';
import { within } from '../../world/space/region-map.ts';
import { DEFAULT_SIGHT_METRES } from '../../world/space/region.ts';
import { zoneWithMap } from './zone-with-map.ts';
import { hasOtherGoal } from './split-nonce.ts';
import { tilesAround } from './tile-choice.ts';
import { zonedFeatures } from '../../world/zones/zoned-features.ts';
import { freeNodes, usableNodes } from '../topology/free-nodes.ts';
import { holdersOf, nextLogNumber, tileOwnersOf, zoneName, zonesOf } from '../topology/growth.ts';
import { featuresNow, featureVersionsOf, type WorldCode } from '../topology/log-rules.ts';
import type { TakenArea, WantedMove } from '../topology/tile-plans.ts';
import type { NodePlan, RegionPlan, Topology } from '../topology/topology.ts';
import { listed } from '../../base/listed.ts';
import { realmOfLog } from '../topology/realms.ts';
import { GROW_TO_THREE } from '../topology/one-copy.ts';

/** A client notices a silent gateway, reconnects and enters again within this time. */
export const RETURN_MS_MAX = 20_000;

export const ZONE_COPIES = 3;
/** A refusal names this many choices, and counts the rest. */
const CHOICES_MAX = 16;

export interface ZoneSplit {
  /** The name of the region or zone that gives tiles away. */
  readonly from: string;
  /** The name of the node that runs the new zone, or `null` for any free one. */
  readonly on: string | null;
  /** With `null`, the zone takes half of the players. */
  readonly around: TakenArea['around'];
  /** In a world with maps, it names the map that the zone takes. */
  readonly map?: string | null;
  /** Distinguishes a repeat of this request from a request for another zone. */
  readonly nonce: number;
  /** Only `zone-balancer.ts` sets it. */
  readonly isByLoad?: boolean;
}

export interface SplitFacts {
  /** The world's code at this moment. */
  readonly code: WorldCode;
  /** The names of the nodes that run. */
  readonly running: readonly string[];
}

/** Returns the zone that this change has made, or the one that has its node or its map already. It then adds no other. */
export function zoneOfSplit(now: Topology, change: ZoneSplit): RegionPlan | undefined {
  return madeZone(now, change) ?? zoneWithMap(now, change.from, change.map ?? null);
}

function madeZone(now: Topology, { from, on, nonce }: ZoneSplit): RegionPlan | undefined {
  const source = now.regions.find(({ name }) => name === from);
  const zones =
    source === undefined ? [] : zonesOf(now, source.zoneOf ?? source.number).filter((zone) => zone !== source);
  const home = now.nodes.find(({ name }) => name === on)?.id;
  const isInUse = ({ isSpare, isMerging }: RegionPlan): boolean => isSpare !== true && isMerging !== true;
  return zones.find((zone) => zone.nonce === nonce) ?? zones.find((zone) => isInUse(zone) && zone.copies[0] === home);
}

/** Returns the topology with a zone that takes tiles, or a sentence that says why there can't be one. */
export function withZoneSplit(now: Topology, change: ZoneSplit, { code, running }: SplitFacts): Topology | string {
  const made = madeZone(now, change);
  if (made !== undefined) return isRepeat(now, made, change) ? now : runsOtherZone(change, made);
  const source = now.regions.find(({ name, isSpare }) => name === change.from && isSpare !== true);
  const region = source && regionOf(now, source);
  if (source === undefined || region === undefined) return noSuchLog(now, change.from);
  if (region.copies.length === 1) return `${region.name} has one copy, and zones need three. ${GROW_TO_THREE}`;
  const fault = splitFault(now, source, change, code);
  if (fault !== undefined) return fault;
  const { features } = zonedFeatures(featuresNow(code), region.features);
  const down = now.nodes.find(({ name }) => name === change.on && !running.includes(name));
  if (down !== undefined) return `${down.name} doesn't run. Start it first, or name another node.`;
  const free = freeNodes(now, region, running);
  const home = free.find(({ name }) => name === (change.on ?? name));
  if (home === undefined) return noFreeNode(change.on, free, region);
  const goal = {
    takes: { from: source.number, around: change.around, map: change.map ?? null },
    nonce: change.nonce,
    ...(change.isByLoad === true && { isByLoad: true }),
  };
  const spare = zonesOf(now, region.number).find(({ copies, wanted }) => copies[0] === home.id && wanted === undefined);
  if (spare !== undefined)
    return withZone(now, spare.number, ({ isSpare: _, tooLarge: _tile, isByLoad: _by, ...zone }) => ({
      ...zone,
      ...goal,
    }));
  if (usableNodes(now, region, running).length < ZONE_COPIES)
    return `A zone needs ${ZONE_COPIES} running region nodes. \`bluemarble status\` shows which are down.`;
  const copies = copiesFor(now, region, home, running);
  const number = nextLogNumber(now);
  const { westLon, eastLon, tickMs, sightMetres, ground, site } = region;
  const zone = {
    ...Object.fromEntries(Object.entries({ tickMs, sightMetres, ground, site }).filter(([, set]) => set !== undefined)),
    ...{ number, name: zoneName(region.name, number), westLon, eastLon, zoneOf: region.number, copies, ...goal },
    features: features.map(({ name }) => name),
    began: featureVersionsOf(features, (code.studio?.live ?? code.studio)?.digest),
  };
  return { ...now, regions: [...now.regions, zone] };
}

/** Whether the change asks for nothing but what this zone was made for. */
function isRepeat(now: Topology, zone: RegionPlan, change: ZoneSplit): boolean {
  const { nonce = 0, zoneOf = zone.number } = zone;
  if (nonce === change.nonce) return true;
  if (hasOtherGoal(nonce, change)) return false;
  if (change.around === null || isFilling(now, zone)) return true;
  const owner = tileOwnersOf(now, zoneOf).logAt(change.around);
  return now.regions.every(({ name, number }) => name !== change.from || number !== owner);
}

function runsOtherZone({ on }: ZoneSplit, { name }: RegionPlan): string {
  return (
    `Nothing has moved, because ${on} already runs ${name} for another split. ` +
    `Name a free node, or run \`bluemarble region zone merge ${name}\` first.`
  );
}

/** Returns a sentence if `source` can't be split like this, whichever node would run the zone. */
export function splitFault(now: Topology, source: RegionPlan, change: ZoneSplit, code: WorldCode): string | undefined {
  const region = regionOf(now, source) ?? source;
  const realm = realmOfLog(now, region.number);
  if (realm?.into) return `The realm ${realm.name} is ${realm.state}, so it gets no further zone.`;
  if (realm?.state === 'opening')
    return `The realm ${realm.name} is still opening. Split it once \`bluemarble realm list\` shows it as open.`;
  const { faults } = zonedFeatures(featuresNow(code), region.features);
  if (faults.length > 0) return `${region.name} can't have zones: ${faults.join('. ')}.`;
  const obstacle = mapSplitFault(now, source, change, featuresNow(code));
  if (obstacle !== undefined) return obstacle;
  const [busy] = movingZones(now, region.number);
  if (busy !== undefined) return stillMoving(busy);
  if (region.wantedSite !== undefined)
    return `${region.name} is being handed to site ${region.wantedSite}. Split it when \`bluemarble status\` shows that this is finished.`;
  const { around } = change;
  const { number: log, sightMetres = DEFAULT_SIGHT_METRES } = source;
  const ground = { log, owners: tileOwnersOf(now, region.number), sightMetres, places: [] };
  return around !== null && tilesAround(ground, around, around.metres).length === 0
    ? noCellThere(source.name)
    : undefined;
}

export function noCellThere(log: string): string {
  return `No cell has moved, because ${log} has none at that place. \`bluemarble status\` lists its zones.`;
}

/**
 * Returns the topology in which a zone gives all tiles back to its region. That also stops a split that isn't finished.
 */
export function withZoneMerged(now: Topology, name: string): Topology | string {
  const zone = now.regions.find((plan) => plan.name === name);
  if (zone === undefined) return noSuchLog(now, name);
  if (zone.zoneOf === undefined)
    return `${name} is a region. Name one of its zones, as \`bluemarble status\` shows them.`;
  if (zone.isSpare === true || zone.isMerging === true) return now;
  // Rows that move between zones would escape the end of the bags.
  if (regionOf(now, zone)?.isClosing === true)
    return `The merged realm of ${name} is handing its last goods over. Wait until \`bluemarble status\` shows that this is finished.`;
  const busy = movingZones(now, zone.zoneOf).find((other) => other !== zone);
  if (busy !== undefined) return stillMoving(busy);
  const moves = (now.moves ?? []).filter(({ to }) => to !== zone.number);
  return withZone({ ...now, moves }, zone.number, ({ takes: _, ...rest }) => ({ ...rest, isMerging: true }));
}

/** Turns a split into a merge, because this move is too large. A waiting split would hold up backups and other zones. */
export function withSplitUndone(now: Topology, move: WantedMove): Topology | string {
  const [zone, tooLarge] = [now.regions.find(({ number }) => number === move.to), tileName(move)];
  if (zone === undefined || now.moves?.some((each) => each.to === move.to && tileName(each) === tooLarge) !== true)
    return now;
  return withZoneMerged(
    withZone(now, move.to, (plan) => ({ ...plan, tooLarge })),
    zone.name,
  );
}

/** Records the tiles that a zone takes. A zone that gets none is spare. */
export function withChosenTiles(now: Topology, number: number, tiles: readonly ZoneTile[]): Topology {
  const { takes, zoneOf: region } = now.regions.find((plan) => plan.number === number) ?? {};
  if (takes === undefined || region === undefined) return now;
  const moves = [...(now.moves ?? []), ...tiles.map((tile) => ({ region, ...tile, to: number }))];
  const mark = tiles.length === 0 ? { isSpare: true } : {};
  return withZone({ ...now, moves }, number, ({ takes: _, ...zone }) => ({ ...zone, ...mark }));
}

/** Records the tiles that a log has opened. The topology takes only higher generations. */
export function withOwners(now: Topology, region: number, opened: readonly TileOwner[]): Topology {
  const owners = opened.reduce((known, news) => known.with(news), tileOwnersOf(now, region));
  const others = (now.tiles ?? []).filter((tile) => tile.region !== region);
  const isDone = (move: ZoneTile & { readonly to: number }): boolean =>
    opened.some((news) => news.log === move.to && isInside(move, news) && owners.newestAround(move)?.log === move.to);
  const moves = (now.moves ?? []).filter((move) => move.region !== region || !isDone(move));
  const tiles = owners.all.map(({ shift, x, y, log, generation }) => ({ region, shift, x, y, log, generation }));
  return { ...now, tiles: [...others, ...tiles], moves };
}

/** Replaces a move by those of smaller tiles. */
export function withMoveDivided(
  now: Topology,
  tile: ZoneTile & { readonly region: number },
  pieces: readonly ZoneTile[],
): Topology {
  const moves = (now.moves ?? []).flatMap((move) => {
    const isSame = move.region === tile.region && move.shift === tile.shift && isInside(move, tile);
    return isSame ? pieces.map((piece) => ({ ...move, ...piece })) : [move];
  });
  return { ...now, moves };
}

export function withZoneEmptied(now: Topology, number: number): Topology {
  return withZone(now, number, ({ isMerging, ...zone }) => (isMerging === true ? { ...zone, isSpare: true } : zone));
}

/** The zone keeps its remaining tiles. A merge that can't finish would hold up backups and the region's other zones. */
export function withMergeStopped(now: Topology, number: number): Topology {
  return withZone(now, number, ({ isMerging: _, ...zone }) => zone);
}

function noFreeNode(named: string | null, free: readonly NodePlan[], region: RegionPlan): string {
  const names = free.map(({ name }) => name);
  if (names.length > 0)
    return `${named} isn't a free region node that runs. Name one of ${listed(names, CHOICES_MAX)}.`;
  const site = region.site === undefined ? '' : ` --site ${region.site}`;
  return `A zone needs a running region node that is the preferred primary of no other region or zone. Add one with \`bluemarble node add NAME${site} --kind region\`.`;
}

/** Whether a zone still waits for tiles. */
export function isFilling({ moves = [] }: Pick<Topology, 'moves'>, { number, takes }: RegionPlan): boolean {
  return takes !== undefined || moves.some(({ to }) => to === number);
}

export function regionOf({ regions }: Pick<Topology, 'regions'>, log: RegionPlan): RegionPlan | undefined {
  return regions.find(({ number }) => number === (log.zoneOf ?? log.number));
}

/** Returns the zones of a region whose split or merge isn't finished. */
export function movingZones(now: Topology, region: number): readonly RegionPlan[] {
  return zonesOf(now, region).filter((zone) => zone.isMerging === true || isFilling(now, zone));
}

function stillMoving({ name, isMerging }: RegionPlan): string {
  const command = isMerging === true ? 'merge' : 'split';
  return `The ${command} of ${name} isn't finished, and a region moves one zone at a time. Watch it with \`bluemarble status\`.`;
}

function noSuchLog({ regions }: Topology, name: string): string {
  const names = regions.filter(({ isSpare }) => isSpare !== true).map((plan) => plan.name);
  return `There is no region or zone "${name}": name one of ${listed(names, CHOICES_MAX)}.`;
}

/**
 * Each further copy goes to another machine if there is one, and then to the node with the fewest copies. One copy may
 * go to a node that is down, if only that gives it a machine of its own. It's filled when the node returns.
 */
function copiesFor(now: Topology, region: RegionPlan, home: NodePlan, running: readonly string[]): readonly NodeId[] {
  const held = Map.groupBy(now.regions.flatMap(holdersOf), (id) => id);
  const nodes = usableNodes(
    now,
    region,
    now.nodes.map(({ name }) => name),
  );
  const chosen = [home];
  const isDown = ({ name }: NodePlan): boolean => !running.includes(name);
  // A node without any copy comes last, so that it stays free for a later zone.
  const cost = (node: NodePlan): number =>
    (chosen.some(({ host }) => host === node.host) ? 1_000_000 : 0) +
    (isDown(node) ? 100_000 : 0) +
    (held.get(node.id)?.length ?? 1_000);
  while (chosen.length < ZONE_COPIES) {
    const rest = nodes.filter((node) => !chosen.includes(node) && !(isDown(node) && chosen.some(isDown)));
    const [next] = rest.toSorted((one, other) => cost(one) - cost(other));
    if (next === undefined) break;
    chosen.push(next);
  }
  return chosen.map(({ id }) => id);
}

function withZone(now: Topology, number: number, changed: (zone: RegionPlan) => RegionPlan): Topology {
  return { ...now, regions: now.regions.map((plan) => (plan.number === number ? changed(plan) : plan)) };
}

/** Returns a sentence if the change doesn't fit the world's maps, or names a map in a world without any. */
function mapSplitFault(
  now: Topology,
  source: RegionPlan,
  { around, map = null }: Omit<TakenArea, 'from'>,
  features: readonly Feature[],
): string | undefined {
  const atlas = atlasOf(features);
  if (atlas === undefined) return map === null ? undefined : 'This world has no maps. Name a place with --at.';
  if (!within(source, MAPS_ORIGIN.lon))
    return `${source.name} has none of the world's maps. Split the region that has them.`;
  if (source.zoneOf !== undefined)
    return `A zone with maps can't be split. Split its region, after \`bluemarble region zone merge ${source.name}\` if you need its maps.`;
  if (around !== null) return 'A world with maps moves whole maps. Name one with --map.';
  if (map === null) return undefined;
  if (!atlas.blueprints.has(map))
    return `There is no map "${map}": name one of ${listed([...atlas.blueprints.keys()], CHOICES_MAX)}.`;
  const holders = namesJoinedWith(atlas, map).flatMap((name) => zoneWithMap(now, source.name, name) ?? []);
  return holders.length === 0 ? undefined : hasMovedBefore(map, holders.slice(0, 1));
}

/** One of these zones has the map. */
export function hasMovedBefore(map: string, zones: readonly RegionPlan[]): string {
  const names = zones.map(({ name }) => name);
  const holder = names.length === 1 ? names.join() : `one of ${listed(names, CHOICES_MAX)}`;
  return `Nothing has moved, because ${holder} has "${map}" already. To move it to another node, merge that zone first.`;
}
