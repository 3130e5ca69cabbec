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
/** Sixteen tiles of this size hold all plots of instances. A split prefers to move them whole. */
export const BLOCK_SHIFT = 24;
const PLOT_UNITS = 2 ** PLOT_SHIFT;
const COLUMNS = 128;
/** Rows alternate north and south of the equator. Within 1.3 degrees of it, a tile is square to 0.03 %. */
const ROWS = 24;

export const PLOT_COUNT: number = COLUMNS * ROWS;
/** Maps get the plots below this one. That leaves room for those that are closing, and for removed ones. */
export const FIRST_INSTANCE_PLOT: number = 3 * MAPS_MAX;
/** The plots reach from the longitude of `MAPS_ORIGIN` to this one. */
export const PLOTS_EAST_LON: number = MAPS_ORIGIN.lon + COLUMNS * PLOT_UNITS;
/** No map on such a plot is wider or higher. That leaves over 7,500 m between maps, more than any rule looks around. */
export const MAP_METRES_MAX = 4_096;
/** Players get things from up to five times their sight. */
export const MAPS_SIGHT_METRES_MAX = 1_500;

/** Large plots have the numbers from `PLOT_COUNT` on. They lie north and south of the others, each 46.7 km wide. */
const LARGE_PLOT_SHIFT = 22;
export const LARGE_MAP_METRES_MAX = 16_384;
/** That leaves large plots for maps that are closing, and for removed ones. */
export const LARGE_MAPS_MAX = 32;

/** Describes the plots of one size. Rows count outwards from the equator, in plots of that size. */
interface Grid {
  readonly firstPlot: number;
  readonly units: number;
  readonly columns: number;
  readonly firstRow: number;
  readonly rows: number;
  readonly metresMax: number;
}

const USUAL: Grid = {
  firstPlot: 0,
  units: PLOT_UNITS,
  columns: COLUMNS,
  firstRow: 0,
  rows: ROWS,
  metresMax: MAP_METRES_MAX,
};
const LARGE: Grid = {
  firstPlot: PLOT_COUNT,
  units: 2 ** LARGE_PLOT_SHIFT,
  columns: COLUMNS / 4,
  firstRow: ROWS / 4,
  rows: 12,
  metresMax: LARGE_MAP_METRES_MAX,
};

/** Names a map or an instance, and the plot on which it lies. */
export interface MapOnPlot {
  readonly id: number;
  readonly plot: number;
}

export function isLargePlot(plot: number): boolean {
  return plot >= PLOT_COUNT;
}

/** Returns the top left corner of a plot's map, unless that is shifted. */
export function originOf(plot: number): LatLon {
  const { units, metresMax } = isLargePlot(plot) ? LARGE : USUAL;
  return placeIn(plot, Math.floor((units - metresMax * UNITS_PER_METRE) / 2));
}

/** Returns a place that lies on the plot, and never on its map. */
export function cornerOf(plot: number): LatLon {
  return placeIn(plot, 1);
}

function placeIn(plot: number, marginUnits: number): LatLon {
  const { firstPlot, units, columns, firstRow } = isLargePlot(plot) ? LARGE : USUAL;
  const row = firstRow + Math.floor((plot - firstPlot) / columns);
  const band = row % 2 === 0 ? row / 2 : -(row + 1) / 2;
  return {
    lat: MAPS_ORIGIN.lat + (band + 1) * units - marginUnits,
    lon: MAPS_ORIGIN.lon + ((plot - firstPlot) % columns) * units + marginUnits,
  };
}

/** Returns the size of the zone's tile that is the plot at a place. No zone may take a smaller one there. */
export function plotShiftAt(place: LatLon): number {
  return isLargePlot(plotAt(place)) ? LARGE_PLOT_SHIFT : PLOT_SHIFT;
}

export function isPlotIn(plot: number, { shift, x, y }: ZoneTile): boolean {
  const { lat, lon } = originOf(plot);
  return Math.floor(lon / 2 ** shift) === x && Math.floor(lat / 2 ** shift) === y;
}

/** Returns the number of the plot that holds a place, or -1. */
export function plotAt(place: LatLon): number {
  const plot = plotIn(USUAL, place);
  return plot < 0 ? plotIn(LARGE, place) : plot;
}

function plotIn({ firstPlot, units, columns, firstRow, rows }: Grid, { lat, lon }: LatLon): number {
  const column = Math.floor((lon - MAPS_ORIGIN.lon) / units);
  const band = Math.floor((lat - MAPS_ORIGIN.lat) / units);
  const row = (band >= 0 ? 2 * band : -2 * band - 1) - firstRow;
  return column >= 0 && column < columns && row >= 0 && row < rows ? firstPlot + row * columns + column : -1;
}
