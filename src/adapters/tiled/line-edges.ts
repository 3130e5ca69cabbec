// Lays the outlines of a map's thin walls and fences on the edges between its tiles.
//
// `map-obstacles.ts` calls it. Each corner moves to the nearest corner of a tile, and a slanted line becomes a staircase.
import type { MapPick } from '../../base/map-blocks.ts';
import type { MapEdge } from '../../base/tile-edges.ts';
import type { Point } from '../../base/tile-grid.ts';
import { fits, picksOn } from './blocked-rows.ts';
import { edgesOf } from './covered-tiles.ts';
import type { DrawnObject } from './map-objects.ts';
import type { DrawnLayer, TiledMap } from './tiled-map.ts';

/** A kept edge takes about 45 bytes, so more would nearly fill a world's data. */
const EDGES_MAX = 250_000;

/** Returns `undefined` if the picks fit no object and name no layer of objects. Throws `InvalidInputError`. */
export function lineEdges(
  map: TiledMap,
  picks: readonly MapPick[],
  kind: MapEdge['kind'],
): readonly MapEdge[] | undefined {
  const layers = map.layers.filter(({ hasTiles }) => !hasTiles);
  const objects = layers.flatMap((layer) => layer.objects.filter((object) => isPicked(object, layer, picks)));
  const isNamed = layers.some((layer) => picksOn(layer, picks).some((pick) => pick.layer !== undefined));
  if (objects.length === 0 && !isNamed) return undefined;
  const lines = objects.flatMap(({ shape }) => edgesOf({ ...shape, points: shape.points.map(nearestCorner) }));
  checkEdgeCount(
    map,
    lines.reduce((sum, [from, to]) => sum + lengthOf(from, to), 0),
  );
  const { width, height } = map.size;
  return lines
    .flatMap(([from, to]) => staircase(from, to, kind))
    .filter(({ x, y }) => x >= 0 && y >= 0 && x < width && y < height);
}

export function isPicked({ data, tile }: DrawnObject, layer: DrawnLayer, picks: readonly MapPick[]): boolean {
  return picksOn(layer, picks).some((pick) => fits(pick, { ...data, tile }));
}

export function checkEdgeCount({ part }: TiledMap, count: number): void {
  if (!(count <= EDGES_MAX)) throw part.refusal(`more than ${EDGES_MAX} edges block in it. Block whole tiles instead.`);
}

function nearestCorner({ x, y }: Point): Point {
  // Adding 0 turns -0 into 0.
  return { x: Math.round(x) + 0, y: Math.round(y) + 0 };
}

function lengthOf(from: Point, to: Point): number {
  return Math.abs(to.x - from.x) + Math.abs(to.y - from.y);
}

/** Both directions of a line give the same edges, so a flat shape encloses no tile. */
function staircase(from: Point, to: Point, kind: MapEdge['kind']): readonly MapEdge[] {
  if (to.x < from.x) return staircase(to, from, kind);
  const steps = lengthOf(from, to);
  const cornerAt = (step: number): Point => {
    const across = Math.round(((to.x - from.x) * step) / steps);
    return { x: from.x + across, y: from.y + Math.sign(to.y - from.y) * (step - across) };
  };
  return Array.from({ length: steps }, (_, step) => {
    const [one, next] = [cornerAt(step), cornerAt(step + 1)];
    return { x: one.x, y: Math.min(one.y, next.y), side: one.x === next.x ? 'left' : 'up', kind };
  });
}
