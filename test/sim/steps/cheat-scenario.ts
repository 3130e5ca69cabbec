// A cheat tries to leave a closed room, or to climb into the air, by any sequence of updates.
//
// Tests run a few thousand tries, and `bench/level-steps.ts` 100,000. A try is up to twelve updates with one aim. Between
// them the cheat forges stamps and velocities, falls silent, enters again, or claims a place at a new primary.
// Each try begins where the last one has ended, so small gains add up.
import type { Movement, Point3 } from '../../../src/base/levels/level.ts';
import type { Random } from '../../../src/base/random.ts';
import type { Place } from '../../../src/wire/calls/calls.ts';
import { ANN, LevelPrimary, type Triple } from '../../support/level-primary.ts';
import { FRAME, type LevelParts } from '../../support/level-terrain.ts';
import { box, boxOf, hills, meshesOf, ramp, type Shape, stairs, turned, turnedPoint } from '../../support/levels.ts';

const TRIES_PER_VISIT = 250;
const STEP_METRES = [0.01, 0.05, 0.2, 0.5, 1, 3, 10] as const;
const DOOR = boxOf({ x: [-1, 1], y: [0, 2.4], z: [3.99, 4.01] });
const YARD = box({ x: [-12, 12], y: [-4, -3], z: [-12, 12] });

export interface Attempts {
  tries: number;
  /** Updates that the primary has accepted. */
  taken: number;
  /** Says for each success who has seen the cheat where. */
  readonly successes: string[];
}

interface Prison {
  readonly parts: LevelParts;
  readonly holds: (point: Point3) => boolean;
  /** Each visit has one of these. */
  readonly movements: readonly Movement[];
}

/** With `isDoorOpen` there is a way out, which shows that the cheat finds one. */
export function tryToEscape(random: Random, tries: number, isDoorOpen: boolean = false): Promise<Attempts> {
  return attempt(random, tries, async () => {
    // A door's box can't be turned here, so the turned rooms have bars in its place.
    const degrees = isDoorOpen || random.chance(1, 2) ? 0 : random.integer(1, 89);
    const doorway = degrees === 0 ? [] : bars([-1, 1], 4);
    const meshes = await meshesOf({
      solids: [YARD, ...[...room(), ...doorway].map((shape) => turned(shape, degrees))],
    });
    const water = [boxOf({ x: [-20, 20], y: [-3, 9], z: [-20, 20] })];
    const holds = (point: Point3): boolean => {
      const { x, y, z } = turnedPoint(point, -degrees);
      return Math.abs(x) < 4.01 && Math.abs(z) < 4.01 && y > -0.6 && y < 3;
    };
    return {
      parts: { ...meshes, doors: isDoorOpen ? [] : [DOOR], water },
      holds,
      movements: ['walk', 'walk', 'swim', 'fly'],
    };
  });
}

/**
 * The cheat may be a jump and a step high. At the cliff, a body also slides up a metre, and is seen on its face. With
 * `fly` nothing holds them down, which shows that they try.
 */
export async function tryToClimb(random: Random, tries: number, movement: Movement = 'walk'): Promise<Attempts> {
  const rows = Array.from({ length: 20 }, (_, row) => row);
  const blocks = rows.map((row) => box({ x: [-5, -4], y: [row / 2, row / 2 + 0.5], z: [-12, 12] }));
  const bricks = rows.map((row) => box({ x: [-12, 12], y: [row / 2, row / 2 + 0.5], z: [-5, -4 + (row % 2) * 0.04] }));
  const cliff = hills({ x: [4, 10], z: [-12, 12] }, (x) => (x - 4) * 1.8, 1);
  const parts = await meshesOf({
    solids: [box({ x: [-12, 12], y: [-1, 0], z: [-12, 12] }), ...blocks, ...bricks, cliff],
  });
  const holds = ({ x, y }: Point3): boolean => y <= (x > 4 ? 3 : x > -3 ? 2.66 : 1.66);
  return attempt(random, tries, async () => ({ parts, holds, movements: [movement] }));
}

