// Tests the world of `camps.ts` in two realms.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from 'bluemarble/test';
import camps from './camps.ts';

test('each realm has its own fire, and keeps it through a cut', async () => {
  const game = await simulate(camps, { realms: ['eu', 'asia'] });
  const [ann, bao] = [await game.player('ann', 'eu'), await game.player('bao', 'asia')];
  game.cut('asia');
  assert.equal(await ann.camp.light().orThrow(), 1);
  assert.equal(await bao.camp.light().orThrow(), 1);
});
