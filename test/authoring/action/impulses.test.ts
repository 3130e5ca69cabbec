// Dashes, shoves and boosts show at once, and the server bounds them.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { arenaWorld, DASH, FRAME_MS, openArena, RIGHT } from './arena.ts';

function assertNear(value: number, expected: number, by: number = 0.1): void {
  assert.ok(Math.abs(value - expected) <= by, `${value} is not within ${by} of ${expected}`);
}

test('a step and a dash show in the next frame, and a runner gains the whole dash', async () => {
  const { join, frames } = await openArena();
  const { position, arena, corrections, x } = await join('ann');
  const run = () => position.walk(RIGHT, FRAME_MS);
  await frames(1, run);
  assertNear(x(), 2.6, 0.02);
  await frames(30, run);
  const before = x();
  assert.equal(position.dash(RIGHT, DASH), true);
  void arena.dash();
  assert.equal(position.dash(RIGHT, DASH), false);
  await frames(1, run);
  assertNear(x() - before, 0.256, 0.02);
  await frames(15, run);
  assertNear(x() - before, 4.05);
  const [stood, seen] = [position.point, arena.where().orThrow()];
  await frames(100, run);
  assert.deepEqual([await seen, corrections], [stood, []]);
});

test('a dash ends before a wall, even if the game draws no frame', async () => {
  const { game, join } = await openArena();
  const { position, arena, corrections } = await join('ann');
  while (position.walkTo({ x: 3.5, y: 2.5 }, 50) === 'walking') await game.pass('50 ms');
  position.dash(RIGHT, DASH);
  await arena.dash();
  await game.pass('1 s');
  assertNear((await arena.where().orThrow()).x, 6);
  assert.deepEqual(corrections, []);
  assert.throws(() => position.dash(RIGHT, { metres: 21, overMs: 100 }), /up to 20 metres/);
});

test('a dash counts although its rule runs 300 ms after its steps', async () => {
  const { join, frames } = await openArena();
  const { position, arena, corrections, x } = await join('ann');
  position.dash(RIGHT, DASH);
  await frames(120, (frame) => {
    position.walk(RIGHT, FRAME_MS);
    if (frame === 19) void arena.dash();
  });
  assert.deepEqual([(await arena.where().orThrow()).x, corrections], [x(), []]);
});

for (const [fake, runsFirst] of [
  ['dash', true],
  ['dash', false],
  ['leap', true],
  ['leap', false],
] as const) {
  test(`a faked ${fake} gains no ground on a ${runsFirst ? 'runner' : 'player who starts with it'}`, async () => {
    const { game, join, frames } = await openArena();
    const [ann, eve] = [await join('ann'), await join('eve')];
    await game.pass('4 s');
    const leads: Promise<number>[] = [];
    await frames(300, (frame) => {
      const isDue = frame % 60 === (runsFirst ? 59 : 0);
      if (isDue && fake === 'dash') eve.position.dash(RIGHT, DASH);
      if (isDue && fake === 'leap') eve.position.moveTo({ x: eve.x() + 4, y: 6.5 });
      for (const { position } of [ann, eve]) position.walk(RIGHT, FRAME_MS);
      const honest = ann.x();
      if (frame % 10 === 5)
        leads.push(
          eve.arena
            .where()
            .orThrow()
            .then(({ x }) => x - honest),
        );
    });
    await game.pass('1 s');
    const all = await Promise.all(leads);
    assert.ok(Math.max(...all) < 2 && (all.at(-1) ?? 0) < 0, `eve led by ${all.map((each) => each.toFixed(1))}`);
    assert.deepEqual([ann.corrections, eve.corrections[0]], [[], 'too-fast']);
  });
}

test('a shove glides on the screen, stops at a wall, and no leap undoes it', async () => {
  const { game, join, frames } = await openArena();
  const [ann, bob] = [await join('ann'), await join('bob')];
  await game.pass('2 s');
  const xs = [bob.x()];
  void ann.arena.bash({ foe: bob.me.session.player, isUp: false });
  await frames(30, () => xs.push(bob.x()));
  const strides = xs.slice(1).map((x, at) => x - (xs[at] ?? 0));
  assert.ok(strides.findIndex((stride) => stride > 0) <= 12 && Math.max(...strides) < 0.5, `${strides}`);
  assertNear(bob.x(), 7.5);
  assert.equal(await ann.arena.bash({ foe: bob.me.session.player, isUp: true }).orThrow(), true);
  await frames(30);
  assertNear(bob.position.point?.y ?? 0, 3);
  assert.deepEqual([await bob.arena.where().orThrow(), bob.corrections], [bob.position.point, []]);
  bob.position.moveTo({ x: 7.5, y: 6.5 });
  assertNear((await bob.arena.where().orThrow()).y, 3);
});

test('the own figure glides through a shove and a dash', async () => {
  const { game, join, frames } = await openArena();
  const [ann, bob] = [await join('ann'), await join('bob')];
  await game.pass('2 s');
  const xs: number[] = [];
  const draw = () => xs.push(bob.position.figures.find(({ isMe }) => isMe)?.x ?? NaN);
  void ann.arena.bash({ foe: bob.me.session.player, isUp: false });
  await frames(30, draw);
  bob.position.dash(RIGHT, DASH);
  void bob.arena.dash();
  await frames(15, draw);
  const strides = xs.slice(1).map((x, at) => x - (xs[at] ?? 0));
  assert.ok(Math.max(...strides) < 0.5 && Math.min(...strides.slice(-15)) > 0.2, `${strides}`);
});

