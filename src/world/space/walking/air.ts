// Says how high a player may be: no higher than a jump from their last ground, less the fall since then.
//
// `level-course.ts` leads it along each way. It looks for ground all along the way, because a player may have landed and
// jumped again between two updates. It reads no stamp: a fall is timed by the way's length and by the primary's clock.
// Invariant: only ground that the player can have reached raises their limit.
import { better, between, type BodyRoom, flatCm, SOLE_CM, type Support } from '../../../base/levels/body-room.ts';
import { type Barriers, boxShare } from '../../../base/levels/boxes.ts';
import type { At, Body } from '../../../base/levels/level.ts';

/** Updates from the air may come this late. So a cheat can hang there for as long, but gains no distance by it. */
export const AIR_LATE_MS = 1_200;
/** Games limit the speed of a fall, so the check demands no more than this. In centimetres per millisecond. */
const FALL_SPEED = 1.5;
/** Where a way leaves the ground, the check looks for ground this often. */
const LOOK_CM = 100;
/** The true takeoff and landing lie between those looks. Many games also allow a jump just beyond an edge. */
const SPARE_CM = 150;
/** Engines overshoot a jump, and lift a body onto a ledge. This is the least that the check adds for both. */
const LIFT_CM_MIN = 25;
/** On the way down a slope, each look finds a lower takeoff. The check forgets those before so many. */
const FORMER_MAX = 8;

/** Describes one player's surroundings and their step, as the check knows them. */
export interface Surroundings {
  readonly room: BodyRoom;
  readonly jump: Jump;
  /** It's `undefined` unless the player may swim. */
  readonly water: Barriers | undefined;
}

export interface Stride extends Surroundings {
  /** The player needs at least this long for each centimetre of the way. */
  readonly msPerCm: number;
  readonly nowMs: number;
  /** Looking under the body's rim takes many sweeps. So above firm ground, only a second try does it. */
  readonly isThorough?: boolean;
}

/** A body's measures, in centimetres and milliseconds. */
export interface Jump {
  /** How far above their ground a player may be. */
  readonly reachCm: number;
  readonly liftCm: number;
  /** A player who has begun to fall may still rise this far: onto a ledge, or by a second jump. */
  readonly regainCm: number;
  /** A body that jumps against a steep face slides this much higher. */
  readonly slideCm: number;
  readonly riseMs: number;
  readonly gravity: number;
}

/** A place from which the player may have jumped. */
interface Takeoff {
  readonly top: number;
  /** A player who has begun to fall stays below this height. */
  readonly cap: number;
  /** The way since then takes this long at the top speed. */
  readonly flownMs: number;
  readonly atMs: number;
}

/** A player's state at one point of their way. */
export interface Air {
  readonly at: At;
  /** Holds the surface that lies within a jump below. */
  readonly support: Support | undefined;
  readonly last: Takeoff;
  /** Jumps from higher ground may still carry the player over the last one. The newest comes first. */
  readonly former: readonly Takeoff[];
  /** No jump from a steep face leads above this height. So a player can leave a crevice, but can't climb a cliff. */
  readonly steepTop: number;
  /** The last look that has found firm ground. */
  readonly overFirm?: At | undefined;
}

export function jumpOf({ radius, jump, step, gravity }: Body): Jump {
  const liftCm = Math.max(LIFT_CM_MIN, Math.round(100 * step));
  const riseMs = 1_000 * Math.sqrt((2 * jump) / gravity);
  return {
    // Even without a jump, a round body rolls up more than its step.
    reachCm: Math.round(100 * Math.max(jump, radius)) + liftCm,
    liftCm,
    regainCm: Math.max(2 * liftCm, Math.round(50 * jump) + SOLE_CM),
    slideCm: Math.round(80 * jump),
    riseMs,
    gravity: gravity / 10_000,
  };
}

/** The player was put here, or has flown here. They may jump once. */
export function airAt(at: At, support: Support | undefined, jump: Jump, nowMs: number): Air {
  const top = (support?.y ?? at.y) + jump.reachCm;
  return {
    at,
    support,
    last: { top, cap: Infinity, flownMs: 0, atMs: nowMs },
    former: [],
    steepTop: top + jump.slideCm,
  };
}

/** Returns the ground or water within a jump below. A narrow look is enough for a player in the middle of a floor. */
export function supportOf(
  { room, jump, water }: Surroundings,
  at: At,
  middle: Support | undefined,
): Support | undefined {
  if (middle?.kind === 'firm' && middle.y >= at.y - jump.liftCm) return middle;
  // Beside firm ground, only a ledge that is clearly higher matters.
  const depthCm = middle?.kind === 'firm' ? at.y - middle.y - jump.liftCm : jump.reachCm;
  const ground = better(middle, room.beside(at, depthCm));
  const y = water && waterUnder(water, at, jump.reachCm);
  return y === undefined ? ground : better(ground, { y, kind: 'edge' });
}

/** Returns the height at which feet that fall from here are first in water. */
export function waterUnder(water: Barriers, at: At, depthCm: number): number | undefined {
  const low = { x: at.x, y: at.y - depthCm, z: at.z };
  const share = Math.min(...water.near(at, low, 0).map((box) => boxShare(box, at, low)));
  return share > 1 ? undefined : at.y - Math.round(share * depthCm);
}