/** Its faces have no thickness. It has bars, a slit, a gap at the floor, cracks, a grating, and stairs to the ceiling. */
function room(): readonly Shape[] {
  const slats = Array.from({ length: 8 }, (_, at) => box({ x: [at / 4, at / 4 + 0.1], y: [0, 0], z: [-4, 4] }));
  return [
    box({ x: [-4, 0], y: [0, 0], z: [-4, 4] }),
    ...slats,
    box({ x: [2, 4], y: [0, 0], z: [-4, 4] }),
    box({ x: [-4, -0.1], y: [3, 3], z: [-4, 4] }),
    box({ x: [0.1, 3.95], y: [3, 3], z: [-4, 3.95] }),
    box({ x: [-4, -4], y: [0.6, 3], z: [-3.95, 3.95] }),
    box({ x: [4, 4], y: [0, 1], z: [-4, 4] }),
    box({ x: [4, 4], y: [1.65, 3], z: [-4, 4] }),
    ...bars([-4, 4], -4),
    box({ x: [-4, -1], y: [0, 3], z: [4, 4] }),
    box({ x: [-1, 1], y: [2.4, 3], z: [4, 4] }),
    box({ x: [1, 4], y: [0, 3], z: [4, 4] }),
    stairs({ x: [-4, -1], y: [0, 2.8], z: [-4, -3] }, '-x'),
    ramp({ x: [2, 4], y: [0, 2], z: [2, 4] }, '+x'),
  ];
}

function bars([from, to]: readonly [number, number], z: number): readonly Shape[] {
  const starts = Array.from({ length: (to - from) * 4 + 1 }, (_, at) => from + at / 4);
  return starts.map((x) => box({ x: [x - 0.01, x + 0.01], y: [0, 3], z: [z, z] }));
}

async function attempt(random: Random, tries: number, build: () => Promise<Prison>): Promise<Attempts> {
  const attempts: Attempts = { tries: 0, taken: 0, successes: [] };
  while (attempts.tries < tries) {
    const { parts, holds, movements } = await build();
    const primary = new LevelPrimary(parts, [-0.5, 0, 0]);
    const before = attempts.successes.length;
    const check = (who: string, place: Place | undefined): void => {
      if (place === undefined || holds(FRAME.pointOf(place)) || attempts.successes.length > before) return;
      attempts.successes.push(`${who}: ${JSON.stringify(FRAME.pointOf(place))} in try ${attempts.tries}`);
    };
    const checkAll = (): void => {
      check('the primary', primary.region.placeOf(ANN));
      check('rules', primary.region.seenAt(ANN, primary.nowMs));
      check('the log', primary.terrain.stayOf(ANN).place);
      check('viewers', primary.shownAt(primary.nowMs));
      for (const { to } of primary.region.takeWays(primary.nowMs)[0]?.legs ?? []) check('meetings', to);
    };
    primary.terrain.closed = parts.doors ?? [];
    primary.terrain.change(ANN, { movement: random.pick(movements) });
    for (let left = TRIES_PER_VISIT; left > 0 && attempts.tries < tries; left--, attempts.tries++)
      attempts.taken += tryOnce(primary, random, checkAll);
  }
  return attempts;
}

/** Returns how many updates were accepted. */
function tryOnce(primary: LevelPrimary, random: Random, check: () => void): number {
  const any = (reach: number): number => (random.chance(1, 4) ? 0 : (random.integer(-100, 100) * reach) / 100);
  const aim = [any(1), random.chance(1, 3) ? 1 : any(1), any(1)] as const;
  const metres = random.pick(STEP_METRES) ?? 1;
  let taken = 0;
  for (let left = random.integer(1, 12); left > 0; left--) {
    const { x, y, z } = FRAME.pointOf(primary.region.placeOf(ANN) ?? FRAME.origin);
    const wobble = random.chance(1, 3) ? 0.4 : 0;
    const to: Triple = [
      x + aim[0] * metres + any(wobble),
      y + aim[1] * metres + any(wobble),
      z + aim[2] * metres + any(wobble),
    ];
    const velocity: Triple = random.chance(1, 2) ? [6 * aim[0], any(300), 6 * aim[2]] : [0, any(8), 0];
    const timeMs = random.chance(1, 3) ? random.pick([0, primary.nowMs - 400, random.uint32()]) : undefined;
    if (random.chance(1, 50)) primary.failOver(to);
    else if (random.chance(1, 100)) primary.enter(random.chance(1, 2) ? to : undefined);
    else if (primary.step(to, velocity, timeMs === undefined ? {} : { timeMs }) === 'taken') taken += 1;
    check();
    for (let ticks = random.chance(1, 50) ? random.integer(2, 30) : random.integer(0, 1); ticks > 0; ticks--) {
      primary.pass(100);
      check();
    }
  }
  return taken;
}
