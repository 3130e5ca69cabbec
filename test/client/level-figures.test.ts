// How smoothly one player's screen shows another player and a creature on a level, at a ping of 150 ms with jitter.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Point3 } from '../../src/base/levels/level.ts';
import { Random } from '../../src/base/random.ts';
import { floorAt, FRAME_MS, metresBetween, onCourse, SPEED, type Wish } from '../support/course-world.ts';

/** Collects the extremes of a figure's positions, in metres. */
class Film {
  leap = 0;
  dip = 0;
  top = 0;
  #last: Point3 | undefined;

  add(shown: Point3): void {
    this.leap = Math.max(this.leap, metresBetween(this.#last ?? shown, shown));
    this.dip = Math.max(this.dip, floorAt(shown) - shown.y);
    this.top = Math.max(this.top, shown.y - floorAt(shown));
    this.#last = shown;
  }

  toString(): string {
    return `leap ${this.leap.toFixed(2)} m, dip ${this.dip.toFixed(2)} m, top ${this.top.toFixed(2)} m`;
  }
}

async function filmed(frames: number, wishAt: (frame: number, at: Point3) => Wish): Promise<Film> {
  const { game, runner, drawn, corrections } = await onCourse();
  const film = new Film();
  for (let frame = 0; frame < frames; frame++) {
    runner.frame(wishAt(frame, runner.point));
    await game.pass(`${FRAME_MS} ms`);
    film.add(drawn());
  }
  assert.deepEqual(corrections, []);
  return film;
}

test('a jump shows nearly as high as it is, and the landing stays above the floor', async (t) => {
  for (const start of [0, 3]) {
    const film = await filmed(80, (frame) => ({ jumps: frame === start }));
    t.diagnostic(String(film));
    assert.ok(film.top > 0.85 && film.top < 1.4 && film.dip < 0.05 && film.leap < 0.2, String(film));
  }
});

test('a runner who jumps over a ramp and stairs never leaps by half a metre, and sinks in by a stair at most', async (t) => {
  const random = new Random('course');
  let way = SPEED;
  const film = await filmed(850, (frame, { x }) => {
    if (x > 32) way = -SPEED;
    return { x: way, jumps: frame > 450 && random.chance(1, 60) };
  });
  t.diagnostic(String(film));
  assert.ok(film.leap < 0.5 && film.dip < 0.25, String(film));
});

const STALLS: readonly { name: string; lead: number; wish: Wish; frames: number }[] = [
  { name: 'a rise', lead: 0, wish: { jumps: true }, frames: 24 },
  { name: 'a landing', lead: 0, wish: { jumps: true }, frames: 42 },
  { name: 'a run down the stairs', lead: 310, wish: { x: SPEED }, frames: 25 },
];

for (const { name, lead, wish, frames } of STALLS) {
  test(`if the primary fails during ${name}, the figure stays between the floor and the top of a jump`, async (t) => {
    const { game, run, drawn } = await onCourse();
    await run(lead, { x: SPEED });
    await run(frames, wish);
    game.kill('primary of eu');
    const film = new Film();
    for (let frame = 0; frame < 30; frame++) {
      await run(3, { x: wish.x ?? 0 });
      film.add(drawn());
    }
    t.diagnostic(String(film));
    assert.ok(film.dip < 0.25 && film.top < 1.5, String(film));
  });
}

test("a creature's figure follows a ramp and stairs, and faces where it walks", async (t) => {
  const { game, bob, level } = await onCourse();
  await bob.race.whistle({ to: level.placeOf({ x: 6, y: 0, z: 2 }) }).orThrow();
  await game.pass('400 ms');
  const dog = () => bob.position.figuresOf('race.dogs')[0] ?? assert.fail('the dog is in sight');
  assert.deepEqual([dog().facing, dog().isMoving], [{ x: 1, y: 0, z: 0 }, true]);
  const film = new Film();
  for (let frame = 0; frame < 520; frame++) {
    await game.pass(`${FRAME_MS} ms`);
    const { x, y, z = NaN } = dog();
    film.add({ x, y, z });
  }
  t.diagnostic(String(film));
  assert.ok(film.leap < 0.2 && film.dip < 0.3 && film.top < 0.3 && dog().x > 31, String(film));
});

test("a rule that looks back finds a jumper where the shooter's screen had them", async (t) => {
  const { game, ann, bob, runner, drawn, level } = await onCourse();
  const misses: Promise<number>[] = [];
  for (let frame = 0; frame < 240; frame++) {
    runner.frame({ x: SPEED, jumps: frame % 55 === 0 });
    await game.pass(`${FRAME_MS} ms`);
    if (frame % 12 !== 0) continue;
    const shown = drawn();
    const aimed = bob.race.aim({ at: ann.session.player, seenAt: bob.position.seenAt }).orThrow();
    misses.push(aimed.then((place) => metresBetween(level.pointOf(place), shown)));
  }
  const worst = Math.max(...(await Promise.all(misses)));
  t.diagnostic(`${worst.toFixed(3)} m`);
  assert.ok(worst < 0.2, `${worst} m`);
});
