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
import { countIn, equalShare, type Piece, sumOf } from './equal-share.ts';

/**
 * Returns the plots of the named map and of those joined with it.
 * For an instanced map, it returns half of the log's plots for instances. Without a name, it returns those, and maps
 * with about half of the players. In a world with channels, an equal share replaces the half.
 */
export function choosePlots(
  ground: Ground,
  world: { readonly atlas: Atlas; readonly open: Iterable<OpenMap> },
  name: string | null,
): readonly ZoneTile[] {
  const { maps = [], copies = [] } = Object.groupBy(world.open, ({ isInstance, isFurtherChannel }) =>
    isInstance || isFurtherChannel === true ? 'copies' : 'maps',
  );
  const hasCopies = (each: string): boolean =>
    world.atlas.blueprints.get(each)?.isInstanced === true || world.atlas.channels?.has(each) === true;
  // The region keeps each first channel, because it spreads the players who enter there.
  const lists = joinedMaps(
    world.atlas,
    maps.filter((map) => !hasCopies(map.name)),
  );
  const isOwn = (tile: ZoneTile): boolean => shareOf(tile, ground) === 'all';
  if (name !== null && !hasCopies(name))
    return (lists.find((list) => list.some((map) => map.name === name)) ?? []).map(plotOf).filter(isOwn);
  const hasInstances = world.atlas.blueprints.keys().some(hasCopies);
  const ofMaps = name === null ? lists.map((list) => list.map(plotOf)).filter((tiles) => tiles.every(isOwn)) : [];
  const offered = ofMaps.map((tiles) => ({ tiles, players: countIn(tiles, ground.places), instancePlots: 0 }));
  const lasting = maps.map(plotOf);
  if (world.atlas.channels !== undefined)
    return equalShare(ground, { lasting, offered, copies: copies.map(({ tiles }) => tiles.plot.origin) });
  return half([...offered, ...(hasInstances ? instancePieces(ground, lasting) : [])]);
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
  for (const what of ['players', 'instancePlots'] as const) {
    const all = sumOf(pieces, what);
    const offered = pieces.filter((piece) => piece[what] > 0 && (what === 'players' || piece.players === 0));
    for (const piece of offered.toSorted((one, other) => other[what] - one[what]))
      if (2 * sumOf(chosen, what) + piece[what] < all) chosen.push(piece);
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
      return [{ tiles: [tile], players: countIn([tile], ground.places), instancePlots: inside.length }];
    return share === 'none' || tile.shift === PLOT_SHIFT
      ? []
      : quartersOf(tile).flatMap((each) => piecesIn(each, inside));
  };
  const blocks = new Map(plots.map((plot) => tileAround(plot, BLOCK_SHIFT)).map((block) => [tileName(block), block]));
  // Maps fill the north first. So the southern blocks come first, and the region keeps the plots for later maps.
  return [...blocks.values()].toReversed().flatMap((block) => piecesIn(block, plots));
}
