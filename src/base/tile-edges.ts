// Describes the edges between tiles that block: thin walls, fences and the sides of one-way tiles.
//
// Steps, sight and paths all ask `edgeStops`. A tile has one byte, with two bits for each side by which one may leave it.
// Their values are those of tiles: `WATER` stops steps, and `WALL` stops sight too.
import { GROUND, type Point, type TileGrid, WALL, WATER } from './tile-grid.ts';

/** In the order of their bits, from the lowest. */
export const SIDES = ['up', 'right', 'down', 'left'] as const;
export type Side = (typeof SIDES)[number];
export const EDGE_KINDS = ['wall', 'fence', 'no-exit'] as const;

const STEPS: Readonly<Record<Side, Point>> = {
  up: { x: 0, y: -1 },
  right: { x: 1, y: 0 },
  down: { x: 0, y: 1 },
  left: { x: -1, y: 0 },
};
export const OPPOSITE: Readonly<Record<Side, Side>> = { up: 'down', right: 'left', down: 'up', left: 'right' };

/** A side of a tile that blocks. `x` and `y` are the tile's column and row. */
export interface MapEdge extends Point {
  /** The side of that tile. */
  readonly side: 'up' | 'right' | 'down' | 'left';
  /** A `fence` stops steps in both directions, and a `wall` stops sight too. `no-exit` stops only steps out of the tile. */
  readonly kind: 'wall' | 'fence' | 'no-exit';
}

export function tileBeside({ x, y }: Point, side: Side): Point {
  return { x: x + STEPS[side].x, y: y + STEPS[side].y };
}

/** Returns the same grid if the list is empty. Of two edges at one side, the stronger one counts. */
export function withEdges(grid: TileGrid, listed: readonly MapEdge[]): TileGrid {
  if (listed.length === 0) return grid;
  const { width, height } = grid;
  const edges = new Uint8Array(width * height);
  const bar = ({ x, y }: Point, side: Side, value: number): void => {
    if (x < 0 || y < 0 || x >= width || y >= height) return;
    const [byte, shift] = [edges[y * width + x] ?? 0, 2 * SIDES.indexOf(side)];
    if (value > ((byte >> shift) & 3)) edges[y * width + x] = (byte & ~(3 << shift)) | (value << shift);
  };
  for (const edge of listed) {
    const value = edge.kind === 'wall' ? WALL : WATER;
    bar(edge, edge.side, value);
    if (edge.kind !== 'no-exit') bar(tileBeside(edge, edge.side), OPPOSITE[edge.side], value);
  }
  return { ...grid, edges };
}

/**
 * Returns what the edges stop on the way from a tile to one of its eight neighbours. A diagonal needs both ways around
 * the corner. `across` and `down` are -1, 0 or 1, and `tile` is -1 outside the map.
 */
export function edgeStops({ edges, width }: TileGrid, tile: number, across: number, down: number): number {
  if (edges === undefined || tile < 0) return GROUND;
  const sideways = across > 0 ? 2 : 6;
  const upright = down > 0 ? 4 : 0;
  if (across === 0 || down === 0) return sideAt(edges, tile, down === 0 ? sideways : upright);
  return Math.max(
    sideAt(edges, tile, sideways),
    sideAt(edges, tile + across, upright),
    sideAt(edges, tile, upright),
    sideAt(edges, tile + down * width, sideways),
  );
}

function sideAt(edges: Uint8Array, tile: number, shift: number): number {
  return ((edges[tile] ?? 0) >> shift) & 3;
}
