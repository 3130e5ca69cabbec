// Says where the log may keep a player on a level, and which ground lies under a place. Doors don't count.
//
// The log asks for each saved place, move and spawn point. Replays depend on the results, so they must never change.
// A solid is only a skin of triangles, so a body has room inside a rock. This file knows that nobody belongs there.
import { BodyRoom, LINE_CM_MAX } from './body-room.ts';
import { islandAt } from './floor-connection.ts';
import { type FlooredLevel, floorOf } from './floor.ts';
import type { At, Body, Mesh, Point3 } from './level.ts';
import type { Solids } from './solids.ts';

/** A move to a place up to this high above the ground ends on the ground. */
export const DROP_CM_MAX = 200;
/** A place may lie this far in the ground, because a creature's straight leg cuts through bumps. */
const SUNK_CM = 35;
/** The primary asks about the saved place of each online player in each tick. */
const REMEMBERED_MAX = 2 ** 16;
const CM_PER_SIDE = 2 ** 20;
const DOWN: Point3 = { x: 0, y: -1, z: 0 };
/** Up comes first, because the sky ends most searches. A block may be open at its bottom. */
const OUTWARDS: readonly Point3[] = [
  { x: 0, y: 1, z: 0 },
  { x: 1, y: 0, z: 0 },
  { x: -1, y: 0, z: 0 },
  { x: 0, y: 0, z: 1 },
  { x: 0, y: 0, z: -1 },
];
/** A line from a place in a block ends after this many surfaces. */
const SURFACES_MAX = 16;
/** Floor is looked for under these shares of a free line. */
const OUTLOOKS = [0.5, 0.9];

export class Footing {
  readonly solids: Solids;
  readonly room: BodyRoom;
  /** The body's height in centimetres. */
  readonly height: number;
  /** A surface up to this high above a place is its ground. */
  readonly knee: number;
  /** From these islands of the floor, a creature can walk to an object. */
  readonly usedIslands: ReadonlySet<number>;
  readonly #level: FlooredLevel;
  /** Has the last answer of `keptHeight` for each spot. */
  readonly #remembered = new Map<number, { readonly asked: number; readonly kept: number | undefined }>();

  /** `marks` are the positions of the level's objects. */
  constructor(level: FlooredLevel & { readonly body: Body }, marks: readonly At[]) {
    this.solids = level.solids;
    this.room = new BodyRoom(level.solids, level.body);
    this.height = Math.round(100 * level.body.height);
    this.knee = Math.min(SUNK_CM, Math.round(this.height / 2));
    this.#level = level;
    const marked = marks.flatMap((at) => islandAt(level, this.groundUnder(at) ?? at) ?? []);
    this.usedIslands = new Set(marked.length > 0 ? marked : [largestIsland(level.floor)]);
  }

  /** Returns the surface under a point, whether or not a body has room there. */
  groundUnder(at: At): At | undefined {
    const { solids } = this;
    const under = this.ceilingOver(at) === undefined ? undefined : solids.below(at, LINE_CM_MAX);
    const y = under ?? solids.below(raised(at, this.knee), LINE_CM_MAX);
    return y === undefined ? undefined : { x: at.x, y, z: at.z };
  }

  /** Returns the height of a surface that faces down, up to the knee. A lamp there isn't sunk in the next storey's floor. */
  ceilingOver(at: At): number | undefined {
    const { solids, knee } = this;
    const share = solids.firstHit(raised(at, 1), raised(at, knee));
    if (share === Infinity || !facesAlong(solids.mesh, solids.hit, DOWN)) return undefined;
    return at.y + 1 + Math.floor(share * (knee - 1));
  }

  /** Returns where a body comes to stand that is let go here, or `undefined` if nobody can be here. */
  landing(at: At): At | undefined {
    const end = this.room.landing(at);
    return end === undefined || this.isInBlock(end) ? undefined : end;
  }

