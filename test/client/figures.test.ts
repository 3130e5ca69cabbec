import assert from 'node:assert/strict';
import { test } from 'node:test';
import { smoothed } from '../../src/client/smoothing.ts';
import { simulate } from '../../src/sim/simulate/index.ts';
import world from '../support/arena-world.ts';

const FRAME_MS = 16;
const KEYS = [
  [1, 0],
  [0, 1],
  [0, 0],
  [-1, 0],
  [1, 0],
  [-1, 0],
  [0, -1],
  [0, 0],
] as const;

async function inArena() {
  const game = await simulate(world, { walking: true, pingMs: 150, jitterMs: 30 });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  for (const me of [ann, bob]) await me.position.enter().orThrow();
  await ann.arena.arm({ weapon: 'bow' }).orThrow();
  await game.pass('2 s');
  return { game, ann, bob };
}

test('at a ping of 150 ms, a runner never leaps by half a tile, and ends where they stand', async () => {
  const { game, ann, bob } = await inArena();
  const drawn = () => bob.position.figuresOf('arena.heroes')[0] ?? assert.fail('ann is in sight');
  const predicted = () => bob.position.map?.others.get(ann.session.player) ?? assert.fail('ann is in sight');
  const longest = { drawn: 0, predicted: 0 };
  for (let frame = 0; frame < 660; frame++) {
    const [x, y] = KEYS[Math.floor(frame / 33) % KEYS.length] ?? [0, 0];
    const before = { drawn: drawn(), predicted: predicted() };
    ann.position.walk({ x, y }, FRAME_MS);
    const own = ann.position.figures.find(({ isMe }) => isMe);
    assert.deepEqual({ x: own?.x, y: own?.y }, ann.position.point);
    await game.pass(`${FRAME_MS} ms`);
    for (const [name, now] of [
      ['drawn', drawn()],
      ['predicted', predicted()],
    ] as const)
      longest[name] = Math.max(longest[name], Math.hypot(now.x - before[name].x, now.y - before[name].y));
  }
  assert.ok(longest.drawn < 0.5 && longest.predicted > 1, JSON.stringify(longest));
  await game.pass('2 s');
  const { x, y, facing, isMoving } = drawn();
  const { point = assert.fail('ann is on the map') } = ann.position;
  assert.ok(Math.hypot(x - point.x, y - point.y) < 0.15);
  assert.deepEqual({ facing, isMoving }, { facing: { x: -1, y: 0 }, isMoving: false });
});

test("a tracker adds, draws and removes a view for each figure, and a player's row is no thing", async () => {
  const { game, ann, bob } = await inArena();
  const calls: string[] = [];
  const crates = bob.position.track('arena.crates', ({ key }) => {
    calls.push(`add ${key}`);
    return {
      draw: ({ x, row }) => void calls.push(`${row.gold} gold at ${x}`),
      remove: () => void calls.push('remove'),
    };
  });
  const id = await ann.arena.drop().orThrow();
  await game.pass('1 s');
  crates.draw();
  crates.draw();
  assert.deepEqual(
    bob.position.figures.map(({ of, isMe, rows }) => [of, isMe, rows]),
    [
      ['arena.crates', false, {}],
      ['players', true, {}],
      ['players', false, { 'arena.heroes': { weapon: 'bow' } }],
    ],
  );
  const weapons: ('axe' | 'bow' | undefined)[] = bob.position
    .figuresOf('players')
    .map(({ rows }) => rows['arena.heroes']?.weapon);
  assert.deepEqual(weapons, [undefined, 'bow']);
  // @ts-expect-error -- the world has no such table
  bob.position.figuresOf('arena.foes');
  await ann.arena.take({ id }).orThrow();
  await game.pass('1 s');
  crates.draw();
  assert.deepEqual(calls, [`add ${id}`, '5 gold at 10.5', '5 gold at 10.5', 'remove']);
});

test("a session has the world's time and its ping, also after the world's clocks have jumped", async () => {
  const { game, ann } = await inArena();
  assert.equal(ann.session.pingMs, 0);
  for (const span of ['3 s', '1 h'] as const) {
    await game.pass(span);
    assert.ok(Math.abs(ann.session.pingMs - 150) <= 30, String(ann.session.pingMs));
    const sentAtMs = ann.session.now;
    const tookMs = (await ann.arena.time().orThrow()) - sentAtMs;
    assert.ok(tookMs >= 45 && tookMs <= 115, String(tookMs));
  }
});

test('a teleport shows at once, and a figure that stops between two frames does not overshoot', () => {
  const runner = smoothed(undefined, { point: { x: 0, y: 0 }, velocity: { x: 6, y: 0 }, atMs: 0 }, 6);
  const errorAt = (x: number): number =>
    Math.abs(smoothed(runner, { point: { x, y: 0 }, velocity: { x: 0, y: 0 }, atMs: 100 }, 6).error.x);
  assert.equal(errorAt(20), 0);
  assert.ok(errorAt(0.2) < 1e-9);
  assert.ok(errorAt(-2) > 0.5);
});
