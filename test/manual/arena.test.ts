// The arena of the manual: a blow reads the level that the economy keeps.
import assert from 'node:assert/strict';
import test from 'node:test';
import { simulate } from 'bluemarble/test';
import arena from '../../examples/arena.ts';
import { untilNight } from '../support/nightly.ts';

test('a blow does more damage once its player has trained', { skip: untilNight }, async () => {
  const game = await simulate(arena, { shards: 3 });
  const ann = await game.player('ann', 'eu');
  ann.position.enter({ lat: 488_500_000, lon: 23_500_000 });
  assert.deepEqual(await ann.arena.strike().orThrow(), { damage: 1 });
  for (let times = 0; times < 10; times++) await ann.heroes.train().orThrow();
  await game.pass('1 s');
  assert.deepEqual(await ann.arena.strike().orThrow(), { damage: 2 });
});
