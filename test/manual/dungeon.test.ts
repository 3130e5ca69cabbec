// The dungeon of the manual: three players queue, and their region starts a run.
import assert from 'node:assert/strict';
import test from 'node:test';
import { simulate } from 'bluemarble/test';
import dungeon from '../../examples/dungeon.ts';
import { untilNight } from '../support/nightly.ts';

test('three lone players begin one run, and share as a party', { skip: untilNight }, async () => {
  const game = await simulate(dungeon);
  const [ann, ben, cyd] = [await game.player('ann'), await game.player('ben'), await game.player('cyd', 'asia')];
  const runs: number[] = [];
  ann.position.enter({ lat: 488_500_000, lon: 23_500_000 });
  assert.equal(await ann.dungeon.share().orThrow(), 60);
  for (const each of [ann, ben, cyd]) {
    each.dungeon.began.on(({ run }) => void runs.push(run));
    await each.parties.queue({ name: 'vault' }).orThrow();
  }
  await game.pass('2 s');
  assert.deepEqual([runs.length, new Set(runs).size, await ann.dungeon.share().orThrow()], [3, 1, 20]);
});
