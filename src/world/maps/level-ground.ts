// The ground of a level on its plot. It converts places, and lets rules pay for the work of their queries.
//
// `laid-map.ts` makes one for each plot with a level. Replays depend on its results, so they must never change.
import type { LatLon } from '../../base/earth.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { hasHeight } from '../../base/height.ts';
import { BodyRoom, flatCm, isWithinLevel } from '../../base/levels/body-room.ts';
import { BoxIndex } from '../../base/levels/box-index.ts';
import type { Barriers } from '../../base/levels/boxes.ts';
import { DROP_CM_MAX, type Footing, raised } from '../../base/levels/footing.ts';
import { LEVEL_UNITS_PER_METRE, LevelFrame } from '../../base/levels/level-frame.ts';
import { type At, type Body, LEVEL_CM_MAX, type Point3 } from '../../base/levels/level.ts';
import type { Solids } from '../../base/levels/solids.ts';
import { addReadSteps, STEPS_OF } from '../../base/step-budget.ts';
import type { Spot } from '../../wire/spot.ts';
import type { LevelBlueprint } from '../terrain/atlas.ts';
import type { Ground, GroundRay, MapPoint, Pace, RayPlan } from '../terrain/ground.ts';
import { LevelDoors } from '../terrain/level-doors.ts';
import type { OpenLevel } from '../terrain/open-level.ts';
import type { PlacedRows } from '../terrain/placed-rows.ts';
import { type MapOnPlot, originOf } from '../terrain/plot-grid.ts';
import { type FreeLine, LevelLines, lengthBetween } from './level-lines.ts';
import { walkOnLevel } from './level-walks.ts';

/** A level's origin lies in the middle of its plot's room for maps. So no edit moves it. */
const ORIGIN_UNITS: number = (LEVEL_CM_MAX / 100) * LEVEL_UNITS_PER_METRE;
/** No sweep of a shove asks for a door that lies farther from its line, in radii of the body. */
const SHOVE_REACH_RADII = 4;
/** For each sweep of a shove, a rule pays one step for this many doors beside its line. */
const DOORS_PER_STEP = 2;
const ZERO: Point3 = { x: 0, y: 0, z: 0 };

export class LevelGround implements Ground, OpenLevel {
  readonly frame: LevelFrame;
  readonly solids: Solids;
  readonly floor: OpenLevel['floor'];
  readonly usedIslands: ReadonlySet<number>;
  readonly body: Body;
  readonly closed: LevelDoors;
  readonly water: Barriers;
  /** The objects of the type `door`, whether or not they have a row. */
  readonly doorways: BoxIndex;
  readonly #footing: Footing;
  /** It knows the closed doors. */
  readonly #room: BodyRoom;
  readonly #lines: LevelLines;

  constructor(map: MapOnPlot, { known, body, footing, water, openings }: LevelBlueprint, rows: PlacedRows) {
    const { lat, lon } = originOf(map.plot);
    this.frame = new LevelFrame({ lat: lat - ORIGIN_UNITS, lon: lon + ORIGIN_UNITS });
    this.solids = known.solids;
    this.floor = known.floor;
    this.usedIslands = footing.usedIslands;
    this.body = body;
    this.closed = new LevelDoors(map, this.frame, openings, rows);
    this.water = water;
    this.doorways = openings.doorways;
    this.#footing = footing;
    this.#room = new BodyRoom(known.solids, body, this.closed);
    this.#lines = new LevelLines(footing, this.closed);
  }

  get doors(): Barriers {
    return this.closed.all;
  }

  holds(place: LatLon): boolean {
    return this.#atOf(place) !== undefined;
  }

  /** A player's argument may be a place on tiles, so this never throws. Such a place lies far below the level. */
  pointOf(place: LatLon): Point3 {
    return this.frame.pointOf(place);
  }

  placeOf(point: MapPoint): LatLon {
    return this.frame.placeOf(checkedPoint(point, 'a point on a level'));
  }

