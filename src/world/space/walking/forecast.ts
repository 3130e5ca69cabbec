// Predicts a player on a level as a row of straight legs: along the ground, through the air, and up to a wall.
//
// `level-course.ts` makes one for each accepted step. Viewers have no triangles, so they get these legs one by one.
// It works out a leg only when it's needed, because the next step usually comes first.
// Invariants: (1) the body's core is free on each leg; (2) no claimed velocity leads higher than the player may jump.
import { isMoving, placeOnTrack, type Track, velocityBetween } from '../../../base/dead-reckoning.ts';
import { between, isWithinLevel, SOLE_CM } from '../../../base/levels/body-room.ts';
import { type Barriers, boxHolds } from '../../../base/levels/boxes.ts';
import type { At, Box } from '../../../base/levels/level.ts';
import { LEVEL_UNITS_PER_METRE } from '../../../base/levels/level-frame.ts';
import type { Shape } from '../../../base/levels/solids.ts';
import type { Place } from '../../../wire/calls/calls.ts';
import { HEARTBEAT_MS, SILENT_MS } from '../../../wire/space/motion.ts';
import type { OpenLevel } from '../../terrain/open-level.ts';
import type { Surroundings } from './air.ts';
import { standing } from './lines.ts';

/** A leg on the ground lasts until the next heartbeat has come, if the ground allows it. */
const LONG_MS = 1_200;
/** The forecast tries legs of these lengths on the ground. It doesn't look into a gap of half the first one. */
const GROUND_CM = [750, 250, 50] as const;
/** A client reports once it's 30 cm off its line. So ground within this distance of that line is the player's way. */
const NEAR_CM = 35;
/** Beside a long leg, the ground may be this much higher, as it is between two stairs. */
const SUNK_CM = 30;
const AIR_MS = 200;
/** In centimetres per millisecond. */
const JUMP_SPEED_MIN = 0.3;
/** A way that rises or falls by more than this share of its length gets only short legs. */
const STEEP = 1.05;
/** Rules follow a forecast through the air for this long. */
const SURE_AIR_MS = 400;
/** A body slides along a wall that it meets at less than about 15 degrees. */
const GRAZE = 0.25;
/** After so many legs the player stands. It bounds the work for one step. */
const LEGS_MAX = 32;
/** The search for the end of a rise or fall looks at this many legs, which cover a usual jump. */
const END_LEGS_MAX = 4;
/** On the ground it looks only this far ahead, because the next step usually comes sooner. */
const END_ON_GROUND_MS = 400;
const FEET = { half: 0, bottom: 0, height: 0 };
const CM_PER_UNIT: number = 100 / LEVEL_UNITS_PER_METRE;

/** Describes the player at the start of the track, as the check knows them. */
export interface Outset extends Surroundings {
  readonly level: OpenLevel;
  readonly isFlying: boolean;
  readonly isOnGround: boolean;
  /** The forecast stays below this height, unless it follows the ground or floats. */
  readonly ceiling: number;
}

export interface Leg {
  readonly track: Track;
  readonly untilMs: number;
}

export class Forecast {
  readonly #outset: Outset;
  readonly #legs: Leg[] = [];
  /** The closed doors beside each leg that passes a doorway. */
  readonly #doorways: { readonly from: At; readonly to: At; readonly closed: readonly Box[] }[] = [];
  readonly #doors: Barriers;
  readonly #startMs: number;
  /** Rules follow no deeper fall, because the player may still turn to a ledge. */
  readonly #lowestSure: number;
  #sureUntilMs = Infinity;
  #hasWalked = false;
  #longestCm = Infinity;
  /** The rest describes the end of the last leg. Speeds are in centimetres per millisecond. */
  #place: Place;
  #at: At;
  #atMs: number;
  #isOnGround: boolean;
  #x: number;
  #y: number;
  #z: number;

