// Shows a floor to one query, with holes where doors stand.
//
// A door may cover only part of a large triangle. So the triangle falls into patches, which lie around the door.
// Nothing here outlives its query, so its count of visits is the same on every node. Its results must never change.
import type { Barriers } from './boxes.ts';
import { between, type Edge, type Opening, sharedStretch } from './floor-lines.ts';
import { cornerOf, pointOf } from './floor-squares.ts';
import { creatureOf, type Floor, type FlooredLevel, floorOf } from './floor.ts';
import { type At, type Box, LEVEL_CM_MAX } from './level.ts';

/** Creatures keep this far from a door, as they do from a wall. */
const DOOR_MARGIN_CM = 30;
/** The margin of a turned door reaches farther at its corners. */
const DOOR_REACH_CM = 43;
/** A level has fewer squares along an axis than this, so one number names a square. */
const SQUARE_CM = 800;
/** A floor may lie this far from the solids. A door below it must not close it, nor may one on the next storey. */
const FLOOR_ERROR_CM = 25;
/** If doors cut a triangle into more patches, creatures avoid all of it. A door adds about three. */
const PATCHES_PER_TRIANGLE_MAX = 256;
/** Comparing this many pairs of patches takes as long as one visit. */
const PAIRS_PER_VISIT = 2;

/** A convex part of the floor, which no door covers. */
export interface Patch {
  readonly triangle: number;
  /** Its corners, counter-clockwise. */
  readonly outline: readonly At[];
  /** A door has cut its triangle. */
  readonly isCut: boolean;
  exits: readonly Exit[] | undefined;
}

export interface Exit extends Opening {
  readonly to: Patch;
}

export class FloorPatches {
  readonly level: FlooredLevel;
  readonly floor: Floor;
  readonly doors: Barriers;
  /** Counts the query's work. A rule pays steps for it. */
  visits = 0;
  /** Whether a door has cut any triangle that the query has looked at. */
  hasMetDoor = false;
  readonly #doorsBySquare = new Map<number, readonly Box[]>();
  readonly #byTriangle = new Map<number, readonly Patch[]>();

  constructor(level: FlooredLevel, doors: Barriers) {
    this.level = level;
    this.floor = floorOf(level.floor);
    this.doors = doors;
  }

  of(triangle: number): readonly Patch[] {
    const known = this.#byTriangle.get(triangle);
    if (known !== undefined) return known;
    const patches = this.#cut(triangle);
    this.#byTriangle.set(triangle, patches);
    return patches;
  }

  exitsOf(patch: Patch): readonly Exit[] {
    this.visits++;
    if (patch.exits !== undefined) return patch.exits;
    const { starts, links } = this.floor.links;
    const mesh = this.level.floor;
    const exits = patch.isCut ? this.#exitsInto(patch, this.of(patch.triangle)) : [];
    for (let link = starts[patch.triangle] ?? 0; link < (starts[patch.triangle + 1] ?? 0); link += 3) {
      const next = this.of(links[link] ?? 0);
      const to = next[0];
      if (patch.isCut || to === undefined || to.isCut) exits.push(...this.#exitsInto(patch, next));
      else exits.push({ to, left: pointOf(mesh, links[link + 1] ?? 0), right: pointOf(mesh, links[link + 2] ?? 0) });
    }
    return (patch.exits = exits);
  }

  #cut(triangle: number): readonly Patch[] {
    const { floor } = this.level;
    const whole = [
      cornerOf(floor, 3 * triangle),
      cornerOf(floor, 3 * triangle + 1),
      cornerOf(floor, 3 * triangle + 2),
    ] as const;
    const [a, b, c] = whole;
    const headCm = creatureOf(this.level).heightCm;
    const least = { x: Math.min(a.x, b.x, c.x), y: -LEVEL_CM_MAX, z: Math.min(a.z, b.z, c.z) };
    const most = { x: Math.max(a.x, b.x, c.x), y: LEVEL_CM_MAX, z: Math.max(a.z, b.z, c.z) };
    let outlines: readonly (readonly At[])[] = [whole];
    this.visits++;
    for (const door of this.#doorsAround(least, most)) {
      if (!mayCover(door, least, most)) continue;
      this.visits += outlines.length;
      outlines = outlines.flatMap((outline) => outlinesAround(door, outline, headCm));
      if (outlines.length > PATCHES_PER_TRIANGLE_MAX) outlines = [];
    }
    const isCut = outlines[0] !== whole;
    this.hasMetDoor ||= isCut;
    return outlines.map((outline) => ({ triangle, outline, isCut, exits: undefined }));
  }

