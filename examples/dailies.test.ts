// Tests `dailies.ts` in two realms. The manual lists it.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from 'bluemarble/test';
import world from './dailies.ts';

test('a streak grows at midnight in Tokyo, through a cut and a crash', async () => {
  const game = await simulate(world, { realms: ['eu', 'asia'] });
  const bao = await game.player('bao', 'asia');
  bao.position.enter();
  await bao.dailies.setClock({ utcOffset: 540 }).orThrow();
  async function finishQuest() {
    for (let kill = 0; kill < 3; kill++) await bao.forest.hunt().orThrow();
    await game.pass('1 s');
    return bao.dailies.claim();
  }

  game.cut('asia');
  assert.partialDeepStrictEqual(await finishQuest(), { value: { streak: 1 } });
  await game.heal();

  game.kill('leader of realm asia');
  assert.partialDeepStrictEqual(await finishQuest(), { reason: 'already-paid' });
  await game.pass('8 h');
  assert.partialDeepStrictEqual(await finishQuest(), { value: { streak: 2 } });
  assert.equal((await bao.holdings.mine().orThrow()).gold, 30);
  game.check();
});