  constructor(outset: Outset, track: Track) {
    this.#outset = outset;
    this.#doors = outset.level.doors;
    this.#place = track;
    this.#at = outset.level.frame.atOf(track);
    this.#lowestSure = this.#at.y - outset.jump.reachCm;
    this.#startMs = this.#atMs = track.atMs;
    this.#isOnGround = outset.isOnGround;
    this.#x = (track.east * CM_PER_UNIT) / 1_000;
    this.#y = (track.rise ?? 0) / 1_000;
    this.#z = (-track.north * CM_PER_UNIT) / 1_000;
  }

  /** Whether a door on the way has opened or closed since its leg was worked out. */
  get isStale(): boolean {
    const { doors, closed } = this.#outset.level;
    if (doors !== this.#doors) return true;
    for (const doorway of this.#doorways) {
      const now = closed.near(doorway.from, doorway.to, NEAR_CM);
      if (now.length !== doorway.closed.length || now.some((box, at) => !isSameBox(box, doorway.closed[at])))
        return true;
    }
    return false;
  }

  /** Whether the player begins with a jump or a fall. */
  get beginsInAir(): boolean {
    this.legAt(this.#startMs);
    return !this.#hasWalked && isMoving(this.legAt(this.#startMs).track) && !this.#floats(this.#at);
  }

  legAt(atMs: number): Leg {
    for (let at = 0; ; at++) {
      while (at === this.#legs.length) this.#extend();
      const leg = this.#legs[at];
      if (leg !== undefined && atMs < leg.untilMs) return leg;
    }
  }

  /** Returns where viewers see the player. */
  shownAt(atMs: number): Place {
    const { track } = this.legAt(atMs);
    return placeOnTrack(track, Math.max(track.atMs, atMs));
  }

  /** Adds where a line's rise or fall ends, for viewers whose news is late. The line meets the forecast at `meetsMs`. */
  withEnd(line: Track, meetsMs: number): Track {
    const { up = 0, rise = 0 } = line;
    if (rise === 0) return line;
    let [atMs, isOver] = [meetsMs, false];
    for (let legs = 0; !isOver && legs < END_LEGS_MAX; legs++) {
      if (atMs >= meetsMs + (this.#hasWalked ? END_ON_GROUND_MS : HEARTBEAT_MS)) break;
      const { track, untilMs } = this.legAt(atMs);
      isOver = (track.rise ?? 0) * rise <= 0;
      if (!isOver) atMs = untilMs;
    }
    // Asking for the place at `atMs` itself would work out a further leg.
    const end = placeOnTrack(this.legAt(Math.max(meetsMs, atMs - 1)).track, atMs).up ?? up;
    // While the end is unknown, a figure had better float than sink. So a climb goes on for another second.
    return { ...line, riseCm: Math.abs(end - up) + (isOver ? 0 : Math.max(0, rise)) };
  }

  /** Returns where rules see the player. */
  sureAt(atMs: number): Place {
    this.legAt(Math.min(atMs, this.#sureUntilMs));
    return this.shownAt(Math.min(atMs, this.#sureUntilMs));
  }

  #extend(): void {
    const speed = Math.sqrt(this.#x * this.#x + this.#z * this.#z);
    const floats = this.#floats(this.#at);
    const isStill = speed === 0 && (floats ? this.#y === 0 : this.#isOnGround && this.#y <= 0);
    const isOver = this.#legs.length >= LEGS_MAX || this.#atMs > this.#startMs + SILENT_MS + LONG_MS;
    if (isStill || isOver) return void this.#legs.push({ track: standing(this.#place, this.#atMs), untilMs: Infinity });
    if (this.#isOnGround && speed > 0 && this.#walk(speed)) return;
    if (floats) this.#float(speed);
    else this.#fall();
  }

  /** Returns false if no ground lies ahead. */
  #walk(speed: number): boolean {
    const { room } = this.#outset;
    const from = this.#at;
    for (const cm of GROUND_CM) {
      // Whatever has cut the last leg short still lies ahead, and no slope is as steep as a jump.
      if (cm > GROUND_CM[2] && (cm > this.#longestCm || Math.abs(this.#y) > STEEP * speed)) continue;
      const ms = Math.ceil(Math.min(LONG_MS, cm / speed));
      const isShortest = cm === GROUND_CM.at(-1);
      // The shortest leg takes any ground, unless the player claims to jump.
      const takesAny = isShortest && (this.#legs.length > 0 || this.#y < JUMP_SPEED_MIN);
      const aim = this.#ahead(ms, takesAny ? 0 : this.#y);
      const nearCm = takesAny ? room.core.bottom : NEAR_CM;
      const ground = room.under(aim, nearCm);
      if (ground === undefined || ground.y > aim.y + nearCm || (ground.kind === 'steep' && ground.y > from.y)) continue;
      const to = { x: aim.x, y: ground.y, z: aim.z };
      if (!this.#keepsToGround(from, to, speed * ms > GROUND_CM[0] / 2)) continue;
      this.#watchDoors(to);
      const isFree = room.share(from, to, isShortest || from.y === to.y ? room.core : toShins(room.core)) === Infinity;
      if (!isShortest && !isFree) continue;
      this.#hasWalked = true;
      const wasCut = isShortest || (cm === GROUND_CM[1] && this.#longestCm > cm);
      this.#longestCm = wasCut ? GROUND_CM[1] : Infinity;
      if (isFree) this.#y = (to.y - from.y) / ms;
      else this.#turnFromWall(0);
      this.#add(isFree ? to : from, isFree ? ms : 1);
      return true;
    }
    return false;
  }

  /** A claimed velocity may aim at a wall's top or into a pit. So a leg needs ground after each jump's height. */
  #keepsToGround(from: At, to: At, isLong: boolean): boolean {
    const { room, jump, ceiling } = this.#outset;
    const reachCm = this.#hasWalked ? jump.reachCm : Math.min(jump.reachCm, ceiling - from.y);
    const parts = Math.max(isLong ? 2 : 1, Math.ceil(Math.abs(to.y - from.y) / Math.max(reachCm, room.core.bottom)));
    for (let part = 1; part < parts; part++) {
      const ground = room.under(between(from, to, part / parts), NEAR_CM);
      if (ground === undefined || (ground.kind === 'steep' && to.y > from.y)) return false;
    }
    return true;
  }

  #float(speed: number): void {
    const longMs = Math.ceil(Math.min(LONG_MS, GROUND_CM[0] / (speed + Math.abs(this.#y))));
    const ms = this.#floats(this.#ahead(longMs, this.#y)) ? longMs : AIR_MS;
    this.#glide(this.#ahead(ms, this.#y), ms);
  }

  #fall(): void {
    const { jump, ceiling } = this.#outset;
    const [from, fromMs] = [this.#at, this.#atMs];
    // A player who walks off a ledge doesn't jump.
    if (this.#hasWalked) this.#y = Math.min(0, this.#y);
    const aim = this.#ahead(AIR_MS, this.#y - (jump.gravity * AIR_MS) / 2);
    const isCapped = aim.y > ceiling;
    this.#y = isCapped ? 0 : this.#y - jump.gravity * AIR_MS;
    this.#glide(isCapped ? { ...aim, y: Math.max(from.y, Math.floor(ceiling)) } : aim, AIR_MS);
    const isSure = !this.#hasWalked && fromMs < this.#startMs + SURE_AIR_MS && this.#at.y >= this.#lowestSure;
    if (!isSure) this.#sureUntilMs = Math.min(this.#sureUntilMs, fromMs);
  }

  /** Adds a straight leg, which ends where the core meets a wall or the feet meet the ground. */
  #glide(aim: At, ms: number): void {
    const { room } = this.#outset;
    const from = this.#at;
    this.#watchDoors(aim);
    const high = { x: from.x, y: from.y + SOLE_CM + 1, z: from.z };
    const lands = room.share(high, aim, FEET);
    const touch = lands === Infinity ? aim : between(high, aim, lands);
    // The line begins above the feet. Otherwise each leg would lift them a little, and many legs would climb a cliff.
    const landing = { x: touch.x, y: Math.min(touch.y, Math.max(from.y, aim.y)), z: touch.z };
    const meets = isWithinLevel(landing) ? room.share(from, landing) : 0;
    const share = meets === Infinity ? 1 : Math.max(0, meets - 0.1);
    if (meets !== Infinity) this.#turnFromWall(share);
    else if (lands !== Infinity) this.#y = 0;
    const isStuck =
      lands < 0.5 && this.#isOnGround && meets === Infinity && this.#legs.length > 0 && !this.#floats(from);
    if (isStuck) this.#x = this.#z = 0;
    if (meets === Infinity) this.#isOnGround = lands !== Infinity;
    this.#add(between(from, landing, share), Math.max(1, Math.round(ms * Math.min(1, lands) * share)));
  }

  #turnFromWall(share: number): void {
    const { x, y, z } = this.#outset.room.away;
    const against = this.#x * x + this.#z * z;
    const grazes = against < 0 && against * against < GRAZE * GRAZE * (this.#x * this.#x + this.#z * this.#z);
    const wasStill = this.#x === 0 && this.#z === 0;
    // A little more than the wall's push leads away from it, whatever the rounding.
    this.#x = grazes ? this.#x - 1.2 * against * x : y < -0.7 ? this.#x : 0;
    this.#z = grazes ? this.#z - 1.2 * against * z : y < -0.7 ? this.#z : 0;
    if (wasStill && share === 0 && this.#y < 0) this.#isOnGround = true;
    this.#y = this.#floats(this.#at) ? 0 : Math.min(0, this.#y);
  }

  #add(to: At, ms: number): void {
    const from = this.#place;
    const { level, room } = this.#outset;
    const { frame } = level;
    const rounded = frame.placeAt(to);
    // Rounding may put the end into a closed door, and the next leg could leave that to either side.
    const isInDoor = this.#doorways.length > 0 && !room.isFree(this.#at, frame.atOf(rounded));
    const end = isInDoor ? from : rounded;
    if (isInDoor) this.#x = this.#z = 0;
    const { north, east, rise = 0 } = velocityBetween(from, end, ms);
    const track = { lat: from.lat, lon: from.lon, up: from.up ?? 0, north, east, rise, atMs: this.#atMs };
    this.#atMs += ms;
    this.#legs.push({ track, untilMs: this.#atMs });
    this.#place = end;
    this.#at = frame.atOf(end);
  }

  #ahead(ms: number, rise: number): At {
    const { x, y, z } = this.#at;
    return { x: x + Math.round(this.#x * ms), y: y + Math.round(rise * ms), z: z + Math.round(this.#z * ms) };
  }

  #floats(at: At): boolean {
    const { isFlying, water } = this.#outset;
    return isFlying || water?.near(at, at, 0).some((box) => boxHolds(box, at)) === true;
  }

  #watchDoors(to: At): void {
    const { doors, closed } = this.#outset.level;
    const from = this.#at;
    if (doors.near(from, to, NEAR_CM).length > 0)
      this.#doorways.push({ from, to, closed: [...closed.near(from, to, NEAR_CM)] });
  }
}

/** The core passes over the top of a ramp or of stairs, but viewers would see the legs sink into it. This box doesn't. */
function toShins({ half, bottom, height }: Shape): Shape {
  const lower = 2 * Math.max(0, Math.floor((bottom - SUNK_CM) / 2));
  return { half, bottom: bottom - lower, height: height + lower };
}

function isSameBox({ foot, height }: Box, other: Box | undefined): boolean {
  return height === other?.height && foot.x === other.foot.x && foot.y === other.foot.y && foot.z === other.foot.z;
}
