// Runs Recast on one square of a level, and returns the floor in it.
//
// `bake-floor.ts` calls it for each tile. Recast sees metres from the tile's corner, because it counts in 32-bit floats.
import { InvalidInputError } from '../../base/errors.ts';
import type { At, Mesh } from '../../base/levels/level.ts';
import {
  borderCells,
  type FloorMeasures,
  isWall,
  marginCells,
  spanOf,
  type Tile,
  TILE_CM,
  uprightness,
} from './floor-tiles.ts';
import type { Columns, Context, Detail, Recast, Vector } from './recast-library.ts';

/** Recast counts a column's height in 13 bits, and the room above a floor in 8. */
const LAYERS_MAX = 8_000;
const BODY_LAYERS_MAX = 250;
const LAYER_CM = 5;
/** Recast drops a smaller patch of floor, such as the top of a post. */
const PATCH_CM2_MIN = 2_500;
const MERGED_CM2_MAX = 160_000;
/** The floor only has to tell storeys apart. A creature's height comes from the solids. */
const HEIGHT_ERROR_METRES = { fine: 0.25, coarse: 0.4 } as const;
const CORNERS_MAX = 6;

type Triangle = readonly [At, At, At];

interface Surfaces {
  /** Nine numbers for each triangle. */
  readonly metres: number[];
  /** Whether each triangle is gentle enough to walk on. */
  readonly kinds: boolean[];
}

export function bakeTile(recast: Recast, solids: Mesh, tile: Tile, measures: FloorMeasures): Triangle[] {
  const context = new recast.RecastBuildContext(false);
  const [columns, field] = [recast.allocHeightfield(), recast.allocCompactHeightfield()];
  const [contours, polygons, detail] = [recast.allocContourSet(), recast.allocPolyMesh(), recast.allocPolyMeshDetail()];
  const { cellCm } = tile;
  const layerCm = Math.ceil(
    Math.max(LAYER_CM, (tile.top - tile.bottom + 1_000) / LAYERS_MAX, (measures.height * 100) / BODY_LAYERS_MAX),
  );
  const [margin, border] = [marginCells(measures, cellCm), borderCells(measures, cellCm)];
  const side = TILE_CM / cellCm + 2 * border;
  const [near, far] = [(-border * cellCm) / 100, (TILE_CM + border * cellCm) / 100];
  const least: Vector = [near, 0, near];
  const most: Vector = [far, (tile.top - tile.bottom) / 100 + 10, far];
  const height = Math.max(3, Math.floor((measures.height * 100) / layerCm));
  const step = Math.round((measures.step * 100) / layerCm);
  const slope = Math.ceil((Math.tan((Math.min(measures.slope, 70) * Math.PI) / 180) * cellCm) / layerCm);
  // From one wide cell to the next, a slope rises by more than a step.
  const climb = Math.max(step, slope);
  const isCoarse = cellCm > 20;
  const heightError = HEIGHT_ERROR_METRES[isCoarse ? 'coarse' : 'fine'];
  const surfaces = surfacesOf(solids, tile, measures, isCoarse ? (climb - step) * layerCm : 0);
  const cellsOf = (cm2: number): number => Math.ceil(cm2 / (cellCm * cellCm));
  try {
    must(recast.createHeightfield(context, columns, side, side, least, most, cellCm / 100, layerCm / 100), tile);
    must(rasterize(recast, context, columns, { ...surfaces, climb }), tile);
    recast.filterLowHangingWalkableObstacles(context, step, columns);
    // This stops a climb by two steps at once. Among wide cells, it would mistake a slope for that.
    if (!isCoarse) recast.filterLedgeSpans(context, height, Math.max(step, 2 * slope), columns);
    recast.filterWalkableLowHeightSpans(context, height, columns);
    must(
      recast.buildCompactHeightfield(context, height, climb, columns, field) &&
        recast.erodeWalkableArea(context, margin, field) &&
        recast.buildDistanceField(context, field) &&
        recast.buildRegions(context, field, border, cellsOf(PATCH_CM2_MIN), cellsOf(MERGED_CM2_MAX)) &&
        // An outline strays by at most one cell. With more, it could cut a wall's corner.
        recast.buildContours(context, field, 1, 0, contours, 0) &&
        recast.buildPolyMesh(context, contours, CORNERS_MAX, polygons) &&
        recast.buildPolyMeshDetail(context, polygons, field, Math.max(1, cellCm / 40), heightError, detail),
      tile,
    );
    return trianglesOf(detail, tile);
  } finally {
    recast.freeHeightfield(columns);
    recast.freeCompactHeightfield(field);
    recast.freeContourSet(contours);
    recast.freePolyMesh(polygons);
    recast.freePolyMeshDetail(detail);
    context.destroy();
  }
}

