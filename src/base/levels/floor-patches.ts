// Shows a floor to one query, with holes where doors stand.
//
// A door may cover only part of a large triangle. So the triangle falls into patches, which lie around the door.
// Nothing here outlives its query, so its count of visits is the same on every node. Its results must never change.
import type { Barriers } from './boxes.ts';
import { between, type Opening, SEAM_CM, sharedStretch } from './floor-lines.ts';
import { cornerOf, pointOf } from './floor-squares.ts';
import { type Floor, type FlooredLevel, floorOf } from './floor.ts';
import type { At, Box } from './level.ts';

/** Creatures keep this far from a door, as they do from a wall. */
const DOOR_MARGIN_CM = 30;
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
    const { floor, body } = this.level;
    const whole = [
      cornerOf(floor, 3 * triangle),
      cornerOf(floor, 3 * triangle + 1),
      cornerOf(floor, 3 * triangle + 2),
    ] as const;
    const [a, b, c] = whole;
    const headCm = body.height * 100;
    const least = { x: Math.min(a.x, b.x, c.x), y: Math.min(a.y, b.y, c.y), z: Math.min(a.z, b.z, c.z) };
    const most = { x: Math.max(a.x, b.x, c.x), y: Math.max(a.y, b.y, c.y) + headCm, z: Math.max(a.z, b.z, c.z) };
    let outlines: readonly (readonly At[])[] = [whole];
    this.visits++;
    // The margin of a turned door reaches farther at its corners.
    for (const door of this.doors.near(least, most, 2 * DOOR_MARGIN_CM)) {
      this.visits += outlines.length;
      outlines = outlines.flatMap((outline) => outlinesAround(door, outline, headCm));
      if (outlines.length > PATCHES_PER_TRIANGLE_MAX) outlines = [];
    }
    const isCut = outlines[0] !== whole;
    this.hasMetDoor ||= isCut;
    return outlines.map((outline) => ({ triangle, outline, isCut, exits: undefined }));
  }

  #exitsInto(patch: Patch, others: readonly Patch[]): Exit[] {
    const exits: Exit[] = [];
    const edges = edgesOf(patch.outline);
    this.visits += Math.ceil(others.length / PAIRS_PER_VISIT);
    for (const to of others) {
      if (to === patch || liesApart(patch.outline, to.outline, 'x') || liesApart(patch.outline, to.outline, 'z'))
        continue;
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
  if (!outline.some((corner) => measure(corner) > 0)) return [];
  const part: At[] = [];
  for (const [from, to] of edgesOf(outline)) {
    const [before, after] = [measure(from), measure(to)];
    if (before >= 0) part.push(from);
    if (before * after < 0) part.push(between(from, to, before / (before - after)));
  }
  return part;
}

function edgesOf(outline: readonly At[]): (readonly [At, At])[] {
  return outline.map((from, corner) => [from, outline[(corner + 1) % outline.length] ?? from]);
}

function liesApart(one: readonly At[], other: readonly At[], axis: 'x' | 'z'): boolean {
  const isBefore = (first: readonly At[], second: readonly At[]): boolean =>
    first.every((corner) => second.every((later) => corner[axis] + SEAM_CM < later[axis]));
  return isBefore(one, other) || isBefore(other, one);
}
