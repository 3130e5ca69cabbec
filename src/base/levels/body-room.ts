// Says where a player's body fits on a level, what it stands on, and where it lands.
//
// Rules ask it for spawn points, moves and shoves, and the primary for each step. Replays depend on the results.
// The server knows only the body's core: a box in its middle, well inside any capsule with the same measures. So the
// game's physics never brings the core into a solid, and bars, cracks and slits still stop it.
// Invariant: every position that a method returns has a free core, and a free way from the position that it got.
import { cosine } from '../earth.ts';
import { type Barriers, boxShare, NO_BARRIERS } from './boxes.ts';
import { type At, type Body, type Box, LEVEL_CM_MAX } from './level.ts';
import type { Shape, Solids } from './solids.ts';

/** Feet may lie this far under a surface, or over it, and still stand on it. */
export const SOLE_CM = 15;
/** Engines differ in how they measure a slope, so ground may be this many degrees steeper than the body's `slope`. */
const SLOPE_SPARE = 8;
/** A steeper face is a wall, and holds nobody. */
const WALL_DEGREES = 80;
/** No query is longer, so its arithmetic stays exact. */
export const LINE_CM_MAX = 40_000;
/** A shove follows the ground in strides of this length. */
const SHOVE_STRIDE_CM = 25;
/** Rounding may put a predicted body this far into a closed door. That doesn't count as being in it. */
const DOOR_SKIN_CM = 3;
/** The eight directions in which a body may rest on an edge. */
const AROUND = [0, 1, 2, 3, 4, 5, 6, 7].map((turn) => [cosineOf(45 * turn), cosineOf(45 * turn - 90)] as const);

/** Something under a body. */
export interface Support {
  /** The height of feet that rest on it. */
  readonly y: number;
  /** A body stays on `firm` ground. It may slip off an `edge`, and a door counts as one. It can't jump from `steep`. */
  readonly kind: 'firm' | 'edge' | 'steep';
}

export class BodyRoom {
  readonly solids: Solids;
  readonly core: Shape;
  /** Counts the sweeps so far. */
  sweeps = 0;
  /** After `share` has hit something, this direction leads away from it. It's all 0 for a door. */
  readonly away = { x: 0, y: 0, z: 0 };
  readonly #closed: Barriers;
  #hasHitDoor = false;
  /** It's narrower than the core, so seams and small bumps of a wall are out of its reach. */
  readonly #foot: Shape;
  readonly #rimCm: number;
  readonly #stepCm: number;
  /** The least upward parts of `away`, for each kind of support. */
  readonly #firm: number;
  readonly #gentle: number;
  readonly #steep: number;

  /** Without `closed`, doors don't count. */
  constructor(solids: Solids, { radius, height, step, slope }: Body, closed: Barriers = NO_BARRIERS) {
    const bottom = Math.round(30 * height);
    this.solids = solids;
    this.core = { half: Math.max(2, Math.round(40 * radius)), bottom, height: 2 * Math.ceil(20 * height) };
    this.#closed = closed;
    this.#foot = { half: Math.max(1, Math.round(25 * radius)), bottom: 0, height: 2 };
    this.#rimCm = 80 * radius;
    this.#stepCm = Math.round(100 * step);
    this.#firm = cosineOf(Math.min(slope + 1, WALL_DEGREES));
    this.#gentle = cosineOf(Math.min(slope + SLOPE_SPARE, WALL_DEGREES));
    this.#steep = cosineOf(WALL_DEGREES);
  }

  /** Returns whether a body with its feet here is within the level, in no solid or closed door, and not sunk. */
  fits(at: At): boolean {
    const isInDoor = this.#closed.near(at, at, this.core.half).some((box) => shareOf(box, at, at, this.core) === 0);
    return isWithinLevel(at) && !isInDoor && this.isFree(at, at) && !this.isSunk(at);
  }

