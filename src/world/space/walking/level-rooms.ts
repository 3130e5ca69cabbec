// Says whether a player can have got from one place of a level to another, without passing a door.
//
// `rooms.ts` asks it after a failover, and when a player changes logs. The creatures' floor answers for long walks. It
// knows no jumps, so the check of steps adds the way between each place and the floor.
import { LEVEL_UP } from '../../../base/height.ts';
import { BodyRoom, flatCm } from '../../../base/levels/body-room.ts';
import type { Barriers } from '../../../base/levels/boxes.ts';
import { connectionOf } from '../../../base/levels/floor-connection.ts';
import { footingOf } from '../../../base/levels/floor-footing.ts';
import { FloorPatches } from '../../../base/levels/floor-patches.ts';
import type { At, Movement } from '../../../base/levels/level.ts';
import type { Place } from '../../../wire/calls/calls.ts';
import type { OpenLevel } from '../../terrain/open-level.ts';
import type { Stay } from '../../terrain/terrain.ts';
import { jumpOf } from './air.ts';
import { LevelCourse } from './level-course.ts';
import { standing } from './lines.ts';

/** The primary saves a player after 32 m, and they walk on during the failover. No longer line counts as one way. */
const STRAIGHT_CM_MAX = 10_000;
/** A player on a crate or a wall has come from the floor this far away. */
const JUMP_CM = 200;
const SIDES = [
  [0, 0],
  [1, 0],
  [-1, 0],
  [0, 1],
  [0, -1],
] as const;

/** A player over a gap has jumped from a ledge at most this far away. The search looks in steps of `LEDGE_STEP_CM`. */
const LEDGE_CM_MAX = 600;
const LEDGE_STEP_CM = 100;
const AROUND = [-1, 0, 1].flatMap((east) => [-1, 0, 1].map((south) => [east, south] as const));

export type Mover = Pick<Stay, 'map' | 'speed' | 'movement' | 'place'>;

/**
 * Returns where a new primary lets a player go on who was at this place, or `undefined` if they must go back to their
 * saved place. A jump across a gap must not end at its bottom, only because a server has failed.
 */
export function footingOn(level: OpenLevel, mover: Mover, place: Place): Place | undefined {
  const [{ frame }, { movement, place: saved }] = [level, mover];
  const [end, { reachCm }] = [landingOn(level, place, movement), jumpOf(level.body)];
  const at = frame.atOf(place);
  const bottom = end && frame.atOf(end).y;
  if (bottom === undefined || bottom >= at.y - reachCm) return end;
  // A publish may have lowered the saved place too.
  const back = frame.atOf(landingOn(level, saved, undefined) ?? saved);
  const ledge = ledgeNear(level, at, back);
  // The nearest ledge may lie beyond a gap that no jump crosses.
  if (ledge !== undefined && bottom < frame.atOf(ledge).y - reachCm)
    return areJoinedOn(level, mover, saved, ledge) ? ledge : undefined;
  return at.y >= back.y && bottom < back.y - reachCm ? undefined : end;
}

/** Returns ground from which a jump reaches `at`. It prefers the side of `back`, from which the player has come. */
function ledgeNear(level: OpenLevel, at: At, back: At): Place | undefined {
  const [room, { reachCm }] = [new BodyRoom(level.solids, level.body, level.closed), jumpOf(level.body)];
  const spots: At[] = [];
  for (let cm = LEDGE_STEP_CM; cm <= LEDGE_CM_MAX; cm += LEDGE_STEP_CM)
    for (const [east, south] of AROUND) spots.push({ x: at.x + east * cm, y: at.y, z: at.z + south * cm });
  const costOf = (spot: At): number => 2 * flatCm(at, spot) + flatCm(back, spot);
  const ledge = spots
    .toSorted((one, other) => costOf(one) - costOf(other))
    .find((spot) => room.under(spot, reachCm)?.kind === 'firm' && room.isFree(at, spot));
  return ledge && landingOn(level, level.frame.placeAt(ledge), undefined);
}

/** Returns where a body comes to rest that is let go at this place, or `undefined` if no body can be there. */
function landingOn(level: OpenLevel, place: Place, movement: Movement | undefined): Place | undefined {
  const room = new BodyRoom(level.solids, level.body, level.closed);
  const at = level.frame.atOf(place);
  const floats = movement === 'fly' || (movement === 'swim' && room.meets(level.water, at, at));
  const end = floats && room.fits(at) ? at : room.landing(at);
  if (end === undefined || level.isInBlock?.(end) === true) return undefined;
  return { lat: place.lat, lon: place.lon, up: LEVEL_UP + end.y };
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
  const patches = new FloorPatches(level, doors);
  // The floor takes a point beyond bars for its own, so the body itself must get from the floor to each place.
  const floorsAround = ({ x, y, z }: At): readonly Place[] =>
    SIDES.flatMap(([east, south]) => {
      const floor = footingOf(patches, { x: x + east * JUMP_CM, y, z: z + south * JUMP_CM });
      return (floor && landingOn(level, frame.placeAt(floor.at), undefined)) ?? [];
    });
  const starts = floorsAround(from).filter((place) => steps(saved, place));
  const ends = floorsAround(room.landing(to) ?? to).filter((place) => steps(place, claimed));
  const pairs = [...ends.map((end) => [starts[0], end]), ...starts.slice(1).map((start) => [start, ends[0]])];
  for (const [start, end] of pairs) {
    const connection = start && end && connectionOf(level, frame.atOf(start), frame.atOf(end), doors);
    // Each further search would be as long.
    if (connection === 'joined' || connection === 'unknown') return connection === 'joined';
  }
  return false;
}

/** A level may be an instance of a class, whose getters a spread would lose. */
function levelFields({ frame, solids, floor, body, closed, doors, water }: OpenLevel): OpenLevel {
  return { frame, solids, floor, body, closed, doors, water };
}
