// Divides a stretch of the equator into plots: squares that each hold one map or instance.
//
// The grid is the same in every world and topology, because rows keep their places for good. A plot's side is a power of
// two, so plots are squares of a quadtree.
import { type LatLon, UNITS_PER_METRE } from '../../base/earth.ts';
import type { ZoneTile } from '../../base/zone-tiles.ts';
import { MAPS_MAX } from './atlas.ts';
import { MAPS_ORIGIN } from './terrain.ts';

/** A plot is a zone's tile of this size, about 11.7 km. */
export const PLOT_SHIFT = 20;
const PLOT_UNITS = 2 ** PLOT_SHIFT;
const COLUMNS = 128;
/** Rows alternate north and south of the equator. Within 1.3 degrees of it, a tile is square to 0.03 %. */
const ROWS = 24;

export const PLOT_COUNT: number = COLUMNS * ROWS;
/** Maps get the plots below this one. That leaves room for those that are closing, and for removed ones. */
export const FIRST_INSTANCE_PLOT: number = 3 * MAPS_MAX;
/** The plots reach from the longitude of `MAPS_ORIGIN` to this one. */
export const PLOTS_EAST_LON: number = MAPS_ORIGIN.lon + COLUMNS * PLOT_UNITS;
/** No map is wider or higher. That leaves over 7,500 m between maps, more than any rule looks around. */
export const MAP_METRES_MAX = 4_096;
/** Players get things from up to five times their sight. */
export const MAPS_SIGHT_METRES_MAX = 1_500;

const MARGIN_UNITS = Math.floor((PLOT_UNITS - MAP_METRES_MAX * UNITS_PER_METRE) / 2);

/** Returns the top left corner of a plot's map, unless that is shifted. */
export function originOf(plot: number): LatLon {
  const row = Math.floor(plot / COLUMNS);
  const band = row % 2 === 0 ? row / 2 : -(row + 1) / 2;
  return {
    lat: MAPS_ORIGIN.lat + (band + 1) * PLOT_UNITS - MARGIN_UNITS,
    lon: MAPS_ORIGIN.lon + (plot % COLUMNS) * PLOT_UNITS + MARGIN_UNITS,
  };
}

export function isPlotIn(plot: number, { shift, x, y }: ZoneTile): boolean {
  const { lat, lon } = originOf(plot);
  return Math.floor(lon / 2 ** shift) === x && Math.floor(lat / 2 ** shift) === y;
}

/** Returns the number of the plot that holds a place, or -1. */
export function plotAt({ lat, lon }: LatLon): number {
  const column = Math.floor((lon - MAPS_ORIGIN.lon) / PLOT_UNITS);
  const band = Math.floor((lat - MAPS_ORIGIN.lat) / PLOT_UNITS);
  const row = band >= 0 ? 2 * band : -2 * band - 1;
  return column >= 0 && column < COLUMNS && row < ROWS ? row * COLUMNS + column : -1;
}
