// Finds the zone that an earlier split has given a map.
//
// `zone-edits.ts` asks, so that a repeated split creates nothing. Only a region's log knows where its maps lie, so this
// goes by the goal in each zone's nonce. It misses a map that has moved without its name.
import type { ZoneTile } from '../../base/zone-tiles.ts';
import { FIRST_INSTANCE_PLOT, isLargePlot, plotAt, plotShiftAt } from '../../world/terrain/plot-grid.ts';
import { tilesOf } from '../../world/zones/tile-moves.ts';
import { tileOwnersOf, zonesOf } from '../topology/growth.ts';
import type { RegionPlan, Topology } from '../topology/topology.ts';
import { hasGoal } from './split-nonce.ts';

/** Returns `undefined` for an instanced map, because each further split takes more of its plots. */
export function zoneWithMap(now: Topology, from: string, map: string | null): RegionPlan | undefined {
  const region = now.regions.find(({ name }) => name === from)?.number;
  if (region === undefined || map === null) return undefined;
  return zonesOf(now, region).find(
    ({ number, nonce = 0, isMerging }) =>
      isMerging !== true &&
      hasGoal(nonce, { from, around: null, map }) &&
      tilesOf(tileOwnersOf(now, region), number).some(isPlotOfMap),
  );
}

function isPlotOfMap({ shift, x, y }: ZoneTile): boolean {
  const corner = { lat: y * 2 ** shift, lon: x * 2 ** shift };
  const plot = plotAt(corner);
  return plot >= 0 && shift === plotShiftAt(corner) && (plot < FIRST_INSTANCE_PLOT || isLargePlot(plot));
}
