// At a ping of 150 ms, honest players get no correction, and their shots count as their screens showed them.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, t, takes, tilemaps, world } from 'bluemarble';
import { untilNight } from '../../support/nightly.ts';
import { DASH, FRAME_MS, HIT_METRES, openArena, RIGHT } from './arena.ts';

/** A linear congruential generator, from 0 to 1. */
function diceOf(seed: number): () => number {
  let state = seed;
  return () => (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647;
}

/** Both players turn about twice a second, brush walls, dash, boost and drop frames. Ann shoots at Bob and at a bat. */
async function duel(seconds: number, seed: number, zones: number) {
  const { game, join } = await openArena({ seed, ...(zones > 0 && { zones }) });
  const [ann, bob] = [await join('ann'), await join('bob')];
  const bat = await ann.arena.summon().orThrow();
  await game.pass('2 s');
  const dice = diceOf(seed * 7_919);
  const runners = [ann, bob].map((runner) => ({ ...runner, direction: RIGHT }));
  const [reaches, atBob, atBat] = [[] as Promise<unknown>[], [] as Promise<boolean>[], [] as Promise<boolean>[]];
  const errors = [[] as number[], [] as number[]] as const;
  const shoot = (atPlayer: boolean): void => {
    const { figures, point, map, seenAt } = ann.position;
    const target = figures.find((figure) =>
      atPlayer ? figure.player === bob.me.session.player : figure.of === 'arena.bats',
    );
    if (!target || !point || !map || !map.canSee(point, target)) return;
    // The shot passes the figure anywhere within its body.
    const [x, y, off] = [target.x - point.x, target.y - point.y, (2 * dice() - 1) * HIT_METRES];
    const aim = { x: target.x - (y * off) / Math.hypot(x, y), y: target.y + (x * off) / Math.hypot(x, y) };
    if (Math.hypot(x, y) < 2 || !map.canSee(point, aim)) return;
    const at = atPlayer ? { foe: bob.me.session.player } : { bat };
    const shot = ann.arena.shoot({ to: map.placeOf(aim), seenAt, ...at }).orThrow();
    void shot.then((seen) => {
      if (seen.x === undefined || seen.y === undefined) return;
      errors[atPlayer ? 0 : 1].push(Math.hypot(seen.x - target.x, seen.y - target.y));
    });
    (atPlayer ? atBob : atBat).push(shot.then(({ isHit }) => isHit));
  };
  for (let frame = 0, ms = 0; ms < seconds * 1_000; frame++) {
    const elapsedMs = dice() < 0.003 ? 300 : FRAME_MS;
    await game.pass(`${elapsedMs} ms`);
    ms += elapsedMs;
    for (const runner of runners) {
      const { position, arena, x } = runner;
      const [roll, angle] = [dice(), dice() * 2 * Math.PI];
      if (roll < 0.03) runner.direction = { x: x() > 25 ? -1 : Math.cos(angle), y: Math.sin(angle) };
      else if (roll < 0.033) runner.direction = { x: 0, y: 0 };
      else if (roll < 0.038 && position.dash(runner.direction, DASH)) void arena.dash();
      else if (roll > 0.999) void arena.haste({ forMs: 1_000 });
      position.walk(runner.direction, elapsedMs);
      const to = position.point && position.map?.placeOf(position.point);
      if (to && dice() < 0.02) reaches.push(arena.reach({ to }).then((outcome) => outcome.kind));
    }
    void ann.position.figures;
    if (frame % 12 === 0) shoot(frame % 24 === 0);
  }
  await game.pass('1 s');
  game.check();
  const share = async (shots: Promise<boolean>[]) => (await Promise.all(shots)).filter(Boolean).length / shots.length;
  const tooFar = (await Promise.all(reaches)).filter((kind) => kind !== 'done').length;
  const figures = { corrections: [...ann.corrections, ...bob.corrections], tooFar, calls: reaches.length };
  const errorsCm = errors.map((all) => Math.round((1_000 * all.reduce((sum, each) => sum + each)) / all.length) / 10);
  return { ...figures, errorsCm, shots: [atBob.length, atBat.length], hits: [await share(atBob), await share(atBat)] };
}

for (const [seconds, zones, skip] of [
  [30, 0, false],
  [600, 0, untilNight],
  [600, 2, untilNight],
] as const) {
  test(
    `honest players get no correction, and 95 of 100 shots count: ${seconds} s, ${zones} zones`,
    { skip },
    async (context) => {
      const result = await duel(seconds, 1, zones);
      context.diagnostic(JSON.stringify(result));
      assert.deepEqual([result.corrections, result.tooFar], [[], 0]);
      assert.ok(
        result.hits.every((share) => share >= 0.95) && result.errorsCm.every((mean) => mean < 4),
        JSON.stringify(result),
      );
    },
  );
}

test('a forged time looks back 400 ms at most, and never ahead', async () => {
  const { game, join, frames } = await openArena();
  const [eve, bob] = [await join('eve'), await join('bob')];
  await game.pass('2 s');
  await frames(150, () => bob.position.walk(RIGHT, FRAME_MS));
  const { seenAt, map } = eve.position;
  const aimed = { to: map?.placeOf({ x: 9, y: 6.5 }) ?? assert.fail(), foe: bob.me.session.player };
  const shots = [0, seenAt - 5_000, seenAt, seenAt + 5_000].map((time) =>
    eve.arena.shoot({ ...aimed, seenAt: time }).orThrow(),
  );
  await frames(30, () => bob.position.walk(RIGHT, FRAME_MS));
  const [oldest = 0, old = 0, honest = 0, future = 0] = (await Promise.all(shots)).map(({ x }) => x);
  assert.ok(Math.abs(oldest - old) < 0.2 && Math.abs(future - oldest - 2.4) < 0.25, `${[oldest, old, future]}`);
  assert.ok(Math.abs(future - honest - 0.9) < 0.3, `${[honest, future]}`);
});

test('a world refuses rewinds that could not work', () => {
  const worldWith = (options: object) => {
    const maps = tilemaps({ pit: { rows: ['.'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] } }, { start: 'pit' });
    const shoot = takes({ seenAt: t.time }, () => null, options);
    return () => world({ arena: feature('regional', { maps }).commands({ shoot }) }, { stock: [] });
  };
  assert.throws(worldWith({ rewinds: 'seenAt' }), /add sees/);
  assert.throws(worldWith({ sees: 9, rewinds: 'when' }), /has no argument "when"/);
});
