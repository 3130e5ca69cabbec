import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ThingsInSight } from '../../src/client/things.ts';
import { simulate } from '../../src/sim/simulate/index.ts';
import { PAST_MS, ShownPast } from '../../src/wire/space/shown-past.ts';
import { encodeThings } from '../../src/wire/space/things.ts';
import type { Spot } from '../../src/wire/spot.ts';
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

/** Returns the longitudes at which a screen shows a wolf at these times. Its second frame is sent at 1,000 ms. */
function wolfAt(timesMs: readonly number[], next: Spot, lateMs: number = 0): readonly (number | undefined)[] {
  const things = new ThingsInSight();
  const past = (things.past = new ShownPast(PAST_MS));
  const receive = (place: Spot, sentMs: number, arrivedMs: number): void => {
    const put = [{ number: 1, thing: { of: 'wilds.wolves', key: '1', row: '{}', place } }];
    for (const frame of encodeThings({ isAll: false, put, gone: [] }, sentMs)) things.received(frame, arrivedMs);
  };
  receive({ lat: 0, lon: 0, way: { north: 0, east: 500, since: 0, until: 5_000 } }, 0, 0);
  receive(next, 1_000, 1_000 + lateMs);
  return timesMs.map((atMs) => past.shownAt(1, { atMs, metresPerSecond: 6 })?.lon);
}

test('jitter of up to 30 ms changes nothing on a screen, and later news makes no figure leap', () => {
  const turned = { lat: 0, lon: 450, way: { north: 0, east: -500, since: 900, until: 5_000 } };
  for (const lateMs of [0, 13, 30]) assert.deepEqual(wolfAt([1_030, 1_150], turned, lateMs), [515, 373]);
  assert.deepEqual(wolfAt([1_200], turned, 200), [600]);
});

test('a teleport shows at once, and a shorter jump fades', () => {
  assert.deepEqual(wolfAt([1_000, 1_150], { lat: 0, lon: 2_000 }), [2_000, 2_000]);
  assert.deepEqual(wolfAt([1_000, 1_150], { lat: 0, lon: 415 }), [500, 452]);
});
