// The dungeon of the manual: three players queue, and get an instance.
import assert from 'node:assert/strict';
import test from 'node:test';
import { simulate } from 'bluemarble/test';
import dungeon from '../../examples/dungeon.ts';
import { untilNight } from '../support/nightly.ts';

test('three lone players get one instance, no second one inside it, and come back', { skip: untilNight }, async () => {
  const game = await simulate(dungeon, { shards: 3 });
  const [ann, ben, cyd] = [await game.player('ann'), await game.player('ben'), await game.player('cyd')];
  const runs: number[] = [];
  const refusals: string[] = [];
  for (const each of [ann, ben, cyd]) each.position.enter();
  ann.position.moveTo({ x: 3.5, y: 1.5 });
  ann.dungeon.refused.on(({ reason }) => void refusals.push(reason));
  assert.equal(await ann.dungeon.share().orThrow(), 60);
  for (const each of [ann, ben, cyd]) {
    each.dungeon.began.on(({ run }) => void runs.push(run));
    await each.parties.queue({ name: 'vault' }).orThrow();
  }
  await game.pass('2 s');
  assert.deepEqual([runs.length, new Set(runs).size, await ann.dungeon.share().orThrow()], [3, 1, 20]);
  await ann.parties.queue({ name: 'vault' }).orThrow();
  await game.pass('2 s');
  assert.deepEqual([refusals, ann.position.map?.id], [['inside'], runs[0]]);
  await game.pass('10 min');
  assert.deepEqual([ann.position.map?.name, ann.position.point], ['town', { x: 3.5, y: 1.5 }]);
});
