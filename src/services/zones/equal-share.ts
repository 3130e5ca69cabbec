// Chooses a new zone's plots in a world with channels: an equal share of the players, and of the room for more.
//
// `plot-choice.ts` asks on the region's primary. The share comes from all logs, so a split also relieves a busy zone.
import type { LatLon } from '../../base/earth.ts';
import { isInside, tileAround, tileAt, tileName, type ZoneTile } from '../../base/zone-tiles.ts';
import { BLOCK_SHIFT, FIRST_INSTANCE_PLOT, originOf, PLOT_COUNT, PLOT_SHIFT } from '../../world/terrain/plot-grid.ts';
import { piecesOf } from '../../world/zones/tile-moves.ts';
import type { Ground } from '../changes/tile-choice.ts';

/** 64 tiles of this size hold all plots for instances. Smaller ones would take more moves, and fill the topology. */
const SHARE_SHIFT = BLOCK_SHIFT - 1;
const TILES_PER_BLOCK = 4;

/** The plots of a map and of those joined with it, or a tile with plots for instances. */
export interface Piece {
  readonly tiles: readonly ZoneTile[];
  readonly players: number;
  readonly instancePlots: number;
}

export interface SharedMaps {
  /** The plots of all maps that never close. */
  readonly lasting: readonly ZoneTile[];
  /** The region may give these maps away. */
  readonly offered: readonly Piece[];
  /** Has a place on each instance and each further channel. */
  readonly copies: readonly LatLon[];
}

interface Holder {
  readonly pieces: Piece[];
  players: number;
  instancePlots: number;
}

/** Takes from the busiest logs until the zone has its share of players, and then from those with the most plots. */
export function equalShare(ground: Ground, maps: SharedMaps): readonly ZoneTile[] {
  const logs = holdersOf(ground, maps);
  const [players, plots] = [
    sumOf(logs, 'players') / (logs.length + 1),
    sumOf(logs, 'instancePlots') / (logs.length + 1),
  ];
  const zone: Holder = { pieces: [], players: 0, instancePlots: 0 };
  const hasRoomFor = ({ instancePlots }: Piece): boolean => zone.instancePlots + instancePlots / 2 <= plots;
  const relieves = (log: Holder, piece: Piece): boolean =>
    piece.players > 0 &&
    zone.players < players &&
    zone.players + piece.players < log.players &&
    (piece.instancePlots === 0 || (hasRoomFor(piece) && log.instancePlots - piece.instancePlots >= plots / 2));
  const evensOut = (log: Holder, piece: Piece): boolean =>
    piece.instancePlots > 0 && hasRoomFor(piece) && zone.instancePlots + piece.instancePlots < log.instancePlots;
  while (takeOne(zone, logs, 'players', relieves));
  for (const { pieces } of logs) pieces.sort((one, other) => one.players - other.players);
  while (takeOne(zone, logs, 'instancePlots', evensOut));
  return inBlocks(zone.pieces.flatMap(({ tiles }) => tiles));
}

export function sumOf(some: readonly Omit<Piece, 'tiles'>[], what: 'players' | 'instancePlots'): number {
  return some.reduce((total, each) => total + each[what], 0);
}

export function countIn(tiles: readonly ZoneTile[], places: readonly LatLon[]): number {
  return places.filter((place) => tiles.some((tile) => isInside(tileAt(place, tile.shift), tile))).length;
}

/** A primary sees only its own players. So it takes the copies of other logs to be as full as its own maps. */
function holdersOf({ log: own, owners, places }: Ground, { lasting, offered, copies }: SharedMaps): readonly Holder[] {
  const inUse = new Set(places.map((place) => tileName(tileAt(place, PLOT_SHIFT)))).size;
  const playersPerCopy = inUse === 0 ? 1 : places.length / inUse;
  const holders = new Map<number, Holder>([[own, { pieces: [...offered], players: places.length, instancePlots: 0 }]]);
  // Maps fill the north first. So the southern plots come first, and the region keeps the plots for later maps.
  const plots = Array.from({ length: PLOT_COUNT - FIRST_INSTANCE_PLOT }, (_, at) => originOf(PLOT_COUNT - 1 - at));
  const tiles = groupedIn(plots, BLOCK_SHIFT).flatMap(({ inside }) => groupedIn(inside, SHARE_SHIFT));
  for (const { tile: whole, inside } of tiles) {
    for (const { log, shift, x, y } of piecesOf(owners, whole)) {
      const tile = { shift, x, y };
      const instancePlots = countIn([tile], inside);
      if (instancePlots === 0) continue;
      const players = log === own ? countIn([tile], places) : countIn([tile], copies) * playersPerCopy;
      const holder = holders.get(log) ?? { pieces: [], players: 0, instancePlots: 0 };
      holders.set(log, holder);
      holder.instancePlots += instancePlots;
      if (log !== own) holder.players += players;
      if (!lasting.some((map) => isInside(map, tile))) holder.pieces.push({ tiles: [tile], players, instancePlots });
    }
  }
  return [...holders.values()];
}

function groupedIn(places: readonly LatLon[], shift: number): readonly { tile: ZoneTile; inside: readonly LatLon[] }[] {
  const groups = [...Map.groupBy(places, (place) => tileName(tileAt(place, shift))).values()];
  return groups.flatMap((inside) => inside.slice(0, 1).map((first) => ({ tile: tileAt(first, shift), inside })));
}

/** Gives the zone a fitting piece of the log that has the most of `what`. Returns `false` if no log has one. */
function takeOne(
  zone: Holder,
  logs: readonly Holder[],
  what: 'players' | 'instancePlots',
  fits: (log: Holder, piece: Piece) => boolean,
): boolean {
  for (const log of logs.toSorted((one, other) => other[what] - one[what])) {
    const piece = log.pieces.find((each) => fits(log, each));
    if (piece === undefined) continue;
    zone.pieces.push(...log.pieces.splice(log.pieces.indexOf(piece), 1));
    for (const count of ['players', 'instancePlots'] as const) {
      zone[count] += piece[count];
      log[count] -= piece[count];
    }
    return true;
  }
  return false;
}

/** A whole block takes one move instead of four. */
function inBlocks(tiles: readonly ZoneTile[]): readonly ZoneTile[] {
  return [...Map.groupBy(tiles, (tile) => tileName(tileAround(tile, BLOCK_SHIFT))).values()].flatMap((some) => {
    const isWhole = some.filter(({ shift }) => shift === SHARE_SHIFT).length === TILES_PER_BLOCK;
    return isWhole ? some.slice(0, 1).map((tile) => tileAround(tile, BLOCK_SHIFT)) : some;
  });
}
