// Bakes the walkable floor of a level from its solids.
//
// The import of a level calls it once, and keeps the integers. No replay runs Recast, so its results may change.
import { islandAt } from '../../base/levels/floor-connection.ts';
import { isInsideSolid } from '../../base/levels/floor-inside.ts';
import { between, sideOf, wholeAt } from '../../base/levels/floor-lines.ts';
import { cornerOf } from '../../base/levels/floor-squares.ts';
import { creatureOf, type FlooredLevel, floorOf } from '../../base/levels/floor.ts';
import { type At, type FloorMesh, LEVEL_CM_MAX, type Mesh, type Point3 } from '../../base/levels/level.ts';
import { Solids } from '../../base/levels/solids.ts';
import { bakeTile } from './bake-tile.ts';
import { closedDoorways, type FloorMeasures, tilesOf } from './floor-tiles.ts';
import { loadRecast } from './recast-library.ts';

export type { FloorMeasures } from './floor-tiles.ts';

/** Recast rounds heights up, by this much and by the slope across a cell. */
const ROUNDING_CM = 20;

/**
 * Returns the triangles on which creatures of these measures can stand. There are none if the level has no floor.
 * Floor inside a closed block is left out, unless one of the `objects` stands on it. It loads `recast-navigation`.
 * It adds to `warnings` if the level is too large to keep all doorways.
 */
export async function bakeFloor(
  mesh: Mesh,
  measures: FloorMeasures,
  objects: readonly Point3[] = [],
  warnings: string[] = [],
): Promise<FloorMesh> {
  const recast = await loadRecast();
  const solids = new Solids(mesh);
  const floor = new GrowingMesh();
  const tiles = tilesOf(mesh, measures);
  warnings.push(...closedDoorways(tiles));
  for (const tile of tiles) {
    const onGround = (at: At): At => {
      const y = solids.below({ ...at, y: at.y + ROUNDING_CM }, 2 * (ROUNDING_CM + Math.ceil(tile.cellCm)));
      return { ...at, y: y ?? at.y };
    };
    for (const [a, b, c] of bakeTile(recast, mesh, tile, measures)) {
      // Recast makes slivers along straight edges, and rounding may flatten or turn them.
      if (sideOf(a, b, c) > 0) floor.add([a, b, c], onGround);
    }
  }
  const creature = { heightCm: Math.round(measures.height * 100), stepCm: Math.round(measures.step * 100) };
  return { ...withoutInsides({ floor: { ...floor.mesh, creature }, solids }, objects), creature };
}

/** Recast sees only surfaces, so it finds a floor inside each large block. */
function withoutInsides(level: FlooredLevel, objects: readonly Point3[]): Mesh {
  const { floor: whole, solids } = level;
  const index = floorOf(whole);
  const kept = new Set(objects.map(({ x, y, z }) => islandAt(level, wholeAt({ x: x * 100, y: y * 100, z: z * 100 }))));
  const cornersOf = (triangle: number): [At, At, At] => [
    cornerOf(whole, 3 * triangle),
    cornerOf(whole, 3 * triangle + 1),
    cornerOf(whole, 3 * triangle + 2),
  ];
  const count = whole.corners.length / 3;
  for (let triangle = 0; triangle < count; triangle++) {
    if (kept.has(index.islandOf(triangle))) continue;
    const [a, b, c] = cornersOf(triangle);
    const middle = wholeAt(between(between(a, b, 1 / 2), c, 1 / 3), creatureOf(level).heightCm / 2);
    if (!isInsideSolid(solids, middle, 2 * LEVEL_CM_MAX)) kept.add(index.islandOf(triangle));
  }
  const floor = new GrowingMesh();
  for (let triangle = 0; triangle < count; triangle++) {
    if (kept.has(index.islandOf(triangle))) floor.add(cornersOf(triangle));
  }
  return floor.mesh;
}

/** Triangles with equal corners share their points. */
class GrowingMesh {
  readonly #numbers = new Map<string, number>();
  readonly #points: number[] = [];
  readonly #corners: number[] = [];

  get mesh(): Mesh {
    return { points: Int32Array.from(this.#points), corners: Uint32Array.from(this.#corners) };
  }

  /** `moved` adjusts each new point. */
  add(corners: readonly At[], moved: (at: At) => At = (at) => at): void {
    for (const corner of corners) {
      const key = `${corner.x} ${corner.y} ${corner.z}`;
      if (!this.#numbers.has(key)) {
        const { x, y, z } = moved(corner);
        this.#numbers.set(key, this.#points.push(x, y, z) / 3 - 1);
      }
      this.#corners.push(this.#numbers.get(key) ?? 0);
    }
  }
}