  /** Asking for doors is slow, so small triangles that begin in one square share an answer. */
  #doorsAround(least: At, most: At): readonly Box[] {
    if (Math.max(most.x - least.x, most.z - least.z) > SQUARE_CM) return this.doors.near(least, most, DOOR_REACH_CM);
    const [x, z] = [Math.floor(least.x / SQUARE_CM) * SQUARE_CM, Math.floor(least.z / SQUARE_CM) * SQUARE_CM];
    const key = x + z / SQUARE_CM;
    const known = this.#doorsBySquare.get(key);
    if (known !== undefined) return known;
    const far = { x: x + 2 * SQUARE_CM, y: most.y, z: z + 2 * SQUARE_CM };
    const doors = this.doors.near({ x, y: least.y, z }, far, DOOR_REACH_CM);
    this.#doorsBySquare.set(key, doors);
    return doors;
  }

  #exitsInto(patch: Patch, others: readonly Patch[]): Exit[] {
    const exits: Exit[] = [];
    const edges = edgesOf(patch.outline);
    this.visits += Math.ceil(others.length / PAIRS_PER_VISIT);
    for (const to of others) {
      if (to === patch) continue;
      for (const theirs of edgesOf(to.outline)) {
        for (const own of edges) {
          const stretch = sharedStretch(own, theirs);
          if (stretch !== undefined) exits.push({ to, left: stretch.left, right: stretch.right });
        }
      }
    }
    return exits;
  }
}

function mayCover({ foot, across, along }: Box, least: At, most: At): boolean {
  const x = Math.abs(across[0]) + Math.abs(along[0]) + DOOR_REACH_CM;
  const z = Math.abs(across[1]) + Math.abs(along[1]) + DOOR_REACH_CM;
  return foot.x + x >= least.x && foot.x - x <= most.x && foot.z + z >= least.z && foot.z - z <= most.z;
}

/** Returns the parts of an outline that a door leaves free. That's the outline itself if the door doesn't block it. */
function outlinesAround(door: Box, outline: readonly At[], headCm: number): (readonly At[])[] {
  const { foot, across, along, height } = door;
  const free: (readonly At[])[] = [];
  let covered = outline;
  for (const [x, z] of [across, along]) {
    const half = Math.sqrt(x * x + z * z);
    for (const sign of [1, -1]) {
      const beyond = (at: At): number =>
        (sign * ((at.x - foot.x) * x + (at.z - foot.z) * z)) / half - half - DOOR_MARGIN_CM;
      free.push(partWhere(covered, beyond));
      covered = partWhere(covered, (at) => -beyond(at));
      if (covered.length === 0) return [outline];
    }
  }
  const heights = covered.map(({ y }) => y);
  const isAbove = foot.y >= Math.max(...heights) + headCm - FLOOR_ERROR_CM;
  const isBelow = foot.y + height <= Math.min(...heights) + FLOOR_ERROR_CM;
  return isAbove || isBelow ? [outline] : free.filter(({ length }) => length > 0);
}

/** Returns the part of a convex outline where a linear measure is positive. It's empty if there's none. */
function partWhere(outline: readonly At[], measure: (at: At) => number): readonly At[] {
  const measures = outline.map(measure);
  if (!measures.some((each) => each > 0)) return [];
  if (measures.every((each) => each >= 0)) return outline;
  const part: At[] = [];
  for (const [corner, { from, to }] of edgesOf(outline).entries()) {
    const before = measures[corner] ?? 0;
    const after = measures[(corner + 1) % outline.length] ?? 0;
    if (before >= 0) part.push(from);
    if (before * after < 0) part.push(between(from, to, before / (before - after)));
  }
  return part;
}

function edgesOf(outline: readonly At[]): Edge[] {
  return outline.map((from, corner) => ({ from, to: outline[(corner + 1) % outline.length] ?? from }));
}
