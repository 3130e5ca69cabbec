// Shows a game the level that its player is on, with everything measured in metres.
//
// `map-stay.ts` makes one in place of a map of tiles. The client has no triangles: the game's physics moves the player.
import { KnownMap, type PlayerMap, type Sight } from './player-map.ts';
import type { Velocity } from '../base/dead-reckoning.ts';
import { InvalidInputError } from '../base/errors.ts';
import { hasHeight, LEVEL_UP_SPAN } from '../base/height.ts';
import { LEVEL_UNITS_PER_METRE, LevelFrame } from '../base/levels/level-frame.ts';
import { type Body, LEVEL_CM_MAX, type Movement, type Point3 } from '../base/levels/level.ts';
import type { Point } from '../base/tile-grid.ts';
import type { Place } from '../wire/calls/calls.ts';
import type { MapNews } from '../wire/space/map-calls.ts';

/**
 * The type of `me.position.map` on a level. Points are in metres, with `y` up, and `speed` is in metres per second.
 * Methods that need tiles, such as `canStep` and `path`, throw: ask your game's physics instead.
 */
export interface PlayerLevel extends PlayerMap<Point3> {
  /** The measures by which the world checks steps. Give your physics the same ones. */
  readonly body: Body;
  /** How the player may move now. A rule changes it by `maps.setMovement`. */
  readonly movement: Movement;
}

export class KnownLevel extends KnownMap {
  readonly #frame: LevelFrame;

  constructor(news: MapNews, sight: Sight) {
    super(news, undefined, sight);
    this.#frame = new LevelFrame(news.origin);
  }

  get body(): Body | undefined {
    return this.news.body;
  }

  get movement(): Movement {
    return this.news.movement ?? 'walk';
  }

  override holds(place: Place): boolean {
    return hasHeight(place) && isOnLevel(this.pointOf(place));
  }

  override pointOf(place: Place): Point3 {
    if (hasHeight(place)) return this.#frame.pointOf(place);
    throw new InvalidInputError(`this place has no height, so it isn't on the level "${this.name}". Keep its up`);
  }

  override placeOf(point: Point): Place {
    return this.#frame.placeOf(checkedPoint3(point, LEVEL_UP_SPAN / 100));
  }

  protected override perSecond({ north, east, rise = 0 }: Velocity): Point3 {
    return { x: east / LEVEL_UNITS_PER_METRE, y: rise / 100, z: (0 - north) / LEVEL_UNITS_PER_METRE };
  }
}

/** Returns a copy, because games reuse their vectors. Throws `InvalidInputError` for anything but three numbers. */
export function checkedPoint3(
  { x, y, z = NaN }: Point & Partial<Point3>,
  metresMax: number = Number.MAX_VALUE,
): Point3 {
  if (Math.abs(x) <= metresMax && Math.abs(y) <= metresMax && Math.abs(z) <= metresMax) return { x, y, z };
  throw new InvalidInputError(`a point on a level needs x, y and z in metres, with y up, but has ${x}, ${y} and ${z}`);
}

export function isOnLevel({ x, y, z }: Point3): boolean {
  return Math.max(Math.abs(x), Math.abs(y), Math.abs(z)) <= LEVEL_CM_MAX / 100;
}
