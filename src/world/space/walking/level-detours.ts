// Finds the way that a player took around a corner or over a ledge of a level, when the straight line is blocked.
//
// `level-course.ts` asks it. Clients send a place only now and then, so honest lines cut corners, also upwards.
// Invariant: the body's core is free on every leg that it returns, and each bend is exactly a place.
import { between, type BodyRoom, flatCm } from '../../../base/levels/body-room.ts';
import type { LevelFrame } from '../../../base/levels/level-frame.ts';
import type { At } from '../../../base/levels/level.ts';

/** The search tries bends this far from the obstacle, the nearest first. So a player pays for hardly more than their way. */
const NEAR_CM = [15, 35] as const;
const FAR_CM = [70, 130] as const;
/** The directions of those bends: to the side, and upwards. */
const SIDES = [
  [1, 0],
  [-1, 0],
  [0, 1],
  [0, -1],
  [1, 1],
  [-1, 1],
] as const;

export interface Search {
  readonly room: BodyRoom;
  readonly frame: LevelFrame;
}

/** `hints` are places that the player has probably passed. Returns `undefined` if it finds no way. */
export function bendsBetween(search: Search, from: At, to: At, hints: readonly At[]): readonly At[] | undefined {
  const { room } = search;
  if (!room.isFree(to, to)) return undefined;
  const near = around(search, from, to, NEAR_CM);
  if (near !== undefined) return near;
  // A body that drops off a ledge goes ahead first, and one that jumps onto it goes up first.
  const corner = from.y > to.y ? { ...to, y: from.y } : { ...from, y: to.y };
  const vias = [...hints, corner].filter((via) => room.isFree(via, via));
  const direct = vias.find((via) => room.isFree(from, via) && room.isFree(via, to));
  const far = direct === undefined ? around(search, from, to, FAR_CM) : [direct];
  if (far !== undefined) return far;
  for (const via of vias) {
    const first = around(search, from, via, NEAR_CM);
    const second = first && around(search, via, to, [...NEAR_CM, ...FAR_CM]);
    if (first !== undefined && second !== undefined) return [...first, via, ...second];
  }
  return undefined;
}

/** Returns no bend for a free line, or one bend beside the obstacle. */
function around({ room, frame }: Search, from: At, to: At, distances: readonly number[]): readonly At[] | undefined {
  const enters = room.share(from, to);
  if (enters === Infinity) return [];
  const obstacle = between(from, to, (enters + 1 - Math.min(1, room.share(to, from))) / 2);
  const length = flatCm(from, to);
  const [x, z] = length === 0 ? [1, 0] : [(to.x - from.x) / length, (to.z - from.z) / length];
  // For a steep line, "upwards" leans ahead or back.
  const whole = Math.sqrt(length * length + (to.y - from.y) * (to.y - from.y));
  const [lean, lift] = [(from.y - to.y) / whole, length / whole];
  for (const cm of distances) {
    for (const [side, up] of SIDES) {
      const bend = frame.atOf(
        frame.placeAt({
          x: obstacle.x + cm * (side * -z + up * lean * x),
          y: obstacle.y + cm * up * lift,
          z: obstacle.z + cm * (side * x + up * lean * z),
        }),
      );
      if (room.isFree(from, bend) && room.isFree(bend, to)) return [bend];
    }
  }
  return undefined;
}
