// Says what the log and the rules may ask about a map's ground, whether it's made of tiles or is a level.
//
// `maps/tile-ground.ts` and `maps/level-ground.ts` implement it. Replays depend on every answer.
// A method adds the same steps to the running rule on every node, whatever that node has remembered.
import type { LatLon } from '../../base/earth.ts';
import type { Point } from '../../base/tile-grid.ts';
import type { Spot } from '../../wire/spot.ts';

/** On tiles, it counts tiles and has no `z`. On a level, it counts metres, and `y` leads up. */
export interface MapPoint extends Point {
  readonly z?: number;
}

export interface Pace {
  /** In metres per second. */
  readonly speed: number;
  readonly nowMs: number;
}

export interface RayPlan {
  /** It may have any length. A direction without a length leads nowhere. */
  readonly direction: MapPoint;
  readonly metres: number;
  readonly stops: 'sight' | 'steps';
  /** On a level, a ray of sight begins this many metres above its place. The default is the height of the eyes. */
  readonly startHeight?: number | undefined;
  /** On a level, a body that flies keeps its height. */
  readonly isAloft?: boolean;
}

/** The free part of a line. Invariant: nothing lies between its start and its end. */
export interface GroundRay {
  readonly end: LatLon;
  readonly metres: number;
  readonly isBlocked: boolean;
  /** Returns after how many metres it meets a body. Only a level reads `height`. */
  hits(place: LatLon, radius: number, height?: number): number | undefined;
}

export interface Ground {
  /** Whether the place lies within the map. On a level, it needs a height. */
  holds(place: LatLon): boolean;
  pointOf(place: LatLon): MapPoint;
  placeOf(point: MapPoint): LatLon;
  metresBetween(from: LatLon, to: LatLon): number;
  /** Whether the log may keep a player here. Doors and layers don't count. On a level, the player may be in the air. */
  isGround(place: LatLon): boolean;
  /** Returns the same object if it passes `isGround`. On a level, it lifts feet that an edit has left in the ground. */
  keptAt(place: LatLon): LatLon | undefined;
  /** As `isGround`, but closed doors and layers count. */
  hasRoom(place: LatLon): boolean;
  /** As `hasRoom`, but the ground must be right below. */
  isFree(place: LatLon): boolean;
  /** Returns the ground under a place. Doors and layers don't count. */
  groundAt(place: LatLon): LatLon | undefined;
  /** Returns where `move` puts a player, or `undefined` unless that passes `isGround`. */
  landingAt(place: LatLon): LatLon | undefined;
  /** Says for the author where a place without a landing is, and what helps. */
  whyNoLanding(place: LatLon, mapName: string): string;
  isInClosedDoor(place: LatLon): boolean;
  /** Whether the map's author has drawn a door here. Every zone knows that. */
  isDoorway(place: LatLon): boolean;
  /** The map must hold both places. A closed door can itself be seen. */
  canSee(from: LatLon, to: LatLon): boolean;
  /** The map must hold the start. Throws `InvalidInputError` for a wrong direction. */
  ray(start: LatLon, plan: RayPlan): GroundRay;
  /** Returns the first straight leg of a creature's path. The map must hold both places. */
  walk(start: LatLon, end: LatLon, pace: Pace): Spot | undefined;
}
