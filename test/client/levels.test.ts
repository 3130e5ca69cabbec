// The own player on a level: the game's physics moves them, and the client follows the world's moves.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DASH, FRAME_MS, metresBetween, onCourse, SPEED } from '../support/course-world.ts';

test("the point has exactly the game's numbers, also after the game reuses its vector", async () => {
  const { game, ann, level } = await onCourse();
  const vector = { x: 2.123456789, y: 0.001234, z: 0.987654321 };
  const given = { ...vector };
  ann.position.moveTo(vector);
  vector.x = 7;
  await game.pass('2 s');
  const { x, y, z } = ann.position.figures.find(({ isMe }) => isMe) ?? assert.fail('ann has a figure');
  assert.deepEqual([ann.position.point, { x, y, z }], [given, given]);
  assert.deepEqual([level.speed, level.movement, level.body.jump], [SPEED, 'walk', 1.25]);
});

test('what needs tiles throws on a level, and so does a point without z or a place without up', async () => {
  const { ann, level } = await onCourse();
  const { position } = ann;
  const at = { x: 1, y: 1, z: 1 };
  for (const use of [
    () => position.walk(at, 16),
    () => position.dash(at, DASH),
    () => position.boost(2),
    () => level.tileAt(at),
    () => level.isFree(at),
    () => level.isClosed(at),
    () => level.canStep(at, at),
    () => level.canSee(at, at),
    () => level.slide(at, at),
    () => level.path(at, at),
  ])
    assert.throws(use, /"course" is a level, and has no tiles\. Use your game's physics/, String(use));
  assert.throws(() => position.moveTo({ x: 1, y: 1 }), /needs x, y and z in metres/);
  assert.throws(() => position.moveTo({ ...at, y: NaN }), /needs x, y and z in metres/);
  const { lat, lon } = level.placeOf(at);
  assert.throws(() => position.moveTo({ lat, lon }), /this place has no height/);
});

test('a player travels from a jump to tiles and back, and each map has its own kind of point', async () => {
  const { game, ann, bob, runner, run } = await onCourse();
  await run(10, { jumps: true });
  await ann.race.travel({ to: 'yard' }).orThrow();
  await game.pass('1 s');
  assert.deepEqual(ann.position.point, { x: 1.5, y: 0.5 });
  assert.deepEqual(Object.keys(ann.position.figures[0]?.place ?? {}), ['lat', 'lon']);
  assert.equal(bob.position.figures.length, 1);
  assert.throws(() => ann.position.moveTo({ x: 1, y: 0, z: 1 }), /"yard" has tiles, so pass x and y without z/);
  ann.position.walk({ x: 1, y: 0 }, 100);
  await ann.race.travel({ to: 'course' }).orThrow();
  await game.pass('1 s');
  await run(20);
  assert.deepEqual(runner.point, { x: 2, y: 0, z: 1 });
  assert.equal(bob.position.figures.length, 2);
});

test('a dash passes with its rule, and is corrected without it', async () => {
  const { ann, runner, run, corrections } = await onCourse();
  const dash = async (way: number): Promise<void> => {
    await run(12, { x: (way * DASH.metres * 1_000) / DASH.overMs });
    await run(90, { z: 0.5 });
  };
  const allowed = ann.race.dash();
  await dash(-1);
  await allowed.orThrow();
  assert.ok(corrections.length === 0 && runner.point.x < -3.5, `${corrections} at ${runner.point.x}`);
  await run(130);
  await dash(2);
  assert.equal(corrections[0], 'too-fast');
});

test('a shove carries a player who keeps running their physics, without a leap', async () => {
  const { game, ann, runner, corrections } = await onCourse();
  const shoved = ann.race.recoil();
  let longest = 0;
  for (let frame = 0; frame < 60; frame++) {
    const before = runner.point;
    runner.frame();
    await game.pass(`${FRAME_MS} ms`);
    longest = Math.max(longest, metresBetween(before, runner.point));
  }
  await shoved.orThrow();
  assert.ok(metresBetween(runner.point, { x: -1, y: 0, z: 1 }) < 0.05 && longest < 0.2, JSON.stringify(runner.point));
  assert.deepEqual(corrections, []);
});

test('others see a player land whose frames stop in the air, and the game goes on afterwards', async () => {
  const { game, runner, run, drawn } = await onCourse();
  await run(15, { jumps: true });
  assert.ok(runner.point.y > 1);
  await game.pass('5 s');
  assert.ok(Math.abs(drawn().y) < 0.05, `${drawn().y}`);
  await run(80, { x: 1 });
  assert.ok(runner.point.y === 0 && runner.point.x > 3 && metresBetween(drawn(), runner.point) < 0.4);
});

test('a player who falls off the level comes back to its floor', async () => {
  const { runner, run, corrections } = await onCourse();
  await run(45, { z: SPEED });
  await run(250);
  assert.ok(corrections.length > 0 && runner.point.y > -0.02, `${corrections} at ${JSON.stringify(runner.point)}`);
});

test('a player lands and runs on if the primary dies during their jump', async () => {
  const { game, runner, run, drawn } = await onCourse();
  await run(15, { x: 1, jumps: true });
  game.kill('primary of eu');
  await run(400);
  await run(100, { x: 1 });
  await run(90);
  assert.ok(runner.point.y === 0 && runner.point.x > 3, JSON.stringify(runner.point));
  assert.ok(metresBetween(drawn(), runner.point) < 0.1, JSON.stringify(drawn()));
});
