// Says whether a player can have got from one place of a level to another, without passing a door.
//
// `rooms.ts` asks it after a failover, and when a player changes logs. The creatures' floor answers for long walks. It
// knows no jumps, so the check of steps adds one straight way, from either place or between them.
import { LEVEL_UP } from '../../../base/height.ts';
import { BodyRoom, flatCm } from '../../../base/levels/body-room.ts';
import type { Barriers } from '../../../base/levels/boxes.ts';
import { connectionOf } from '../../../base/levels/floor-connection.ts';
import type { At, Movement } from '../../../base/levels/level.ts';
import type { Place } from '../../../wire/calls/calls.ts';
import type { OpenLevel } from '../../terrain/open-level.ts';
import type { Stay } from '../../terrain/terrain.ts';
import { LevelCourse } from './level-course.ts';
import { standing } from './lines.ts';

/** The primary saves a player after 32 m, and they walk on during the failover. No longer line counts as one way. */
const STRAIGHT_CM_MAX = 10_000;
/** A player on a crate or a wall has come from the floor this far away. */
const JUMP_CM = 200;
const SIDES = [
  [1, 0],
  [-1, 0],
  [0, 1],
  [0, -1],
] as const;

export type Mover = Pick<Stay, 'map' | 'speed' | 'movement'>;

/** Returns where a new primary lets a player go on who was at this place, or `undefined` if no body can be there. */
export function footingOn(level: OpenLevel, place: Place, movement: Movement | undefined): Place | undefined {
  const room = new BodyRoom(level.solids, level.body, level.closed);
  const at = level.frame.atOf(place);
  const floats = movement === 'fly' || (movement === 'swim' && room.meets(level.water, at, at));
  const end = floats && room.fits(at) ? at : room.landing(at);
  return end && { lat: place.lat, lon: place.lon, up: LEVEL_UP + end.y };
}

/** Returns whether the check of steps would take this way as one step. Only the `closed` doors block it. */
export function isOneStep(
  level: OpenLevel,
  mover: Mover,
  [from, to]: readonly [Place, Place],
  closed: Barriers,
): boolean {
  if (flatCm(level.frame.atOf(from), level.frame.atOf(to)) > STRAIGHT_CM_MAX) return false;
  const shut = { ...levelFields(level), closed };
  const course = new LevelCourse(
    { map: { ...mover.map, level: shut }, speed: mover.speed },
    shut,
    { place: from, saved: from },
    0,
  );
  course.permit(mover.movement, 0);
  const way = course.wayTo(from, standing(to, 0), 0);
  return way !== undefined && course.take(way, 0, 0);
}

/** An open doorway belongs to the rooms beside it. */
export function areJoinedOn(level: OpenLevel, mover: Mover, saved: Place, claimed: Place): boolean {
  const { frame } = level;
  const room = new BodyRoom(level.solids, level.body, level.closed);
  const [from, to] = [frame.atOf(saved), frame.atOf(claimed)];
  const holds = (door: ReturnType<Barriers['near']>[number], at: At): boolean =>
    room.meets({ near: () => [door] }, at, at);
  const doors: Barriers = {
    near: (one, other, marginCm) => [
      ...level.closed.near(one, other, marginCm),
      ...level.doors.near(one, other, marginCm).filter((door) => !holds(door, from) && !holds(door, to)),
    ],
  };
  const steps = (start: Place, end: Place): boolean => isOneStep(level, mover, [start, end], doors);
  if (steps(saved, claimed)) return true;
  const connection = connectionOf(level, from, room.landing(to) ?? to, doors);
  if (connection === 'joined' || connection === 'unknown') return connection === 'joined';
  const walks = (start: Place, end: Place): boolean =>
    connectionOf(level, frame.atOf(start), frame.atOf(end), doors) === 'joined';
  const beside = ({ x, y, z }: At): readonly Place[] =>
    SIDES.map(([east, south]) => frame.placeAt({ x: x + east * JUMP_CM, y, z: z + south * JUMP_CM })).flatMap(
      (place) => footingOn(level, place, undefined) ?? [],
    );
  return (
    beside(to).some((place) => steps(place, claimed) && walks(saved, place)) ||
    beside(from).some((place) => steps(saved, place) && walks(place, claimed))
  );
}

/** A level may be an instance of a class, whose getters a spread would lose. */
function levelFields({ frame, solids, floor, body, closed, doors, water }: OpenLevel): OpenLevel {
  return { frame, solids, floor, body, closed, doors, water };
}