  /**
   * Returns where a body comes to stand that is let go here. It lifts feet that are a little under the ground. Returns
   * `undefined` if the body doesn't fit, or meets a steep face or nothing within `depthCm`.
   */
  landing(at: At, depthCm: number = LINE_CM_MAX): At | undefined {
    if (!isWithinLevel(at) || !this.isFree(at, at)) return undefined;
    const near = this.support(at, Math.min(SOLE_CM, depthCm));
    if (near?.kind === 'edge' && this.fits(at)) return at;
    const end = this.fall(at, depthCm);
    const kind = end && this.support(end, SOLE_CM)?.kind;
    return end !== undefined && kind !== undefined && kind !== 'steep' && this.fits(end) ? end : undefined;
  }

  /** Returns where a body that falls straight down first rests on anything, or `undefined` if nothing stops it. */
  fall(at: At, depthCm: number = LINE_CM_MAX): At | undefined {
    const depth = Math.min(depthCm, LINE_CM_MAX);
    const y = this.#footAt(at, depth);
    const end = { x: at.x, y: y ?? at.y - depth, z: at.z };
    const share = this.share(at, end);
    if (share === Infinity) return y === undefined ? undefined : end;
    return { x: at.x, y: at.y + Math.trunc(share * (end.y - at.y)), z: at.z };
  }

