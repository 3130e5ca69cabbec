// A studio's test of tile layers, in a divided world.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from 'bluemarble/test';
import { layeredWorld } from '../../support/layered-world.ts';

const WALL = { kind: 'wall', hp: 200 };
const GRASS = { kind: 'grass', hp: 0 };
const json = (value: unknown) => ({ json: JSON.stringify(value) });
const FAR = { x: 16_383, y: 16_383 };

test('a divided world edits tiles as a whole one does, from any map', async () => {
  const game = await simulate(layeredWorld(), { twin: true, zones: [{ map: 'isle' }] });
  const ann = await game.player('ann');
  await ann.home.go(json({ map: 'town', x: 0.5, y: 0.5 })).orThrow();
  const instance = await ann.home.open().orThrow();
  for (const at of [FAR, { x: 1, y: 0, map: 'town' }, { x: 1, y: 0, map: instance }]) {
    await ann.home.edit(json([[at, WALL]])).orThrow();
    assert.deepEqual(await ann.home.tiles(json([at])).orThrow(), [WALL]);
  }
  const line = [{ x: 16_380.5, y: 16_383.5 }, FAR];
  assert.deepEqual(await ann.home.look(json(line)).orThrow(), { sees: true, walks: 'not' });
  await ann.home.go(json({ x: 9_000.5, y: 9_000.5 })).orThrow();
  assert.equal((await game.twin()).difference, null);
});

test('edits survive a split, a failover and a merge, and a live query follows them', async () => {
  const game = await simulate(layeredWorld());
  const ann = await game.player('ann');
  const base = Array.from({ length: 600 }, (_, n) => ({ x: 8_000 + (n % 30), y: 8_000 + Math.floor(n / 30) }));
  const built = base.map((_, n) => ({ kind: 'wall', hp: n % 300 }));
  const edits = base.map((at, n) => [at, built[n]]);
  for (let from = 0; from < edits.length; from += 50) await ann.home.edit(json(edits.slice(from, from + 50))).orThrow();
  const inVault = { x: 1, y: 0, map: await ann.home.open().orThrow() };
  const seen: unknown[] = [];
  for (const [n, at] of [FAR, inVault].entries()) ann.home.tiles.watch(json([at]), (tiles) => (seen[n] = tiles[0]));
  const zone = await game.split('eu', { map: 'isle' });
  await game.pass('1 s');
  assert.deepEqual(seen, [GRASS, GRASS]);
  await ann.home.edit(json([[FAR, WALL]])).orThrow();
  game.kill(`primary of ${zone}`);
  await game.heal();
  await game.merge(zone);
  const isAsked = (_: unknown, n: number): boolean => n % 7 === 0;
  assert.deepEqual(await ann.home.tiles(json(base.filter(isAsked))).orThrow(), built.filter(isAsked));
  await game.pass('20 s');
  assert.deepEqual(seen, [WALL, null]);
});

test('a player who closes a wall behind them stays on their side, if the primary dies as it answers', () =>
  simulate(layeredWorld(), { walking: true }, async (game) => {
    const ann = await game.player('ann');
    await ann.position.enter().orThrow();
    await game.pass('2 s');
    while (ann.position.walkTo({ x: 6.5, y: 1.5 }, 100) === 'walking') await game.pass('100 ms');
    await game.pass('400 ms');
    const corner = [0, 1, 2, 3].flatMap((n) => [
      { x: 3, y: n },
      { x: n, y: 3 },
    ]);
    await ann.home.edit(json(corner.map((at) => [at, WALL]))).orThrow();
    game.kill('primary of eu');
    await game.pass('5 s');
    assert.equal(Math.floor(ann.position.point?.x ?? 0), 6);
  }));
