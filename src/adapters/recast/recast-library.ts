// Loads the optional package `recast-navigation`, and describes the parts that the bake uses.
//
// The package's own declarations import files without extensions, which TypeScript can't follow under `nodenext`.
import { InvalidInputError } from '../../base/errors.ts';

/** An object in the library's memory. The caller must free it. */
interface Kept<Name extends string> {
  readonly kept?: Name;
}

interface KeptArray {
  copy(numbers: readonly number[]): void;
  destroy(): void;
}

export interface Context {
  destroy(): void;
}

export type Columns = Kept<'heightfield'>;
type Field = Kept<'compact-heightfield'>;
type Contours = Kept<'contours'>;
type Polygons = Kept<'polygons'>;

export interface Detail {
  nmeshes(): number;
  /** Four numbers for each polygon: its first point, its points, its first triangle and its triangles. */
  meshes(index: number): number;
  /** Three numbers for each point. */
  verts(index: number): number;
  /** Four numbers for each triangle. The first three are points of its polygon. */
  tris(index: number): number;
}

export type Vector = readonly [x: number, y: number, z: number];

/** Lengths are metres. Sizes, heights and climbs count cells or layers. */
export interface Recast {
  init(): Promise<void>;
  readonly Recast: { readonly RC_WALKABLE_AREA: number };
  readonly RecastBuildContext: new (logs: boolean) => Context;
  readonly VerticesArray: new () => KeptArray;
  readonly TrianglesArray: new () => KeptArray;
  readonly TriangleAreasArray: new () => KeptArray;
  allocHeightfield(): Columns;
  allocCompactHeightfield(): Field;
  allocContourSet(): Contours;
  allocPolyMesh(): Polygons;
  allocPolyMeshDetail(): Detail;
  freeHeightfield(columns: Columns): void;
  freeCompactHeightfield(field: Field): void;
  freeContourSet(contours: Contours): void;
  freePolyMesh(polygons: Polygons): void;
  freePolyMeshDetail(detail: Detail): void;
  createHeightfield(
    ...given: [Context, Columns, width: number, depth: number, least: Vector, most: Vector, cell: number, layer: number]
  ): boolean;
  rasterizeTriangles(
    ...given: [
      Context,
      points: KeptArray,
      count: number,
      corners: KeptArray,
      areas: KeptArray,
      count: number,
      Columns,
      climb: number,
    ]
  ): boolean;
  filterLowHangingWalkableObstacles(context: Context, climb: number, columns: Columns): void;
  filterLedgeSpans(context: Context, height: number, climb: number, columns: Columns): void;
  filterWalkableLowHeightSpans(context: Context, height: number, columns: Columns): void;
  buildCompactHeightfield(...given: [Context, height: number, climb: number, Columns, Field]): boolean;
  erodeWalkableArea(context: Context, radius: number, field: Field): boolean;
  buildDistanceField(context: Context, field: Field): boolean;
  buildRegions(...given: [Context, Field, border: number, cellsMin: number, mergedCellsMax: number]): boolean;
  buildContours(...given: [Context, Field, errorMax: number, edgeMax: number, Contours, flags: number]): boolean;
  buildPolyMesh(context: Context, contours: Contours, cornersMax: number, polygons: Polygons): boolean;
  buildPolyMeshDetail(...given: [Context, Polygons, Field, spacing: number, errorMax: number, Detail]): boolean;
}

export async function loadRecast(): Promise<Recast> {
  const library: object = await import('recast-navigation');
  if (!isRecast(library)) {
    throw new InvalidInputError(
      "This version of recast-navigation can't bake a level. Install the one that BlueMarble names",
    );
  }
  await library.init();
  return library;
}

function isRecast(library: object): library is Recast {
  return ['init', 'TriangleAreasArray', 'buildPolyMeshDetail'].every((name) => name in library);
}