test('a rule sees a shoved player fade or jump as the figure does', async () => {
  const { game, join, frames } = await openArena({ jitterMs: 0 });
  const [ann, bob] = [await join('ann'), await join('bob')];
  const foe = bob.me.session.player;
  for (const mm of [5_800, 6_500]) {
    await game.pass('2 s');
    const errors: Promise<number>[] = [];
    void ann.arena.bash({ foe, isUp: false, mm });
    await frames(36, (frame) => {
      const figure = ann.position.figures.find(({ isMe }) => !isMe);
      if (frame % 3 > 0 || figure === undefined) return;
      const shot = ann.arena.shoot({ to: figure.place, seenAt: ann.position.seenAt, foe }).orThrow();
      errors.push(shot.then(({ x }) => Math.abs((x ?? NaN) - figure.x)));
    });
    await game.pass('1 s');
    const all = await Promise.all(errors);
    // The frame in which the news arrives may differ.
    assert.ok(all.length === 12 && all.filter((error) => !(error < 1)).length <= (mm > 6_000 ? 1 : 0), `${all}`);
  }
});

test('used dashes do not count again in another zone', async () => {
  const { game, join, frames } = await openArena({ zones: [{ map: 'moor' }] });
  const { position, arena } = await join('eve');
  for (let count = 0; count < 8; count++) await arena.dash().orThrow();
  await arena.travel().orThrow();
  while (position.map?.name !== 'moor') await game.pass('50 ms');
  position.moveTo({ x: 22.5, y: 6.5 });
  await frames(120);
  assertNear((await arena.where().orThrow()).x, 2.5);
});

test('the last used dash does not count again in another zone', async () => {
  const { game, join, frames } = await openArena({ zones: [{ map: 'moor' }] });
  const { position, arena } = await join('eve');
  position.dash(RIGHT, DASH);
  await arena.dash().orThrow();
  await frames(15, () => position.walk(RIGHT, FRAME_MS));
  await arena.travel().orThrow();
  while (position.map?.name !== 'moor') await game.pass('50 ms');
  position.moveTo({ x: 6.5, y: 6.5 });
  await frames(20);
  assertNear((await arena.where().orThrow()).x, 2.5);
});

test('a boost that renews the last one keeps its speed on the screen', async () => {
  const { game, join, frames } = await openArena();
  const { position, arena, corrections, x } = await join('ann');
  await arena.haste({ forMs: 5_000 }).orThrow();
  await game.pass('1 s');
  position.boost(1.5);
  void arena.haste({ forMs: 5_000 });
  await frames(125, () => position.walk(RIGHT, FRAME_MS));
  assertNear(x(), 2.5 + 2 * 9, 0.3);
  assert.deepEqual(corrections, []);
});

test('a boost shows at once, ends on time, and causes no correction', async () => {
  const { join, frames } = await openArena();
  const { position, arena, corrections, x } = await join('ann');
  position.boost(1.5);
  void arena.haste({ forMs: 2_000 });
  await frames(1, () => position.walk(RIGHT, FRAME_MS));
  assertNear(x(), 2.644, 0.02);
  await frames(249, () => position.walk(RIGHT, FRAME_MS));
  assertNear(x(), 2.5 + 4 * 6 + 2.15 * 3, 0.4);
  assert.deepEqual([position.map?.speed, (await arena.where().orThrow()).x, corrections], [6, x(), []]);
});

test('a boost and a dash survive a failover', async () => {
  const { game, join, frames } = await openArena();
  const { position, arena, corrections, x } = await join('ann', 'na-west');
  await arena.haste({ forMs: 20_000 }).orThrow();
  await frames(30, () => position.walk(RIGHT, FRAME_MS));
  position.dash(RIGHT, DASH);
  void arena.dash();
  await frames(14, () => position.walk(RIGHT, FRAME_MS));
  game.kill('primary of eu');
  await frames(400, () => position.walk(RIGHT, FRAME_MS));
  assert.equal(position.map?.speed, 9);
  assert.deepEqual([(await arena.where().orThrow()).x, corrections], [x(), []]);
  await game.heal();
  await game.pass('20 s');
  assert.equal(position.map?.speed, 6);
  game.check();
});

test('a boost goes with its player into another zone, where dashes work too', async () => {
  const { game, join, frames } = await openArena({ zones: [{ map: 'moor' }] });
  const { position, arena, corrections, x } = await join('ann');
  await arena.haste({ forMs: 5_000 }).orThrow();
  await arena.travel().orThrow();
  await game.pass('1 s');
  assert.deepEqual([position.map?.name, position.map?.speed], ['moor', 9]);
  position.dash(RIGHT, DASH);
  void arena.dash();
  await frames(60, () => position.walk(RIGHT, FRAME_MS));
  await game.pass('4 s');
  assert.deepEqual([position.map?.speed, (await arena.where().orThrow()).x, corrections], [6, x(), ['moved']]);
  game.check();
});

test('a boost outlasts a publish and a split, and still ends on time', async () => {
  const { game, join } = await openArena();
  const { position, arena } = await join('ann');
  await arena.haste({ forMs: 40_000 }).orThrow();
  await game.publish(arenaWorld);
  await game.split('eu', { map: 'pit' });
  await game.pass('2 s');
  assert.equal(position.map?.speed, 9);
  await game.pass('40 s');
  assert.equal(position.map?.speed, 6);
  game.check();
});