function rasterize(
  recast: Recast,
  context: Context,
  columns: Columns,
  { metres, kinds, climb }: Surfaces & { readonly climb: number },
): boolean {
  const [points, corners] = [new recast.VerticesArray(), new recast.TrianglesArray()];
  const areas = new recast.TriangleAreasArray();
  try {
    points.copy(metres);
    corners.copy(Array.from({ length: 3 * kinds.length }, (_, index) => index));
    areas.copy(kinds.map((isWalkable) => (isWalkable ? recast.Recast.RC_WALKABLE_AREA : 0)));
    return recast.rasterizeTriangles(context, points, 3 * kinds.length, corners, areas, kinds.length, columns, climb);
  } finally {
    for (const array of [points, corners, areas]) array.destroy();
  }
}

/** `extraClimbCm` says how much more than a step Recast will climb. Walls grow by as much, so that they still stop it. */
function surfacesOf(solids: Mesh, tile: Tile, { step, slope }: FloorMeasures, extraClimbCm: number): Surfaces {
  const origin = [tile.x, tile.bottom, tile.z];
  // Rounding to centimetres makes a ramp of exactly the steepest slope a little steeper.
  const uprightnessMin = Math.cos(((slope + 0.5) * Math.PI) / 180);
  const surfaces: Surfaces = { metres: [], kinds: [] };
  const add = (triangle: number, isWalkable: boolean, upCm: number): void => {
    for (let at = 0; at < 9; at++) {
      const point = solids.corners[3 * triangle + Math.floor(at / 3)] ?? 0;
      const cm = (solids.points[3 * point + (at % 3)] ?? 0) - (origin[at % 3] ?? 0);
      surfaces.metres.push((at % 3 === 1 ? cm + upCm : cm) / 100);
    }
    surfaces.kinds.push(isWalkable);
  };
  for (const triangle of tile.triangles) {
    // Solids hold players from both sides, so a floor whose front faces down carries creatures too.
    add(triangle, uprightness(solids, triangle) >= uprightnessMin, 0);
    if (extraClimbCm <= 0 || !isWall(solids, triangle)) continue;
    const [bottom, top] = spanOf(solids, triangle, 1);
    if (top - bottom > step * 100) add(triangle, false, 2 * extraClimbCm + step * 100);
  }
  return surfaces;
}

function trianglesOf(detail: Detail, { x, z, bottom }: Tile): Triangle[] {
  const triangles: Triangle[] = [];
  for (let polygon = 0; polygon < detail.nmeshes(); polygon++) {
    const [firstPoint, first] = [detail.meshes(4 * polygon), detail.meshes(4 * polygon + 2)];
    const end = first + detail.meshes(4 * polygon + 3);
    const cornerAt = (index: number): At => {
      const cmOf = (axis: number): number =>
        Math.round(100 * detail.verts(3 * (firstPoint + detail.tris(index)) + axis));
      return { x: x + cmOf(0), y: bottom + cmOf(1), z: z + cmOf(2) };
    };
    for (let at = 4 * first; at < 4 * end; at += 4) triangles.push([cornerAt(at), cornerAt(at + 1), cornerAt(at + 2)]);
  }
  return triangles;
}

function must(hasWorked: boolean, { x, z }: Tile): void {
  if (hasWorked) return;
  const where = `x ${(x + TILE_CM / 2) / 100}, z ${(z + TILE_CM / 2) / 100}`;
  throw new InvalidInputError(
    `The level is too detailed for a walkable floor near ${where}. Give it simpler colliders`,
  );
}