  /**
   * Returns where a shove towards the `x` and `z` of `to` ends. The body follows slopes and stairs, stops at walls, and
   * drops off a ledge. It stops at the last ground before a drop that has none. With `isAloft` it keeps its height.
   */
  shoved(from: At, to: At, isAloft: boolean = false): At {
    const strides = Math.ceil(flatCm(from, to) / SHOVE_STRIDE_CM);
    let [at, last] = [from, isAloft ? from : (this.landing(from) ?? from)];
    for (let stride = 1; stride <= strides; stride++) {
      const next = { ...between(from, to, stride / strides), y: at.y };
      // The end may move by a centimetre when it becomes a place. The wider body also keeps clear of walls.
      const ahead = between(at, next, 1 + this.#rimCm / SHOVE_STRIDE_CM / 2);
      if (!isWithinLevel(next) || !this.isFree(at, ahead) || !this.isFree(at, next)) break;
      const ground = isAloft ? undefined : this.landing(next);
      const isTooHigh =
        ground === undefined ? this.isSunk(next) : ground.y > at.y + Math.max(this.#stepCm, SOLE_CM * 2);
      if (isTooHigh) break;
      at = ground !== undefined && ground.y >= at.y - this.core.bottom ? ground : next;
      if (isAloft) last = at;
      else if (ground !== undefined && this.#isSafe(ground)) last = ground;
    }
    return last;
  }

  isFree(from: At, to: At): boolean {
    return this.share(from, to) === Infinity;
  }

  /** Returns the share of a line that the core can move, or `Infinity`. It may leave a door that has closed on it. */
  share(from: At, to: At, shape: Shape = this.core): number {
    const { solids, away } = this;
    this.sweeps += 1;
    let first = solids.sweep(from, to, shape);
    this.#hasHitDoor = false;
    away.x = solids.away.x;
    away.y = solids.away.y;
    away.z = solids.away.z;
    for (const box of this.#closed.near(from, to, 2 * shape.half)) {
      const share =
        shareOf(box, from, to, shape) || shareOf(box, from, to, { ...shape, half: shape.half - DOOR_SKIN_CM });
      if (share === 0 || share >= first) continue;
      first = share;
      this.#hasHitDoor = true;
      away.x = away.z = 0;
      away.y = from.x === to.x && from.z === to.z ? 1 : 0;
    }
    return first;
  }

  /** Returns whether any of these doors lies on the core's way. */
  meets(doors: Barriers, from: At, to: At): boolean {
    return doors.near(from, to, 2 * this.core.half).some((box) => shareOf(box, from, to, this.core) !== Infinity);
  }

  /** Returns whether a surface passes between the feet and the core. */
  isSunk(at: At): boolean {
    const { bottom } = this.core;
    return (
      bottom > SOLE_CM && this.solids.below({ x: at.x, y: at.y + bottom, z: at.z }, bottom - SOLE_CM) !== undefined
    );
  }

  /** Returns what lies under the body's middle, from the core down to `depthCm` below the feet. */
  under(at: At, depthCm: number): Support | undefined {
    const y = this.#footAt(at, depthCm);
    const level = this.away.y;
    if (y === undefined || level < this.#steep) return undefined;
    return { y, kind: level >= this.#firm && !this.#hasHitDoor ? 'firm' : level >= this.#gentle ? 'edge' : 'steep' };
  }

  /** Returns the best support under the body's rim. The core must be able to get there, so nothing in a wall counts. */
  beside(at: At, depthCm: number): Support | undefined {
    const { half } = this.#foot;
    const whole = {
      half: Math.ceil(this.#rimCm) + half,
      bottom: -depthCm,
      height: 2 * ((depthCm + this.core.bottom) >> 1),
    };
    const isNearDoor = this.#closed.near(at, at, 2 * whole.half).length > 0;
    if (!isNearDoor && this.share(at, at, whole) === Infinity) return undefined;
    const isOpen =
      !isNearDoor && this.share(at, at, { ...this.core, half: Math.ceil(this.#rimCm) + this.core.half }) === Infinity;
    let best: Support | undefined;
    for (const [x, z] of AROUND) {
      const rim = { x: at.x + Math.round(x * this.#rimCm), y: at.y, z: at.z + Math.round(z * this.#rimCm) };
      const found = this.under(isOpen ? rim : between(at, rim, Math.min(1, this.share(at, rim))), depthCm);
      if (found !== undefined) best = better(best, found.kind === 'firm' ? { y: found.y, kind: 'edge' } : found);
    }
    return best;
  }

  /** Returns the best support under any part of the body. */
  support(at: At, depthCm: number): Support | undefined {
    const middle = this.under(at, depthCm);
    return middle?.kind === 'firm' ? middle : better(middle, this.beside(at, depthCm));
  }

  #footAt({ x, y, z }: At, depthCm: number): number | undefined {
    const top = y + this.core.bottom;
    const share = this.share({ x, y: top, z }, { x, y: y - depthCm - 1, z }, this.#foot);
    // The small term keeps a rounded product from adding a centimetre to level ground.
    return share === Infinity ? undefined : top - Math.floor(share * (top - y + depthCm + 1) + 1e-6);
  }

  /** A body must neither slip off an edge there, nor touch a wall once its position is rounded. */
  #isSafe(at: At): boolean {
    if (this.under(at, SOLE_CM)?.kind !== 'firm') return false;
    return this.share(at, at, { ...this.core, half: this.core.half + 1 }) === Infinity;
  }
}

export function isWithinLevel({ x, y, z }: At): boolean {
  return Math.abs(x) <= LEVEL_CM_MAX && Math.abs(z) <= LEVEL_CM_MAX && Math.abs(y) <= 2 * LEVEL_CM_MAX;
}

export function flatCm(from: At, to: At): number {
  return Math.sqrt((to.x - from.x) * (to.x - from.x) + (to.z - from.z) * (to.z - from.z));
}

/** Returns the position at a share of the line, rounded towards its start. */
export function between(from: At, to: At, share: number): At {
  return {
    x: from.x + Math.trunc((to.x - from.x) * share),
    y: from.y + Math.trunc((to.y - from.y) * share),
    z: from.z + Math.trunc((to.z - from.z) * share),
  };
}

/** Prefers ground to a steep face, and then the higher one. */
export function better(one: Support | undefined, other: Support | undefined): Support | undefined {
  if (one === undefined || other === undefined) return one ?? other;
  if ((one.kind === 'steep') !== (other.kind === 'steep')) return one.kind === 'steep' ? other : one;
  return other.y > one.y ? other : one;
}

/** A door grows by the shape, so that a line can stand for it. A body may rest on its top. */
function shareOf(box: Box, from: At, to: At, { half, bottom, height }: Shape): number {
  const foot = { ...box.foot, y: box.foot.y - bottom - height + 0.5 };
  return boxShare({ ...box, foot, height: box.height + height - 1 }, from, to, half);
}

/** `Math.cos` may differ between machines. */
function cosineOf(degrees: number): number {
  const angle = Math.abs(degrees > 180 ? degrees - 360 : degrees);
  return angle > 90 ? -cosine(Math.round((180 - angle) * 1e7)) : cosine(Math.round(angle * 1e7));
}
