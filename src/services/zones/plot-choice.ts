// Chooses the plots that a region with maps hands to a zone.
//
// `tile-mover.ts` chooses on the primary, and `zone-edits.ts` checks the change. Each log with plots for instances gets
// an equal share of new ones, until its plots are full.
// Invariant: no chosen tile is smaller than a plot, because a map has no edges.
import { isInside, quartersOf, tileAround, tileAt, tileName, type ZoneTile } from '../../base/zone-tiles.ts';
import type { Atlas } from '../../world/terrain/atlas.ts';
import {
  BLOCK_SHIFT,
  isPlotIn,
  FIRST_INSTANCE_PLOT,
  originOf,
  PLOT_COUNT,
  PLOT_SHIFT,
  plotShiftAt,
} from '../../world/terrain/plot-grid.ts';
import type { OpenMap } from '../../world/terrain/terrain.ts';
import { type Ground, shareOf } from '../changes/tile-choice.ts';
import { namesJoinedWith } from '../../world/maps/joined-maps.ts';

/** The plots of a map and of those joined with it, or a tile with plots for instances. */
interface Piece {
  readonly tiles: readonly ZoneTile[];
  readonly players: number;
  readonly instancePlots: number;
}

/**
 * Returns the plots of the named map and of those joined with it.
 * For an instanced map or one with channels, it returns half of the log's plots for instances. Without a
 * name, it returns those, and maps with about half of the players.
 */
export function choosePlots(
  ground: Ground,
  world: { readonly atlas: Atlas; readonly open: Iterable<OpenMap> },
  name: string | null,
): readonly ZoneTile[] {
  const maps = [...world.open].filter(({ isInstance, isChannel }) => !isInstance && isChannel !== true);
  const hasCopies = (each: string): boolean =>
    world.atlas.blueprints.get(each)?.isInstanced === true || world.atlas.channels?.has(each) === true;
  // The region keeps the originals of channels, because it spreads their players.
  const lists = joinedMaps(
    world.atlas,
    maps.filter((map) => !hasCopies(map.name)),
  );
  const isOwn = (tile: ZoneTile): boolean => shareOf(tile, ground) === 'all';
  if (name !== null && !hasCopies(name))
    return (lists.find((list) => list.some((map) => map.name === name)) ?? []).map(plotOf).filter(isOwn);
  const hasInstances = world.atlas.blueprints.keys().some(hasCopies);
  const ofMaps = name === null ? lists.map((list) => list.map(plotOf)).filter((tiles) => tiles.every(isOwn)) : [];
  return half([
    ...ofMaps.map((tiles) => ({ tiles, players: playersIn(tiles, ground), instancePlots: 0 })),
    ...(hasInstances ? instancePieces(ground, maps.map(plotOf)) : []),
  ]);
}

/**
 * Returns a map of this log that lies apart from the first map of its list, and the log that must get it next. A publish
 * may have joined them, or a split may have parted two floors.
 * Maps go from zone to zone by way of the region's own log.
 */
export function strayPlot(
  { log, owners }: Pick<Ground, 'log' | 'owners'>,
  joined: readonly (readonly number[])[],
): { readonly tile: ZoneTile; readonly to: number } | undefined {
  const logOf = (plot: number): number => owners.logAt(originOf(plot));
  for (const [first, ...others] of joined) {
    if (first === undefined || logOf(first) === log) continue;
    const stray = others.find((plot) => logOf(plot) === log);
    if (stray === undefined) continue;
    const place = originOf(stray);
    return { tile: tileAt(place, plotShiftAt(place)), to: log === owners.region ? logOf(first) : owners.region };
  }
  return undefined;
}

/** Returns the tile that a merge moves next. A list's first map goes last, so the others can return if the merge stops. */
export function nextToMerge(tiles: readonly ZoneTile[], joined: readonly (readonly number[])[]): ZoneTile | undefined {
  return tiles.find((tile) => !joined.some(([first]) => first !== undefined && isPlotIn(first, tile))) ?? tiles[0];
}

/** Returns the lists of `together`, each in its order, and a list for each other map. */
function joinedMaps(atlas: Atlas, maps: readonly OpenMap[]): readonly (readonly OpenMap[])[] {
  const byName = new Map(maps.map((map) => [map.name, map]));
  return maps.flatMap(({ name }) => {
    const names = namesJoinedWith(atlas, name);
    return names[0] === name ? [names.flatMap((each) => byName.get(each) ?? [])] : [];
  });
}

function plotOf({ tiles }: OpenMap): ZoneTile {
  return tileAt(tiles.plot.origin, plotShiftAt(tiles.plot.origin));
}

/** Takes pieces with players while that evens out the players, and then empty ones while that evens out the plots. */
function half(pieces: readonly Piece[]): readonly ZoneTile[] {
  const chosen: Piece[] = [];
  const sum = (some: readonly Piece[], what: 'players' | 'instancePlots'): number =>
    some.reduce((total, piece) => total + piece[what], 0);
  for (const what of ['players', 'instancePlots'] as const) {
    const all = sum(pieces, what);
    const offered = pieces.filter((piece) => piece[what] > 0 && (what === 'players' || piece.players === 0));
    for (const piece of offered.toSorted((one, other) => other[what] - one[what]))
      if (2 * sum(chosen, what) + piece[what] < all) chosen.push(piece);
  }
  return chosen.flatMap(({ tiles }) => tiles);
}

/** Returns the log's largest tiles that have plots for instances and no map. */
function instancePieces(ground: Ground, maps: readonly ZoneTile[]): readonly Piece[] {
  const plots = Array.from({ length: PLOT_COUNT - FIRST_INSTANCE_PLOT }, (_, at) =>
    tileAt(originOf(FIRST_INSTANCE_PLOT + at), PLOT_SHIFT),
  );
  const piecesIn = (tile: ZoneTile, around: readonly ZoneTile[]): readonly Piece[] => {
    const inside = around.filter((plot) => isInside(plot, tile));
    const share = inside.length === 0 ? 'none' : shareOf(tile, ground);
    if (share === 'all' && !maps.some((map) => isInside(map, tile)))
      return [{ tiles: [tile], players: playersIn([tile], ground), instancePlots: inside.length }];
    return share === 'none' || tile.shift === PLOT_SHIFT
      ? []
      : quartersOf(tile).flatMap((each) => piecesIn(each, inside));
  };
  const blocks = new Map(plots.map((plot) => tileAround(plot, BLOCK_SHIFT)).map((block) => [tileName(block), block]));
  // Maps fill the north first. So the southern blocks come first, and the region keeps the plots for later maps.
  return [...blocks.values()].toReversed().flatMap((block) => piecesIn(block, plots));
}

function playersIn(tiles: readonly ZoneTile[], { places }: Ground): number {
  return places.filter((place) => tiles.some((tile) => isInside(tileAt(place, tile.shift), tile))).length;
}