  metresBetween(from: LatLon, to: LatLon): number {
    if (!hasHeight(from) || !hasHeight(to)) return Infinity;
    const [east, south] = [to.lon - from.lon, to.lat - from.lat];
    const offset = { x: east / LEVEL_UNITS_PER_METRE, y: (to.up - from.up) / 100, z: south / LEVEL_UNITS_PER_METRE };
    return lengthBetween(ZERO, offset);
  }

  isGround(place: LatLon): boolean {
    return this.keptAt(place) !== undefined;
  }

  keptAt(place: LatLon): LatLon | undefined {
    const at = this.#atOf(place);
    const y = at && this.#footing.keptHeight(at);
    if (at === undefined || y === undefined) return undefined;
    return y === at.y ? place : this.frame.placeAt({ ...at, y });
  }

  isInBlock(at: At): boolean {
    return this.#footing.isInBlock(at);
  }

  hasRoom(place: LatLon): boolean {
    return this.#ask(place, (at) => this.#footing.landing(at) !== undefined && !this.meets(this.closed, at)) === true;
  }

  isFree(place: LatLon): boolean {
    return this.#ask(place, (at) => this.#room.landing(at, DROP_CM_MAX)) !== undefined && this.hasRoom(place);
  }

  groundAt(place: LatLon): LatLon | undefined {
    const ground = this.#ask(place, (at) => (this.isInBlock(at) ? undefined : this.#footing.groundUnder(at)));
    return ground && this.frame.placeAt(ground);
  }

