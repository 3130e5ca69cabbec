// The ground of a level on its plot. It converts places, and lets rules pay for the work of their queries.
//
// `laid-map.ts` makes one for each plot with a level. Replays depend on its results, so they must never change.
import type { LatLon } from '../../base/earth.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { hasHeight, isSamePlace } from '../../base/height.ts';
import { type Barriers, boxShare } from '../../base/levels/boxes.ts';
import { type Footing, raised } from '../../base/levels/footing.ts';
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
import { LevelLines, lengthBetween } from './level-lines.ts';

/** A level's origin lies in the middle of its plot's room for maps. So no edit moves it. */
const ORIGIN_UNITS: number = (LEVEL_CM_MAX / 100) * LEVEL_UNITS_PER_METRE;
const ZERO: Point3 = { x: 0, y: 0, z: 0 };

export class LevelGround implements Ground, OpenLevel {
  readonly frame: LevelFrame;
  readonly solids: Solids;
  readonly floor: OpenLevel['floor'];
  readonly body: Body;
  readonly closed: LevelDoors;
  readonly water: Barriers;
  /** The objects of the type `door`, whether or not they have a row. */
  readonly doorways: Barriers;
  readonly #footing: Footing;
  readonly #lines: LevelLines;

  constructor(map: MapOnPlot, { known, body, footing, water, openings }: LevelBlueprint, rows: PlacedRows) {
    const { lat, lon } = originOf(map.plot);
    this.frame = new LevelFrame({ lat: lat - ORIGIN_UNITS, lon: lon + ORIGIN_UNITS });
    this.solids = known.solids;
    this.floor = known.floor;
    this.body = body;
    this.closed = new LevelDoors(map, this.frame, openings, rows);
    this.water = water;
    this.doorways = openings.doorways;
    this.#footing = footing;
    this.#lines = new LevelLines(footing, this.closed);
  }

  get doors(): Barriers {
    return this.closed.all;
  }

  holds(place: LatLon): boolean {
    return this.#atOf(place) !== undefined;
  }

  pointOf(place: LatLon): Point3 {
    if (hasHeight(place)) return this.frame.pointOf(place);
    throw new InvalidInputError(`pointOf() got a place without its height: ${KEEP_UP}`);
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
    const at = this.#atOf(place);
    return at !== undefined && this.#footing.canBeRemembered(at);
  }

  hasRoom(place: LatLon): boolean {
    return this.#ask(place, (at) => this.#footing.canBe(at) && !this.#isIn(this.closed, at)) === true;
  }

  isFree(place: LatLon): boolean {
    const landing = this.#ask(place, (at) => this.#footing.landingAt(at));
    const stands = (at: At): boolean => this.#footing.isCarried(at, this.#footing.knee) && !this.#isIn(this.closed, at);
    return landing !== undefined && this.#paid(() => stands(landing));
  }

  groundAt(place: LatLon): LatLon | undefined {
    const ground = this.#ask(place, (at) => this.#footing.groundUnder(at));
    return ground && this.frame.placeAt(ground);
  }

  landingAt(place: LatLon): LatLon | undefined {
    const landing = this.#ask(place, (at) => this.#footing.landingAt(at));
    return landing && this.frame.placeAt(landing);
  }

  whyNoLanding(place: LatLon, mapName: string): string {
    if (!hasHeight(place)) return `on the level "${mapName}" without a height: ${KEEP_UP}`;
    const at = this.frame.atOf(place);
    const fault = this.holds(place) && !this.#footing.fits(at) ? 'in a wall or a floor' : 'where no ground lies below';
    const point = `x ${at.x / 100}, y ${at.y / 100}, z ${at.z / 100}`;
    return `at ${point} of "${mapName}", ${fault}: check maps.isFree(place) first`;
  }

  isInClosedDoor(place: LatLon): boolean {
    return this.#ask(place, (at) => this.#isIn(this.closed, at)) === true;
  }

  isDoorway(place: LatLon): boolean {
    return this.#ask(place, (at) => this.#isIn(this.doorways, at)) === true;
  }

  canSee(from: LatLon, to: LatLon): boolean {
    return this.#ask(from, (at) => this.#lines.canSee(at, this.frame.atOf(to))) === true;
  }

  ray(start: LatLon, { direction, metres, stops, startHeight }: RayPlan): GroundRay {
    const [lines, feet, unit] = [this.#lines, this.frame.atOf(start), unitOf(direction)];
    const cm = unit === ZERO ? 0 : 100 * metres;
    const eyes = (): At => lines.eyesOf(feet, startHeight === undefined ? undefined : Math.round(100 * startHeight));
    const line = this.#paid(() => (stops === 'steps' ? lines.slide(feet, unit, cm) : lines.shoot(eyes(), unit, cm)));
    const end = this.frame.placeAt(line.end);
    // A moving body meets others with its waist, on the straight line between its ends.
    const waist = raised(feet, Math.round(this.#footing.height / 2));
    const course = { x: line.end.x - feet.x, y: line.end.y - feet.y, z: line.end.z - feet.z };
    const swept = stops === 'steps' ? { ...line, start: waist, unit: unitOf(course) } : line;
    return {
      end,
      metres: isSamePlace(start, end) && line.isBlocked ? 0 : line.cm === 100 * metres ? metres : line.cm / 100,
      isBlocked: line.isBlocked,
      hits: (place, radius, height = this.body.height) => {
        const hitCm = this.#ask(place, (at) => lines.hit(swept, { feet: at, radius: 100 * radius, height: 100 * height }));
        return hitCm === undefined ? undefined : hitCm / 100;
      },
    };
  }

  walk(_start: LatLon, _end: LatLon, _pace: Pace): Spot | undefined {
    return undefined;
  }

  #isIn(boxes: Barriers, at: At): boolean {
    const { knee, height, radius } = this.#footing;
    const margin = Math.floor(radius / 2);
    const [from, to] = [raised(at, knee), raised(at, height - knee)];
    return boxes.near(at, at, margin).some((box) => boxShare(box, from, to, margin) !== Infinity);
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
    addReadSteps(solids.visits - solidVisits + STEPS_OF.read * (1 + closed.visits - doorVisits));
    return result;
  }

  /** A player may jump or fly above the highest triangle. */
  #atOf(place: LatLon): At | undefined {
    if (!hasHeight(place)) return undefined;
    const at = this.frame.atOf(place);
    return Math.max(Math.abs(at.x), Math.abs(at.z), Math.abs(at.y) / 2) <= LEVEL_CM_MAX ? at : undefined;
  }
}

const KEEP_UP = 'keep the `up` of a place, or make one with map.placeOf({ x, y, z })';

/** Node runs world files without checking their types. */
function checkedPoint(given: MapPoint, what: string): Point3 {
  const { x, y, z } = Object(given) as Point3;
  if ([x, y, z].every(Number.isFinite)) return { x, y, z };
  throw new InvalidInputError(`${what} needs three numbers, and got ${x}, ${y} and ${z}: pass { x, y, z }, with y up`);
}

function unitOf(direction: MapPoint): Point3 {
  const { x, y, z } = checkedPoint(direction, 'a direction on a level');
  const longest = Math.max(Math.abs(x), Math.abs(y), Math.abs(z));
  if (longest === 0) return ZERO;
  const length = lengthBetween(ZERO, { x: x / longest, y: y / longest, z: z / longest });
  return { x: x / longest / length, y: y / longest / length, z: z / longest / length };
}