/** Returns the player's state at the end of a way, or `undefined` if they would have to fly. */
export function after(start: Air, ends: readonly At[], under: Support | undefined, stride: Stride): Air | undefined {
  // A player over ground can jump at any time, so their fall begins no earlier than this step.
  let air: Air | undefined =
    start.support === undefined ? start : { ...start, last: takeoffOf(start.last.top, start.last.cap, stride) };
  if (stride.isThorough === true) air = hop(air, start.at, supportOf(stride, start.at, start.support), stride) ?? air;
  for (const [leg, end] of ends.entries()) {
    const isLast = leg === ends.length - 1;
    air &&= along(air, end, isLast ? under : stride.room.under(end, stride.jump.reachCm), stride);
    air &&= capped(air, isLast && start.support === undefined && end.y < start.at.y, stride);
  }
  return air ?? (stride.isThorough === true ? undefined : after(start, ends, under, { ...stride, isThorough: true }));
}

/** Returns the greatest height that the player may have now. */
export function ceilingOf({ last, former }: Pick<Air, 'last' | 'former'>, jump: Jump, nowMs: number): number {
  return former.reduce((most, each) => Math.max(most, heightOf(each, jump, nowMs)), heightOf(last, jump, nowMs));
}

/** Ends the jumps that the player has left behind. Bends count too, because a cheat's velocity can choose them. */
function capped(air: Air, isFalling: boolean, { jump, nowMs }: Stride): Air {
  const { y } = air.at;
  const cap = (takeoff: Takeoff): Takeoff => {
    const isOver = (isFalling && takeoff.atMs < nowMs) || y < takeoff.top - 2 * jump.reachCm;
    return isOver ? { ...takeoff, cap: Math.min(takeoff.cap, y + jump.regainCm) } : takeoff;
  };
  return { ...air, last: cap(air.last), former: air.former.map(cap) };
}

/** Halves a line until each part is one jump from ground to ground, or is short. `under` lies under the line's end. */
function along(air: Air, to: At, under: Support | undefined, stride: Stride): Air | undefined {
  const { room, jump } = stride;
  const isShort = flatCm(air.at, to) <= LOOK_CM && to.y - air.at.y <= jump.reachCm / 2;
  const isPlain = under?.kind === 'firm';
  const next = isPlain ? hop(air, to, under, stride) : undefined;
  // A player high above the ground may have jumped from something higher on the way.
  if (next !== undefined && next.support !== undefined) {
    const isLow = to.y - next.support.y <= jump.reachCm / 2;
    if (stride.isThorough !== true && (isLow || isShort)) return next;
  }
  if (isShort) {
    // The best support may be out of reach, while a lower one isn't.
    const best = hop(air, to, supportOf(stride, to, under), stride);
    return best?.support === undefined ? (hop(air, to, under, stride) ?? best) : best;
  }
  const middle = between(air.at, to, 0.5);
  const half = along(air, middle, room.under(middle, jump.reachCm), stride);
  return half && along(half, to, under, stride);
}

function hop(air: Air, at: At, found: Support | undefined, stride: Stride): Air | undefined {
  const { jump, msPerCm, nowMs } = stride;
  const ms = flatCm(air.at, at) * msPerCm;
  const last = flown(air.last, ms);
  const former = air.former.map((each) => flown(each, ms));
  const ceiling = ceilingOf({ last, former }, jump, nowMs);
  const isSteep = found?.kind === 'steep';
  if (found === undefined || Math.min(found.y, at.y + SOLE_CM) > ceiling + (isSteep ? jump.slideCm : 0))
    return at.y > ceiling
      ? undefined
      : { at, support: undefined, last, former, steepTop: air.steepTop, overFirm: air.overFirm };
  // Feet may hang below a ledge that they rest on. That ledge counts only as far as the player can have got.
  const ownTop = Math.min(found.y, ceiling) + jump.reachCm;
  const steepTop = isSteep ? Math.min(air.steepTop, at.y + jump.reachCm) : Math.max(ownTop + jump.slideCm, ceiling);
  const top = isSteep ? Math.min(ownTop, steepTop) : ownTop;
  if (at.y > Math.max(top, ceiling)) return undefined;
  // An older jump falls faster, so it matters only while it's above all newer ones.
  const higher: Takeoff[] = [];
  let least = top;
  for (const each of ceiling > top ? [last, ...former] : []) {
    const height = heightOf(each, jump, nowMs);
    if (height > least && higher.length < FORMER_MAX) higher.push(each);
    least = Math.max(least, height);
  }
  const overFirm = found.kind === 'firm' ? at : air.overFirm;
  return { at, support: found, last: takeoffOf(top, Infinity, stride), former: higher, steepTop, overFirm };
}

function takeoffOf(top: number, cap: number, { msPerCm, nowMs }: Stride): Takeoff {
  return { top, cap, flownMs: -SPARE_CM * msPerCm, atMs: nowMs };
}

function flown({ top, cap, flownMs, atMs }: Takeoff, ms: number): Takeoff {
  return { top, cap, flownMs: flownMs + ms, atMs };
}

function heightOf({ top, cap, flownMs, atMs }: Takeoff, { riseMs, gravity }: Jump, nowMs: number): number {
  const ms = Math.max(0, Math.max(flownMs, nowMs - atMs - AIR_LATE_MS) - riseMs);
  const speedingMs = Math.min(ms, FALL_SPEED / gravity);
  return Math.min(cap, top - (gravity * speedingMs * speedingMs) / 2 - (ms - speedingMs) * FALL_SPEED);
}