  landingAt(place: LatLon): LatLon | undefined {
    const landing = this.#ask(place, (at) => {
      const end = this.#footing.landing(at);
      if (end === undefined) return undefined;
      // Another zone may have the row of a trapdoor on the way down. The game's physics then decides.
      const meetsDoor = [this.doorways, this.closed].some((doors) => this.#room.meets(doors, at, end));
      return meetsDoor || at.y - end.y > DROP_CM_MAX ? at : end;
    });
    return landing && this.frame.placeAt(landing);
  }

  whyNoLanding(place: LatLon, mapName: string): string {
    if (!hasHeight(place)) return `on the level "${mapName}" without a height: ${KEEP_UP}`;
    const at = this.frame.atOf(place);
    const where = `at x ${at.x / 100}, y ${at.y / 100}, z ${at.z / 100} of "${mapName}"`;
    const advice = 'check maps.isFree(place) first';
    if (this.holds(place) && !this.#footing.room.fits(at)) return `${where}, in a wall or a floor: ${advice}`;
    if (this.holds(place) && this.isInBlock(at))
      return `${where}, inside a solid: ${advice}. If that's a room, flip its faces, or put an object into it`;
    return `${where}, where no ground lies below: ${advice}`;
  }

  isInClosedDoor(place: LatLon): boolean {
    return this.#ask(place, (at) => this.meets(this.closed, at)) === true;
  }

  isDoorway(place: LatLon): boolean {
    return this.#ask(place, (at) => this.meets(this.doorways, at)) === true;
  }

  isInWater(place: LatLon): boolean {
    return this.#ask(place, (at) => this.meets(this.water, at)) === true;
  }

  canSee(from: LatLon, to: LatLon): boolean {
    return this.#ask(from, (at) => this.#lines.canSee(at, this.frame.atOf(to))) === true;
  }

  ray(start: LatLon, plan: RayPlan): GroundRay {
    const feet = this.frame.atOf(start);
    const line = this.#paid(() => (plan.stops === 'steps' ? this.#shove(feet, plan) : this.#shoot(feet, plan)));
    const hits: GroundRay['hits'] = (place, radius, height = this.body.height) => {
      const size = { radius: 100 * radius, height: 100 * height };
      const cm = this.#ask(place, (at) => this.#lines.hit(line, { feet: at, ...size }));
      return cm === undefined ? undefined : Math.min(metres, cm / 100);
    };
    const metres = line.isBlocked || line.cm === 0 ? Math.min(plan.metres, line.cm / 100) : plan.metres;
    return { end: this.frame.placeAt(line.end), metres, isBlocked: line.isBlocked, hits };
  }

  walk(start: LatLon, end: LatLon, pace: Pace): Spot | undefined {
    return hasHeight(start) && hasHeight(end) ? this.#paid(() => walkOnLevel(this, start, end, pace)) : undefined;
  }

  #shoot(feet: At, { direction, metres, startHeight }: RayPlan): FreeLine {
    const unit = unitOf(checkedPoint(direction, 'a direction on a level'));
    const eyes = this.#lines.eyesOf(feet, startHeight === undefined ? undefined : Math.round(100 * startHeight));
    return this.#lines.shoot(eyes, unit, unit === ZERO ? 0 : 100 * metres);
  }

  /** The body follows the ground, so the direction's `y` doesn't count. Its waist meets others on a straight line. */
  #shove(feet: At, { direction, metres, isAloft }: RayPlan): FreeLine {
    const { x, z } = unitOf({ ...checkedPoint(direction, 'a direction on a level'), y: 0 });
    const wanted = { x: feet.x + Math.round(100 * metres * x), y: feet.y, z: feet.z + Math.round(100 * metres * z) };
    // A shove takes dozens of sweeps for each metre, so it reads the doors' rows only once.
    const doors = this.closed.near(feet, wanted, Math.ceil(SHOVE_REACH_RADII * 100 * this.body.radius));
    const room = new BodyRoom(this.solids, this.body, new BoxIndex(doors));
    const end = room.shoved(feet, wanted, isAloft);
    addReadSteps(room.sweeps * Math.ceil(doors.length / DOORS_PER_STEP));
    const isBlocked = end.x !== wanted.x || end.z !== wanted.z;
    const unit = unitOf({ x: end.x - feet.x, y: end.y - feet.y, z: end.z - feet.z });
    const cm = flatCm(feet, end) === 0 ? 0 : lengthBetween(feet, end);
    return { start: raised(feet, Math.round(this.#footing.height / 2)), unit, end, cm, isBlocked };
  }

  /** Whether a body with its feet here touches one of the boxes. */
  meets(boxes: Barriers, at: At): boolean {
    return this.#room.meets(boxes, at, at);
  }

  /** Returns `undefined` for a place that the level doesn't hold. */
  #ask<Result>(place: LatLon, query: (at: At) => Result): Result | undefined {
    const at = this.#atOf(place);
    return at && this.#paid(() => query(at));
  }

  #paid<Result>(query: () => Result): Result {
    const { solids, closed } = this;
    const [solidVisits, doorVisits] = [solids.visits, closed.visits];
    const result = query();
    const visited = STEPS_OF.solidVisit * (solids.visits - solidVisits) + STEPS_OF.read * (closed.visits - doorVisits);
    addReadSteps(STEPS_OF.levelQuery + visited);
    return result;
  }

  #atOf(place: LatLon): At | undefined {
    if (!hasHeight(place)) return undefined;
    const at = this.frame.atOf(place);
    return isWithinLevel(at) ? at : undefined;
  }
}

const KEEP_UP = 'keep the `up` of a place, or make one with map.placeOf({ x, y, z })';

/** Node runs world files without checking their types. */
function checkedPoint(given: MapPoint, what: string): Point3 {
  const { x, y, z } = Object(given) as Point3;
  if ([x, y, z].every(Number.isFinite)) return { x, y, z };
  throw new InvalidInputError(`${what} needs three numbers, and got ${x}, ${y} and ${z}: pass { x, y, z }, with y up`);
}

function unitOf({ x, y, z }: Point3): Point3 {
  const longest = Math.max(Math.abs(x), Math.abs(y), Math.abs(z));
  if (longest === 0) return ZERO;
  const length = lengthBetween(ZERO, { x: x / longest, y: y / longest, z: z / longest });
  return { x: x / longest / length, y: y / longest / length, z: z / longest / length };
}
