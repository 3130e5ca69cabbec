// Says where the log may keep a player on a level, and which ground lies under a place. Doors don't count.
//
// The log asks for each saved place, move and spawn point. Replays depend on the results, so they must never change.
import { BodyRoom, LINE_CM_MAX } from './body-room.ts';
import type { At, Body } from './level.ts';
import type { Solids } from './solids.ts';

/** A move to a place up to this high above the ground ends on the ground. */
export const DROP_CM_MAX = 200;
/** A place may lie this far in the ground, because a creature's straight leg cuts through bumps. */
const SUNK_CM = 35;
/** The primary asks about the saved place of each online player in each tick. */
const REMEMBERED_MAX = 2 ** 16;
const CM_PER_SIDE = 2 ** 20;

export class Footing {
  readonly solids: Solids;
  readonly room: BodyRoom;
  /** The body's height in centimetres. */
  readonly height: number;
  /** A surface up to this high above a place is its ground. */
  readonly knee: number;
  /** Has twice the last asked `y` of each spot, plus 1 if a body can be there. */
  readonly #remembered = new Map<number, number>();

  constructor(solids: Solids, body: Body) {
    this.solids = solids;
    this.room = new BodyRoom(solids, body);
    this.height = Math.round(100 * body.height);
    this.knee = Math.min(SUNK_CM, Math.round(this.height / 2));
  }

  /** Returns the surface under a point, whether or not a body has room there. */
  groundUnder(at: At): At | undefined {
    const y = this.solids.below(raised(at, this.knee), LINE_CM_MAX);
    return y === undefined ? undefined : { x: at.x, y, z: at.z };
  }

  /** Whether a body fits here, and would land on ground. */
  canBe(at: At): boolean {
    return this.room.landing(at) !== undefined;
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
}

export function raised({ x, y, z }: At, cm: number): At {
  return { x, y: y + cm, z };
}
