// Chooses the plots that a region with maps hands to a zone.
//
// `tile-mover.ts` chooses on the primary, and `zone-edits.ts` checks the change. Instances open all over their plots,
// so a zone gets new instances in proportion to its share of these plots.
// Invariant: no chosen tile is smaller than a plot, because a map has no edges.
import { isInside, quartersOf, tileAround, tileAt, tileName, type ZoneTile } from '../../base/zone-tiles.ts';
import type { Atlas } from '../../world/maps/atlas.ts';
import { FIRST_INSTANCE_PLOT, originOf, PLOT_COUNT, PLOT_SHIFT, plotShiftAt } from '../../world/maps/plot-grid.ts';
import type { OpenMap } from '../../world/maps/terrain.ts';
import { type Ground, shareOf } from '../changes/tile-choice.ts';

/** Sixteen tiles of this size hold all plots of instances. */
const BLOCK_SHIFT = 24;

/** A map's plot, or a tile with plots for instances. */
interface Piece {
  readonly tile: ZoneTile;
  readonly players: number;
  readonly instancePlots: number;
}

/**
 * Returns the plot of the named map. For an instanced map, it returns half of the log's plots for instances. Without a
 * name, it returns those, and maps with about half of the players.
 */
export function choosePlots(
  ground: Ground,
  world: { readonly atlas: Atlas; readonly open: Iterable<OpenMap> },
  name: string | null,
): readonly ZoneTile[] {
  const maps = [...world.open].filter(({ isInstance }) => !isInstance);
  const plotOf = ({ tiles }: OpenMap): ZoneTile => tileAt(tiles.plot.origin, plotShiftAt(tiles.plot.origin));
  const isOwn = (tile: ZoneTile): boolean => shareOf(tile, ground) === 'all';
  if (name !== null && world.atlas.blueprints.get(name)?.isInstanced !== true)
    return maps
      .filter((map) => map.name === name)
      .map(plotOf)
      .filter(isOwn);
  const hasInstances = [...world.atlas.blueprints.values()].some(({ isInstanced }) => isInstanced);
  const ofMaps = name === null ? maps.map(plotOf).filter(isOwn) : [];
  return half([
    ...ofMaps.map((tile) => ({ tile, players: playersIn(tile, ground), instancePlots: 0 })),
    ...(hasInstances ? instancePieces(ground, maps.map(plotOf)) : []),
  ]);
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
  return chosen.map(({ tile }) => tile);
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
      return [{ tile, players: playersIn(tile, ground), instancePlots: inside.length }];
    return share === 'none' || tile.shift === PLOT_SHIFT
      ? []
      : quartersOf(tile).flatMap((each) => piecesIn(each, inside));
  };
  const blocks = new Map(plots.map((plot) => tileAround(plot, BLOCK_SHIFT)).map((block) => [tileName(block), block]));
  // Maps fill the north first. So the southern blocks come first, and the region keeps the plots for later maps.
  return [...blocks.values()].toReversed().flatMap((block) => piecesIn(block, plots));
}

function playersIn(tile: ZoneTile, { places }: Ground): number {
  return places.filter((place) => isInside(tileAt(place, tile.shift), tile)).length;
}
