// Finds the tiles that a shape covers. All points are in tiles.
//
// A shape covers each tile whose middle lies in it. A line, or a shape too thin for that, covers the tiles that it crosses.
import type { Point } from '../../base/tile-grid.ts';
import { rangeOf, type Shape } from './map-objects.ts';
import type { MapSize } from './tile-layers.ts';

type Edge = readonly [Point, Point];
/** The tiles of one row, from `left` to before `right`. */
type Span = readonly [y: number, left: number, right: number];

/** Returns the rows of the map that a shape touches. */
export function rowsOf({ points }: Shape, { height }: MapSize): readonly number[] {
  const [top, bottom] = rangeOf(points.map(({ y }) => y));
  const first = Math.max(0, Math.floor(top));
  return Array.from({ length: Math.min(height, Math.ceil(bottom)) - first }, (_, at) => first + at);
}

/** Leaves out the tiles beyond the map. */
export function coveredTiles(shape: Shape, size: MapSize): readonly Span[] {
  const [edges, rows] = [edgesOf(shape), rowsOf(shape, size)];
  const inside = shape.isLine ? [] : rows.flatMap((y) => spansInside(edges, y)).filter(hasTiles);
  const spans = inside.length > 0 ? inside : rows.flatMap((y) => edges.flatMap((edge) => spansCrossed(edge, y)));
  return spans.map(([y, left, right]): Span => [y, Math.max(0, left), Math.min(size.width, right)]).filter(hasTiles);
}

/** Returns true if a line runs on the border between two tiles, where it covers neither. */
export function runsBetweenTiles(shape: Shape, { width, height }: MapSize): boolean {
  const isOnBorder = (from: number, to: number, side: number): boolean =>
    from === to && Number.isInteger(from) && from > 0 && from < side;
  return shape.isLine && edgesOf(shape).some(([a, b]) => isOnBorder(a.x, b.x, width) || isOnBorder(a.y, b.y, height));
}

function hasTiles([, left, right]: Span): boolean {
  return left < right;
}

export function edgesOf({ points, isLine }: Shape): readonly Edge[] {
  const edges = points.map((to, at): Edge => [points.at(at - 1) ?? to, to]);
  return edges.slice(isLine ? 1 : 0).filter(([a, b]) => a.x !== b.x || a.y !== b.y);
}

function spansInside(edges: readonly Edge[], y: number): readonly Span[] {
  const middle = y + 0.5;
  const crossing = edges.filter(([a, b]) => a.y < middle !== b.y < middle);
  const xs = crossing.map((edge) => Math.round(xAt(edge, middle))).sort((one, other) => one - other);
  return xs.flatMap((x, at): readonly Span[] => (at % 2 === 0 ? [[y, x, xs[at + 1] ?? x]] : []));
}

function spansCrossed(edge: Edge, y: number): readonly Span[] {
  const [top, bottom] = rangeOf(edge.map((end) => end.y));
  if (bottom <= y || top >= y + 1) return [];
  const ends = [Math.max(top, y), Math.min(bottom, y + 1)];
  const [left, right] = rangeOf(top === bottom ? edge.map(({ x }) => x) : ends.map((end) => xAt(edge, end)));
  return [[y, Math.floor(left), Math.ceil(right)]];
}

function xAt([a, b]: Edge, y: number): number {
  return a.x + ((b.x - a.x) * (y - a.y)) / (b.y - a.y);
}
