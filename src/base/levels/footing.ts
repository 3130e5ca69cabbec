// Says where a body can be on a level, and which ground lies under it. Doors don't count.
//
// The log asks for each saved place, move and spawn point. Replays depend on the results, so they must never change.
import type { At, Body } from './level.ts';
import type { Solids } from './solids.ts';

/** A move to a place up to this high above the ground ends on the ground. */
export const DROP_CM_MAX = 200;
/** No ground lies this far below any place of a level. */
const DEPTH_CM_MAX = 2 ** 20;
/** A place may lie this far in the ground, because a creature's straight leg cuts through bumps. */
const SUNK_CM = 35;
/** The primary asks about the saved place of each online player in each tick. */
const REMEMBERED_MAX = 2 ** 16;
const CM_PER_SIDE = 2 ** 20;
const SIDES = [
  [1, 0],
  [0, 1],
  [-1, 0],
  [0, -1],
] as const;

export class Footing {
  readonly solids: Solids;
  /** These measures are in centimetres. */
  readonly radius: number;
  readonly height: number;
  /** Nothing below this height above the feet is in a body's way. */
  readonly knee: number;
  /** Has twice the last asked `y` of each spot, plus 1 if a body can be there. */
  readonly #remembered = new Map<number, number>();

  constructor(solids: Solids, { radius, height, step }: Body) {
    this.solids = solids;
    this.radius = Math.round(100 * radius);
    this.height = Math.round(100 * height);
    this.knee = Math.min(Math.max(SUNK_CM, Math.round(100 * step) + 1), Math.round(this.height / 2));
  }

  /** Returns the ground at most `depthCm` below the feet, or just above them. */
  groundUnder(at: At, depthCm: number = DEPTH_CM_MAX): At | undefined {
    const y = this.solids.below(raised(at, this.knee), this.knee + depthCm);
    return y === undefined ? undefined : { x: at.x, y, z: at.z };
  }

  /** As `groundUnder`, but the ground may also lie under the body's rim, as on a ledge. */
  isCarried(at: At, depthCm: number = DEPTH_CM_MAX): boolean {
    if (this.groundUnder(at, depthCm) !== undefined) return true;
    return SIDES.some(([x, z]) => {
      const rim = { x: at.x + x * this.radius, y: at.y, z: at.z + z * this.radius };
      return (
        this.groundUnder(rim, depthCm) !== undefined &&
        this.solids.isClear(raised(at, this.knee), raised(rim, this.knee))
      );
    });
  }

  /** Whether no solid cuts the body's middle. It's lenient, because each physics engine rounds a body differently. */
  fits(at: At): boolean {
    const waist = raised(at, Math.round(this.height / 2));
    if (!this.solids.isClear(raised(at, this.knee), raised(at, Math.round(0.75 * this.height)))) return false;
    const reach = Math.floor(this.radius / 4);
    return (
      this.solids.isClear({ ...waist, x: at.x - reach }, { ...waist, x: at.x + reach }) &&
      this.solids.isClear({ ...waist, z: at.z - reach }, { ...waist, z: at.z + reach })
    );
  }

  /** Whether a body fits here, and would land somewhere. */
  canBe(at: At): boolean {
    return this.fits(at) && this.isCarried(at);
  }

  /** As `canBe`. Its work differs from node to node, so no rule may pay for it. */
  canBeRemembered(at: At): boolean {
    const spot = at.z * CM_PER_SIDE + at.x;
    const known = this.#remembered.get(spot);
    if (known === 2 * at.y || known === 2 * at.y + 1) return known !== 2 * at.y;
    const canBe = this.canBe(at);
    if (this.#remembered.size >= REMEMBERED_MAX) this.#remembered.clear();
    this.#remembered.set(spot, 2 * at.y + Number(canBe));
    return canBe;
  }

  /** Returns the ground if it's right below and has room, or else the same place if a body can be there. */
  landingAt(at: At): At | undefined {
    const ground = this.groundUnder(at, DROP_CM_MAX);
    if (ground !== undefined && this.fits(ground)) return ground;
    return this.canBe(at) ? at : undefined;
  }
}

export function raised({ x, y, z }: At, cm: number): At {
  return { x, y: y + cm, z };
}
