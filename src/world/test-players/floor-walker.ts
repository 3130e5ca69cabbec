// Walks a client without physics over a level, along the paths that creatures take.
//
// Bots, `simulate` and `fault chaos` use it. It never jumps. It knows no doors, so a closed one corrects the player.
import { NO_BARRIERS } from '../../base/levels/boxes.ts';
import { LevelFrame } from '../../base/levels/level-frame.ts';
import type { Point3 } from '../../base/levels/level.ts';
import type { Point } from '../../base/tile-grid.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { placeAt } from '../../wire/spot.ts';
import { walkOnLevel } from '../maps/level-walks.ts';
import type { Atlas, LevelBlueprint } from '../terrain/atlas.ts';
import type { MapPoint } from '../terrain/ground.ts';

const FRAME = new LevelFrame({ lat: 0, lon: 0 });
const WITHOUT_DOORS = { frame: FRAME, closed: NO_BARRIERS, doors: NO_BARRIERS };
/** One call walks for at most this long, because the server checks the straight line between two calls. */
const STEP_MS_MAX = 100;
/** A leg that is shorter than this, in metres, means that the player can't get any closer. */
const LEG_METRES_MIN = 0.05;
/** A target at a wall or in the air has no floor. The player has arrived if they get this near, in metres. */
const ARRIVED_METRES = 1.5;

type Progress = 'walking' | 'arrived' | 'no-way';

/** The members of a client's `position` that the walker uses. */
export interface WalkedPosition {
  readonly map: { readonly name: string; readonly speed: number } | undefined;
  readonly point: MapPoint | undefined;
  moveTo(point: never): void;
  walkTo(target: never, elapsedMs: number): Progress;
}

/** Walks towards a target for `elapsedMs`. Call it again while it returns `walking`. */
export type WalkTo = (target: Point | Point3, elapsedMs: number) => Progress;

/**
 * Returns a `walkTo` for a bot, which also works on levels. Pass `me.position`, and the result of `tilemaps`. On a
 * level, it returns `no-way` once after the world has moved or stopped the player, as a closed door does.
 */
export function floorWalker(position: WalkedPosition, maps: { readonly '~atlas': Atlas | undefined }): WalkTo {
  const onTiles = position.walkTo.bind(position);
  let last: { readonly target: Point3; readonly point: Point3; readonly legEnd: Point3 } | undefined;
  return (given, elapsedMs) => {
    const { map, point: from } = position;
    const level = map && maps['~atlas']?.blueprints.get(map.name)?.level;
    if (map === undefined || level === undefined || from === undefined) return onTiles(given as never, elapsedMs);
    const [start, target] = [withDepth(from), withDepth(given)];
    const before = last !== undefined && metresBetween(last.target, target) === 0 ? last : undefined;
    last = undefined;
    if (before !== undefined && metresBetween(before.point, start) > 0) return 'no-way';
    const isOnLeg = before !== undefined && metresBetween(start, before.legEnd) > 0;
    const legEnd = isOnLeg ? before.legEnd : legEndOf(level, start, target);
    if (legEnd === undefined) return metresBetween(start, target) <= ARRIVED_METRES ? 'arrived' : 'no-way';
    const point = lifted(level, towards(start, legEnd, (map.speed * Math.min(elapsedMs, STEP_MS_MAX)) / 1_000));
    position.moveTo(point as never);
    // Without a connection, the client hasn't taken the step.
    last = { target, point: withDepth(position.point ?? point), legEnd };
    return 'walking';
  };
}

function legEndOf(blueprint: LevelBlueprint, from: Point3, to: Point3): Point3 | undefined {
  const { known, body, water } = blueprint;
  const level = { ...WITHOUT_DOORS, solids: known.solids, floor: known.floor, body, water };
  const leg = walkOnLevel(level, FRAME.placeOf(from), FRAME.placeOf(to), { speed: 5, nowMs: 0 });
  const end = leg && lifted(blueprint, FRAME.pointOf(placeAt(leg, Infinity)));
  return end !== undefined && metresBetween(from, end) >= LEG_METRES_MIN ? end : undefined;
}

/** A creature's leg cuts through the edges of stairs, but the server corrects a player who sinks into them. */
function lifted({ footing }: LevelBlueprint, point: Point3): Point3 {
  const at = FRAME.atOf(FRAME.placeOf(point));
  const { y } = footing.groundUnder(at) ?? at;
  return y > at.y ? { ...point, y: y / 100 } : point;
}

function withDepth({ x, y, z }: MapPoint): Point3 {
  if (z === undefined) throw new InvalidInputError('a point on a level needs z: pass { x, y, z } in metres');
  return { x, y, z };
}

function towards(from: Point3, to: Point3, metres: number): Point3 {
  const share = metres / metresBetween(from, to);
  const along = (axis: keyof Point3): number => from[axis] + (to[axis] - from[axis]) * share;
  return share >= 1 ? to : { x: along('x'), y: along('y'), z: along('z') };
}

function metresBetween(from: Point3, to: Point3): number {
  const [x, y, z] = [to.x - from.x, to.y - from.y, to.z - from.z];
  return Math.sqrt(x * x + y * y + z * z);
}
