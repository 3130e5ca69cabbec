// Converts between the way that Tiled draws a map and the square grid that servers use.
//
// `tiled-map.ts` makes one for each map. Flat pixels run along the grid's axes, and screen pixels are as drawn.
// Invariant: an orthogonal map's numbers pass unchanged, so its digest stays.
import { type Point, SIDE_TILES_MAX } from '../../base/tile-grid.ts';
import type { MapSize } from './tile-layers.ts';
import { shown, type TiledPart } from './tiled-part.ts';

/** Rounding keeps a line along an axis exactly straight. */
const STEPS_PER_PIXEL = 1_000_000;

export interface Projection {
  /** The size of the servers' grid. */
  readonly size: MapSize;
  /** A tile's sides, in flat pixels. */
  readonly tile: Point;
  /** The screen's 0, 0, in flat pixels. */
  readonly corner: Point;
  /** Whether tiles are drawn as diamonds. */
  readonly hasDiamonds: boolean;
  /** The point of a tile object that its position names, unless its tileset says another. */
  readonly alignment: 'bottom' | 'bottomleft';
  /** Converts the numbers that the file has for an object to screen pixels. */
  readonly toScreen: (stored: Point) => Point;
  /** Converts a distance on the screen to flat pixels. */
  readonly toFlat: (screen: Point) => Point;
  /** Returns the number of the grid's tile for a column and a row of the file. */
  readonly tileOf: (x: number, y: number) => number;
  /** The columns and rows of a staggered file. They don't fill the grid. */
  readonly staggered?: MapSize;
}

const same = (point: Point): Point => point;

/** `size` has the file's columns and rows. Throws `InvalidInputError`. */
export function projectionOf(map: TiledPart, tile: Point, size: MapSize): Projection {
  const tileOf = (x: number, y: number): number => y * size.width + x;
  const plain: Projection = {
    size,
    tile,
    corner: { x: 0, y: 0 },
    hasDiamonds: false,
    alignment: 'bottomleft',
    toScreen: same,
    toFlat: same,
    tileOf,
  };
  const orientation = map.text('orientation', 'orthogonal');
  if (orientation === 'orthogonal') return plain;
  if (orientation === 'oblique') return oblique(map, plain);
  if (orientation === 'isometric') return isometric(plain);
  if (orientation === 'staggered') return staggered(map, plain);
  throw map.refusal(
    `${shown(orientation)} maps aren't supported, because servers need tiles with four sides. ` +
      'In Tiled, choose another Orientation under Map > Map Properties.',
  );
}

function oblique(map: TiledPart, plain: Projection): Projection {
  const [across, down] = [map.number('skewx', 0) / plain.tile.y, map.number('skewy', 0) / plain.tile.x];
  const area = 1 - across * down;
  if (area === 0) throw map.refusal('its skew flattens each tile to a line. Change it under Map > Map Properties.');
  return {
    ...plain,
    toScreen: ({ x, y }) => ({ x: x + across * y, y: y + down * x }),
    toFlat: ({ x, y }) => rounded((x - across * y) / area, (y - down * x) / area),
  };
}

/** Tiled measures both axes of such a map in the height of a tile. */
function isometric(plain: Projection): Projection {
  const stretch = plain.tile.x / plain.tile.y;
  return {
    ...plain,
    tile: { x: plain.tile.y, y: plain.tile.y },
    hasDiamonds: true,
    alignment: 'bottom',
    toScreen: ({ x, y }) => ({ x: ((x - y) * stretch) / 2, y: (x + y) / 2 }),
    toFlat: ({ x, y }) => rounded(y + x / stretch, y - x / stretch),
  };
}

/** The diamonds of a staggered map form an isometric grid, from which the file has cut a rectangle. */
function staggered(map: TiledPart, plain: Projection): Projection {
  const { width, height } = plain.size;
  const isByColumn = map.text('staggeraxis', 'y') === 'x';
  const shifted = map.text('staggerindex', 'odd') === 'odd' ? 1 : 0;
  const turned = (column: number, row: number): Point => {
    const shift = (isByColumn ? column : row) % 2 === shifted ? 0.5 : 0;
    const [x, y] = isByColumn ? [column / 2, row + shift] : [column + shift, row / 2];
    return { x: y + x, y: y - x };
  };
  const outermost = (count: number): readonly number[] =>
    [0, 1, count - 2, count - 1].filter((at) => at >= 0 && at < count);
  const corners = outermost(width).flatMap((column) => outermost(height).map((row) => turned(column, row)));
  const [xs, ys] = [corners.map(({ x }) => x), corners.map(({ y }) => y)];
  const [left, top] = [Math.min(...xs), Math.min(...ys)];
  const size = { width: Math.max(...xs) - left + 1, height: Math.max(...ys) - top + 1 };
  if (Math.max(size.width, size.height) > SIDE_TILES_MAX)
    throw map.refusal(`its diagonals have more than ${SIDE_TILES_MAX} tiles. Use Map > Resize Map in Tiled.`);
  return {
    ...isometric(plain),
    size,
    staggered: plain.size,
    corner: { x: (-0.5 - left) * plain.tile.y, y: (0.5 - top) * plain.tile.y },
    alignment: 'bottomleft',
    toScreen: same,
    tileOf(column, row) {
      const { x, y } = turned(column, row);
      return (y - top) * size.width + x - left;
    },
  };
}

function rounded(x: number, y: number): Point {
  return { x: Math.round(x * STEPS_PER_PIXEL) / STEPS_PER_PIXEL, y: Math.round(y * STEPS_PER_PIXEL) / STEPS_PER_PIXEL };
}
