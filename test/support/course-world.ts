// A small world on a level, and a runner with the simplest physics. Tests of the client play it.
//
// The level is one lane along `x`: flat, a ramp up, a deck, stairs down, and flat again. So its floor is a function of `x`.
import assert from 'node:assert/strict';
import { feature, placeAt, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { USUAL_BODY, type Point3 } from '../../src/base/levels/level.ts';
import { simulate } from '../../src/sim/simulate/index.ts';
import { box, levelOf, ramp, stairs } from './levels.ts';

export const SPEED = 5;
export const FRAME_MS = 16;
export const DASH = { metres: 6, overMs: 200 };
const LANE = [-4, 4] as const;
const RISER = 0.2;
/** Dogs walk here. */
const KENNEL = { x: 34, y: 0, z: 2 };

const SOLIDS = [
  box({ x: [-10, 50], y: [-1, 0], z: LANE }),
  ramp({ x: [10, 18], y: [0, 4], z: LANE }, '+x'),
  box({ x: [18, 24], y: [0, 4], z: LANE }),
  stairs({ x: [24, 30], y: [0, 4], z: LANE }, '-x', RISER),
];
const course = await levelOf({ solids: SOLIDS, objects: [{ type: 'spawn', at: { x: 2, y: 0, z: 1 } }] });
const yard = { rows: ['....', '....'], objects: [{ type: 'spawn', x: 1.5, y: 0.5 }] };

/** Returns the height of the floor. Beside the level there is none. */
export function floorAt({ x, z }: Omit<Point3, 'y'>): number {
  if (x < -10 || x > 50 || Math.abs(z) > LANE[1]) return -Infinity;
  if (x < 24) return Math.max(0, Math.min(4, (x - 10) / 2));
  return Math.max(0, Math.ceil((30 - x) / 0.3) * RISER);
}

const race = feature('regional', {
  maps: tilemaps({ course, yard }, { start: 'course', speed: SPEED, dashes: true }),
  dogs: table({ id: t.id, place: t.place, name: t.text(10).seen, turnsAt: t.time }),
})
  .at('dogs.turnsAt', ({ dogs, maps, now }, { id, place }) => {
    const way = maps.walk(place, maps.get('course').placeOf(KENNEL), 4);
    dogs.update(id, { place: way ?? placeAt(place, now), turnsAt: now + 400 });
  })
  .commands({
    dash: ({ maps, player }) => void maps.allowDash(player, DASH),
    recoil: ({ maps, player }) => void maps.shove(player, { x: -1, y: 0, z: 0 }, { metres: 3, overMs: 300 }),
    travel: takes(
      { to: t.word('course', 'yard') },
      ({ maps, move, player }, { to }) => void move(player, maps.get(to).spawn),
    ),
    whistle: takes(
      { to: t.place },
      ({ dogs, now }, { to }) => dogs.insert({ place: to, name: 'rex', turnsAt: now }).id,
    ),
    aim: takes({ at: t.player, seenAt: t.time }, ({ asSeen }, { at }) => asSeen(at) ?? reject('unseen'), {
      sees: 60,
      rewinds: 'seenAt',
    }),
  });

export const courseWorld = world({ race }, { stock: [] });

/** `x` and `z` are in metres per second. */
export interface Wish {
  readonly x?: number;
  readonly z?: number;
  readonly jumps?: boolean;
}

interface Moved {
  readonly point: Point3 | { readonly z?: undefined } | undefined;
  moveTo(point: Point3): void;
}

/** Runs the loop that the manual gives to games. */
class Runner {
  readonly #position: Moved;
  #rise = 0;
  #lastY = NaN;

  constructor(position: Moved) {
    this.#position = position;
  }

  get point(): Point3 {
    const { point } = this.#position;
    if (point?.z === undefined) throw new Error('the player is on no level');
    return point;
  }

  frame({ x = 0, z = 0, jumps = false }: Wish = {}): void {
    const { gravity, jump, step } = USUAL_BODY;
    const [from, seconds] = [this.point, FRAME_MS / 1_000];
    if (from.y !== this.#lastY) this.#rise = 0;
    const stands = this.#rise <= 0 && from.y - floorAt(from) < 0.02;
    if (stands) this.#rise = jumps ? Math.sqrt(2 * gravity * jump) : 0;
    const wanted = { x: from.x + x * seconds, z: from.z + z * seconds };
    const next = floorAt(wanted) > from.y + step ? from : wanted;
    const y = from.y + (this.#rise - (gravity * seconds) / 2) * seconds;
    const isDown = y <= floorAt(next) + (stands && !jumps ? step : 0) && (this.#rise <= 0 || y < floorAt(next));
    this.#rise = isDown ? 0 : this.#rise - gravity * seconds;
    this.#lastY = isDown ? floorAt(next) : y;
    this.#position.moveTo({ x: next.x, y: this.#lastY, z: next.z });
  }
}

export function metresBetween(one: Point3, other: Point3): number {
  return Math.hypot(one.x - other.x, one.y - other.y, one.z - other.z);
}

/** Ann runs, and Bob watches her. */
export async function onCourse() {
  const game = await simulate(courseWorld, { walking: true, pingMs: 150, jitterMs: 30 });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  for (const me of [ann, bob]) await me.position.enter().orThrow();
  const corrections: string[] = [];
  ann.position.on((motion) => void (motion.kind === 'correction' && corrections.push(motion.correction.reason)));
  // The first reads start the clock and the figures' past.
  assert.ok(bob.position.seenAt > 0 && bob.position.figures.length > 0);
  await game.pass('2 s');
  const { map: level } = ann.position;
  assert.ok(level?.body !== undefined, 'ann is on a level');
  const runner = new Runner(ann.position);
  const drawn = (): Point3 => {
    const figure = bob.position.figuresOf('players').find(({ isMe }) => !isMe);
    return figure?.z === undefined ? assert.fail('bob sees ann on a level') : figure;
  };
  const run = async (frames: number, wish: Wish = {}): Promise<void> => {
    for (let frame = 0; frame < frames; frame++) {
      runner.frame(wish);
      await game.pass(`${FRAME_MS} ms`);
    }
  };
  return { game, ann, bob, level, runner, run, drawn, corrections };
}
