// Follows lines over a level for rules: sight and shots.
//
// `level-ground.ts` calls it. Places are feet, so sight begins at the eyes and aims at a body.
// Replays depend on its results, so it uses only exactly rounded arithmetic, and they must never change.
import { LINE_CM_MAX, SOLE_CM } from '../../base/levels/body-room.ts';
import { type Barriers, boxHolds, boxShare } from '../../base/levels/boxes.ts';
import { type Footing, raised } from '../../base/levels/footing.ts';
import type { At, Box, Point3 } from '../../base/levels/level.ts';

/** The eyes are at this share of a body's height. */
const EYES = 0.9;
/** Eyes and the end of a ray keep this distance from a solid, so that rounding never puts them behind it. */
const CLEARANCE_CM = 3;
/** Doors are looked for in the rectangle around each such piece of a line. */
const DOOR_PIECE_CM = 800;

/** A line whose `unit` has the length 1. It's free for `cm`. */
export interface FreeLine {
  readonly start: At;
  readonly unit: Point3;
  readonly end: At;
  readonly cm: number;
  readonly isBlocked: boolean;
}

/** An upright cylinder, in centimetres. */
export interface Target {
  readonly feet: At;
  readonly radius: number;
  readonly height: number;
}

export class LevelLines {
  readonly #footing: Footing;
  readonly #closed: Barriers;

  constructor(footing: Footing, closed: Barriers) {
    this.#footing = footing;
    this.#closed = closed;
  }

