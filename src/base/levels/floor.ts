// Indexes the walkable floor of a level: its triangles by place, their links, and the islands that they form.
//
// All instances of a level share one index. It follows from the mesh alone, and building it costs a rule no steps.
// So it makes no difference to a replay when a node builds it.
import { type District, districtsOf } from './floor-districts.ts';
import { type FloorLinks, linksOf } from './floor-links.ts';
import { FloorSquares } from './floor-squares.ts';
import type { CreatureSize, FloorMesh, Mesh } from './level.ts';
import type { Solids } from './solids.ts';

/** The parts of a level that the queries of its floor need. */
export interface FlooredLevel {
  readonly floor: FloorMesh;
  readonly solids: Solids;
}

const USUAL_CREATURE: CreatureSize = { heightCm: 180, stepCm: 40 };

/** The players' `body` doesn't count here. A floor may lead where they don't fit. */
export function creatureOf({ floor }: FlooredLevel): CreatureSize {
  return floor.creature ?? USUAL_CREATURE;
}

const floors = new WeakMap<Mesh, Floor>();

export function floorOf(mesh: Mesh): Floor {
  const known = floors.get(mesh);
  if (known !== undefined) return known;
  const floor = new Floor(mesh);
  floors.set(mesh, floor);
  return floor;
}

export class Floor {
  readonly squares: FloorSquares;
  readonly links: FloorLinks;
  readonly #districts: readonly District[];

  constructor(mesh: Mesh) {
    this.squares = new FloorSquares(mesh);
    this.links = linksOf(mesh, this.squares);
    this.#districts = districtsOf(mesh, this.links);
  }

  districtOf(triangle: number): District {
    const district = this.#districts[triangle];
    if (district === undefined) throw new RangeError(`The floor has no triangle ${triangle}`);
    return district;
  }

  /** With all doors open, a creature can walk between two triangles if they have the same island. */
  islandOf(triangle: number): number {
    return this.districtOf(triangle).island;
  }
}