  /** Returns the same `y` unless the feet are in the ground. Its work differs between nodes, so no rule pays for it. */
  keptHeight(at: At): number | undefined {
    const spot = at.z * CM_PER_SIDE + at.x;
    const known = this.#remembered.get(spot);
    if (known?.asked === at.y) return known.kept;
    const end = this.landing(at);
    const kept = end && Math.max(at.y, end.y);
    if (this.#remembered.size >= REMEMBERED_MAX) this.#remembered.clear();
    this.#remembered.set(spot, { asked: at.y, kept });
    return kept;
  }

  /** Whether a solid surrounds a place. A hall may be built that way too, but then its floor is in use. */
  isInBlock(at: At): boolean {
    if (this.ceilingOver(at) !== undefined) return false;
    const from = raised(at, this.knee);
    let isAtBack = false;
    for (const way of OUTWARDS) {
      const before = this.#surfacesBeforeExit(from, way);
      if (before === undefined) return false;
      isAtBack ||= before === 0;
    }
    // A room with walls of its own shows only fronts, even if a hull surrounds the whole level.
    return isAtBack && !this.isInUse(at) && !this.#overlooksUsedFloor(from);
  }

  /** Solids overlap, so a line may enter others first. Returns `undefined` unless it leaves more than it has entered. */
  #surfacesBeforeExit(start: At, way: Point3): number | undefined {
    const { solids } = this;
    const to = shifted(start, way, LINE_CM_MAX);
    for (let count = 0, entered = 0, cm = 0; count < SURFACES_MAX && cm < LINE_CM_MAX; count++) {
      const share = solids.firstHit(shifted(start, way, cm), to);
      if (share === Infinity) return undefined;
      entered += facesAlong(solids.mesh, solids.hit, way) ? -1 : 1;
      if (entered < 0) return count;
      cm += Math.round(share * (LINE_CM_MAX - cm)) + 1;
    }
    return undefined;
  }

  /** A crate or a ledge has its own island, but a free line leads from there to the floor of its hall. */
  #overlooksUsedFloor(from: At): boolean {
    return OUTWARDS.slice(1).some((way) => {
      const share = this.solids.firstHit(from, shifted(from, way, LINE_CM_MAX));
      const freeCm = Math.min(1, share) * LINE_CM_MAX;
      return OUTLOOKS.some((part) => this.isInUse(shifted(from, way, Math.floor(part * freeCm))));
    });
  }

  /** Lists the middles of the floor's triangles that are in use. */
  *usedFloor(): Generator<At> {
    const { points, corners } = this.#level.floor;
    const floor = floorOf(this.#level.floor);
    for (let triangle = 0; triangle < corners.length / 3; triangle++) {
      if (!this.usedIslands.has(floor.islandOf(triangle))) continue;
      const own = corners.subarray(3 * triangle, 3 * triangle + 3);
      const middle = (axis: number): number =>
        Math.round(own.reduce((sum, corner) => sum + (points[3 * corner + axis] ?? 0), 0) / 3);
      yield { x: middle(0), y: middle(1), z: middle(2) };
    }
  }

  /** Whether a creature can walk from here to one of the level's objects. Without any, the largest island counts. */
  isInUse(at: At): boolean {
    return this.usedIslands.has(islandAt(this.#level, at) ?? NaN);
  }
}

export function raised({ x, y, z }: At, cm: number): At {
  return { x, y: y + cm, z };
}

function shifted({ x, y, z }: At, way: Point3, cm: number): At {
  return { x: x + way.x * cm, y: y + way.y * cm, z: z + way.z * cm };
}

/** Returns -1 for a level without a floor. */
function largestIsland(mesh: Mesh): number {
  const [floor, counts] = [floorOf(mesh), new Map<number, number>()];
  let largest = -1;
  for (let triangle = 0; triangle < mesh.corners.length / 3; triangle++) {
    const island = floor.islandOf(triangle);
    const count = (counts.get(island) ?? 0) + 1;
    counts.set(island, count);
    if (count > (counts.get(largest) ?? 0)) largest = island;
  }
  return largest;
}

function facesAlong({ points, corners }: Mesh, triangle: number, way: Point3): boolean {
  const of = (corner: number, axis: number): number => points[3 * (corners[3 * triangle + corner] ?? 0) + axis] ?? 0;
  const edge = (corner: number, axis: number): number => of(corner, axis) - of(0, axis);
  const normal = (one: number, other: number): number => edge(1, one) * edge(2, other) - edge(1, other) * edge(2, one);
  return way.x * normal(1, 2) + way.y * normal(2, 0) + way.z * normal(0, 1) > 0;
}