  /** Whether the eyes at `from` see the head or the waist at `to`. */
  canSee(from: At, to: At): boolean {
    const [eyes, head] = [this.eyesOf(from), this.eyesOf(to)];
    const waist = raised(to, Math.ceil((head.y - to.y) / 2));
    const isSeenItself = (box: Box): boolean => boxHolds(box, head) || lengthBetween(box.foot, to) <= CLEARANCE_CM;
    return [head, waist].some((aim) => this.#share(eyes, aim, isSeenItself) === Infinity);
  }

  /** Returns the point so far above the feet, or else one just below the ceiling or a closed hatch. */
  eyesOf(feet: At, cm: number = Math.round(EYES * this.#footing.height)): At {
    const [sole, eyes] = [raised(feet, SOLE_CM), this.#underCeiling(feet, cm)];
    const share = eyes.y > sole.y ? doorShare(sole, eyes, this.#closed.near(sole, eyes, 1)) : Infinity;
    return share === Infinity ? eyes : raised(sole, Math.floor(share * (eyes.y - sole.y)) - CLEARANCE_CM);
  }

  #underCeiling(feet: At, cm: number): At {
    const { solids, knee } = this.#footing;
    const ceiling = this.#footing.ceilingOver(feet);
    if (ceiling !== undefined) return { ...feet, y: Math.min(feet.y + cm, ceiling - CLEARANCE_CM) };
    if (cm <= knee) return raised(feet, cm);
    const share = solids.firstHit(raised(feet, knee), raised(feet, cm));
    return raised(feet, share === Infinity ? cm : Math.floor(knee + share * (cm - knee)) - CLEARANCE_CM);
  }

  shoot(start: At, unit: Point3, cm: number): FreeLine {
    const wanted = along(start, unit, cm);
    const share = this.#share(start, wanted);
    if (share === Infinity) return { start, unit, end: wanted, cm, isBlocked: false };
    // At a flat angle, a point just before the hit may still round to the other side.
    for (let back = CLEARANCE_CM; ; back *= 2) {
      const free = Math.max(0, share * cm - back);
      const end = along(start, unit, free);
      if (free === 0 || this.#share(start, end) === Infinity) return { start, unit, end, cm: free, isBlocked: true };
    }
  }

  /** Returns after how many centimetres a line passes through a body. Nothing may lie between the line and its middle. */
  hit({ start, unit, cm }: FreeLine, { feet, radius, height }: Target): number | undefined {
    const [east, south] = [feet.x - start.x, feet.z - start.z];
    const flat = unit.x * unit.x + unit.z * unit.z;
    const nearest = flat === 0 ? 0 : (east * unit.x + south * unit.z) / flat;
    const [offEast, offSouth] = [east - nearest * unit.x, south - nearest * unit.z];
    const spare = radius * radius - offEast * offEast - offSouth * offSouth;
    if (cm === 0 || radius < 0 || !(spare >= 0)) return undefined;
    const half = flat === 0 ? Infinity : Math.sqrt(spare / flat);
    const [low, high] = spanBetween(feet.y - start.y, feet.y + height - start.y, unit.y);
    const [enters, leaves] = [Math.max(0, nearest - half, low), Math.min(cm, nearest + half, high)];
    if (!(enters <= leaves) || (enters === 0 && nearest < 0)) return undefined;
    const passes = Math.max(enters, Math.min(leaves, nearest));
    const point = along(start, unit, passes);
    const knee = this.eyesOf(feet, Math.min(this.#footing.knee, Math.floor(height / 2)));
    const middle = { ...knee, y: Math.max(knee.y, point.y) };
    const isItself = (box: Box): boolean => boxHolds(box, knee);
    const isReached = [point, knee].every((end) => this.#share(end, middle, isItself) === Infinity);
    return isReached ? passes : undefined;
  }

  /** Returns the share of a line before the first solid or closed door, or `Infinity`. A door around its start is open. */
  #share(from: At, to: At, isOpen?: (box: Box) => boolean): number {
    const { solids } = this.#footing;
    const solid = firstInPieces(from, to, LINE_CM_MAX, (start, end, before, part) => {
      return before + part * solids.firstHit(start, end);
    });
    const door = firstInPieces(from, to, DOOR_PIECE_CM, (start, end, before, part) => {
      if (before > solid) return solid;
      const first = doorShare(from, to, this.#closed.near(start, end, 1), isOpen);
      return first <= before + part || end === to ? first : Infinity;
    });
    return Math.min(solid, door);
  }
}

function doorShare(from: At, to: At, doors: readonly Box[], isOpen?: (box: Box) => boolean): number {
  let first = Infinity;
  for (const box of doors) {
    const share = boxShare(box, from, to);
    if (share > 0 && share < first && isOpen?.(box) !== true) first = share;
  }
  return first;
}

/** `shareIn` gets each piece, the share of the line before it, and its own. The first finite result ends the search. */
function firstInPieces(
  from: At,
  to: At,
  pieceCm: number,
  shareIn: (start: At, end: At, before: number, part: number) => number,
): number {
  const count = Math.max(1, Math.ceil(lengthBetween(from, to) / pieceCm));
  const whole = { x: to.x - from.x, y: to.y - from.y, z: to.z - from.z };
  for (let piece = 0, start = from; piece < count; piece++) {
    const end = piece === count - 1 ? to : along(from, whole, (piece + 1) / count);
    const share = shareIn(start, end, piece / count, 1 / count);
    if (share !== Infinity) return share;
    start = end;
  }
  return Infinity;
}

/** Returns between which lengths a line that rises by `rise` stays between two heights. */
function spanBetween(bottom: number, top: number, rise: number): readonly [number, number] {
  if (rise === 0) return bottom <= 0 && top >= 0 ? [-Infinity, Infinity] : [Infinity, -Infinity];
  return rise > 0 ? [bottom / rise, top / rise] : [top / rise, bottom / rise];
}

function along({ x, y, z }: At, unit: Point3, times: number): At {
  return { x: x + Math.round(unit.x * times), y: y + Math.round(unit.y * times), z: z + Math.round(unit.z * times) };
}

export function lengthBetween(from: Point3, to: Point3): number {
  const [x, y, z] = [to.x - from.x, to.y - from.y, to.z - from.z];
  return Math.sqrt(x * x + y * y + z * z);
}
