// The manual's action game.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type AnyCalls, simulate } from 'bluemarble/test';
import { listedFeatures } from '../support/listed-features.ts';

test('a shot of the duel knocks its target back, and a second dash must wait', async (t) => {
  const game = await simulate(await listedFeatures(t, 'build/action.md', 'duel.ts'));
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  for (const { position } of [ann, bob]) position.enter();
  bob.position.moveTo({ x: 5.5, y: 1.5 });
  const { duel } = ann as unknown as AnyCalls;
  assert.equal(await duel?.['shoot']?.({ to: bob.position.place, seenAt: ann.session.now }).orThrow(), 'hit');
  await game.pass('1 s');
  assert.deepEqual([bob.position.point, bob.position.map?.speed], [{ x: 8.5, y: 1.5 }, 3]);
  assert.deepEqual([(await duel?.['dash']?.())?.kind, (await duel?.['dash']?.())?.kind], ['done', 'rejected']);
});
