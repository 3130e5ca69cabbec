// Chooses the plot for a dungeon's next floor, so that its floors lie in one zone and a split seldom parts them.
//
// `plot-copies.ts` asks. If floors lie apart all the same, `tile-mover.ts` brings them together.
import { tileAt, type TileOwners } from '../../base/zone-tiles.ts';
import { BLOCK_SHIFT, isPlotIn, originOf } from './plot-grid.ts';

/** Returns the first free plot in the same log and block as `beside`, or else the first in the same log. */
export function plotBeside(beside: number, free: Iterable<number>, owners: TileOwners | undefined): number | undefined {
  const [block, log] = [tileAt(originOf(beside), BLOCK_SHIFT), owners?.logAt(originOf(beside))];
  let inLog: number | undefined;
  for (const plot of free) {
    const isInBlock = isPlotIn(plot, block);
    if ((!isInBlock && inLog !== undefined) || owners?.logAt(originOf(plot)) !== log) continue;
    if (isInBlock) return plot;
    inLog = plot;
  }
  return inLog;
}
