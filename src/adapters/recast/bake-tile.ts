// Runs Recast on one square of a level, and returns the floor in it.
//
// `bake-floor.ts` calls it for each tile. Recast sees metres from the tile's corner, because it counts in 32-bit floats.
// It leaves out Recast's filter of ledges: erosion keeps creatures from edges too, and the filter closes narrow stairs.
import type * as Recast from 'recast-navigation';
import { InvalidInputError } from '../../base/errors.ts';
import type { Mesh } from '../../base/levels/level.ts';
import { borderCells, type FloorMeasures, marginCells, type Tile, TILE_CM, uprightness } from './floor-tiles.ts';

/** Recast counts a column's height in 13 bits. */
const LAYERS_MAX = 8_000;
const LAYER_CM = 5;
/** Recast drops a smaller patch of floor, such as the top of a post. */
const PATCH_CM2_MIN = 2_500;
const MERGED_CM2_MAX = 160_000;
/** The floor only has to tell storeys apart. A creature's height comes from the solids. */
const HEIGHT_ERROR_METRES = 0.25;
const CORNERS_MAX = 6;

type Library = typeof Recast;

/** Returns nine numbers for each triangle: its corners in whole centimetres. */
export function bakeTile(recast: Library, solids: Mesh, tile: Tile, measures: FloorMeasures): number[] {
  const context = new recast.RecastBuildContext(false);
  const [columns, field] = [recast.allocHeightfield(), recast.allocCompactHeightfield()];
  const [contours, polygons, detail] = [recast.allocContourSet(), recast.allocPolyMesh(), recast.allocPolyMeshDetail()];
  const { cellCm } = tile;
  const layerCm = Math.max(LAYER_CM, Math.ceil((tile.top - tile.bottom) / LAYERS_MAX));
  const [margin, border] = [marginCells(measures, cellCm), borderCells(measures, cellCm)];
  const side = TILE_CM / cellCm + 2 * border;
  const [near, far] = [(-border * cellCm) / 100, (TILE_CM + border * cellCm) / 100];
  const least: Recast.Vector3Tuple = [near, 0, near];
  const most: Recast.Vector3Tuple = [far, (tile.top - tile.bottom) / 100 + 1, far];
  const height = Math.max(3, Math.floor((measures.height * 100) / layerCm));
  const climb = Math.min(climbLayers(tile, measures, layerCm), 2 * height);
  const cellsOf = (cm2: number): number => Math.ceil(cm2 / (cellCm * cellCm));
  try {
    must(recast.createHeightfield(context, columns, side, side, least, most, cellCm / 100, layerCm / 100), tile);
    must(rasterize(recast, context, columns, { solids, tile, slope: measures.slope, climb }), tile);
    recast.filterLowHangingWalkableObstacles(
      context,
      Math.min(climb, Math.round((measures.step * 100) / layerCm)),
      columns,
    );
    recast.filterWalkableLowHeightSpans(context, height, columns);
    must(
      recast.buildCompactHeightfield(context, height, climb, columns, field) &&
        recast.erodeWalkableArea(context, margin, field) &&
        recast.buildDistanceField(context, field) &&
        recast.buildRegions(context, field, border, cellsOf(PATCH_CM2_MIN), cellsOf(MERGED_CM2_MAX)) &&
        // An outline may stray by this many cells. That must be less than its margin, or it would cut a wall's corner.
        recast.buildContours(context, field, margin > 1 ? 1.1 : 0.8, 0, contours, 0) &&
        recast.buildPolyMesh(context, contours, CORNERS_MAX, polygons) &&
        recast.buildPolyMeshDetail(context, polygons, field, Math.max(1, cellCm / 40), HEIGHT_ERROR_METRES, detail),
      tile,
    );
    return cornersOf(detail, tile);
  } finally {
    recast.freeHeightfield(columns);
    recast.freeCompactHeightfield(field);
    recast.freeContourSet(contours);
    recast.freePolyMesh(polygons);
    recast.freePolyMeshDetail(detail);
    context.destroy();
  }
}

/** From one wide cell to the next, a slope rises by more than a step. Only a tile without walls may allow for that. */
function climbLayers({ cellCm, walls }: Tile, { step, slope }: FloorMeasures, layerCm: number): number {
  const slopeCm = Math.tan((Math.min(slope, 80) * Math.PI) / 180) * (walls === 0 ? cellCm : Math.min(cellCm, 20));
  return Math.max(Math.round((step * 100) / layerCm), Math.ceil(slopeCm / layerCm) + 1);
}

function rasterize(
  recast: Library,
  context: Recast.RecastBuildContext,
  columns: Recast.RecastHeightfield,
  { solids, tile, slope, climb }: { solids: Mesh; tile: Tile; slope: number; climb: number },
): boolean {
  const count = tile.triangles.length;
  const origin = [tile.x, tile.bottom, tile.z];
  const metres = new Float32Array(9 * count);
  // Rounding to centimetres makes a ramp of exactly the steepest slope a little steeper.
  const uprightnessMin = Math.cos(((slope + 0.5) * Math.PI) / 180);
  const kinds = Uint8Array.from(tile.triangles, (triangle, index) => {
    for (let at = 0; at < 9; at++) {
      const point = solids.corners[3 * triangle + Math.floor(at / 3)] ?? 0;
      metres[9 * index + at] = ((solids.points[3 * point + (at % 3)] ?? 0) - (origin[at % 3] ?? 0)) / 100;
    }
    // Solids hold players from both sides, so a floor whose front faces down carries creatures too.
    return uprightness(solids, triangle) >= uprightnessMin ? recast.Recast.RC_WALKABLE_AREA : 0;
  });
  const [points, corners] = [new recast.VerticesArray(), new recast.TrianglesArray()];
  const areas = new recast.TriangleAreasArray();
  try {
    points.copy(metres);
    corners.copy(Int32Array.from({ length: 3 * count }, (_, index) => index));
    areas.copy(kinds);
    return recast.rasterizeTriangles(context, points, 3 * count, corners, areas, count, columns, climb);
  } finally {
    for (const array of [points, corners, areas]) array.destroy();
  }
}

function cornersOf(detail: Recast.RecastPolyMeshDetail, { x, z, bottom }: Tile): number[] {
  const numbers: number[] = [];
  for (let polygon = 0; polygon < detail.nmeshes(); polygon++) {
    const [firstPoint, first] = [detail.meshes(4 * polygon), detail.meshes(4 * polygon + 2)];
    const end = first + detail.meshes(4 * polygon + 3);
    for (let triangle = first; triangle < end; triangle++) {
      for (let corner = 0; corner < 3; corner++) {
        const at = 3 * (firstPoint + detail.tris(4 * triangle + corner));
        const cmOf = (axis: number): number => Math.round(100 * detail.verts(at + axis));
        numbers.push(x + cmOf(0), bottom + cmOf(1), z + cmOf(2));
      }
    }
  }
  return numbers;
}

function must(hasWorked: boolean, { x, z }: Tile): void {
  if (hasWorked) return;
  const where = `x ${(x + TILE_CM / 2) / 100}, z ${(z + TILE_CM / 2) / 100}`;
  throw new InvalidInputError(
    `The level is too detailed for a walkable floor near ${where}. Give it simpler colliders`,
  );
}
