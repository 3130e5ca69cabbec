// The manual's test in which a player walks.
import assert from 'node:assert/strict';
import test from 'node:test';
import { simulate } from 'bluemarble/test';
import keep from '../../examples/keep.ts';

test('a player walks to the door, and is near enough to unlock it', async () => {
  const game = await simulate(keep, { walking: true });
  const ann = await game.player('ann');
  await ann.position.enter();
  while (ann.position.walkTo({ x: 3.5, y: 2.5 }, 100) === 'walking') await game.pass('100 ms');
  await game.pass('1 s');
  const [door] = ann.position.things.values();
  assert.equal((await ann.keep.unlock({ door: Number(door?.key) })).kind, 'done');
});
